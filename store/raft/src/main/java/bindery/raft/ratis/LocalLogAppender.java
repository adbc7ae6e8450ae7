package bindery.raft.ratis;

import bindery.base.FutureFailure;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeReply.Outcome;
import bindery.util.NetworkErrors;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands to the local Ratis server while it leads, and converts the outcome to a proposal
 * reply.
 */
public final class LocalLogAppender {
  private final RaftServer server;
  private final RaftGroupId group;

  public LocalLogAppender(RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
  }

  /**
   * Appends a command if this node leads. Blocks until it is queued, so calls from one thread keep
   * their order. The future never fails.
   *
   * @param client together with {@code call} identifies the command; a duplicate is not appended
   *     again and gets the first one's reply
   */
  public CompletableFuture<ProposeReply> append(
      ClientId client, long call, CommandMessage message) {
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(server.getId())
            .setGroupId(group)
            .setCallId(call)
            .setMessage(message)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    CompletableFuture<RaftClientReply> reply;
    try {
      // The server would pass the request to another thread, and wait for that thread.
      reply =
          ((RaftClientAsynchronousProtocol) server.getDivision(group))
              .submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.completedFuture(failure(call, message, e));
    }
    return reply.handle((ratisReply, error) -> reply(call, message, ratisReply, error));
  }

  public static ProposeReply notAppended(long call, Outcome outcome, String reason) {
    return ProposeReply.newBuilder().setCall(call).setOutcome(outcome).setMessage(reason).build();
  }

  private static ProposeReply reply(
      long call,
      CommandMessage message,
      @Nullable RaftClientReply ratisReply,
      @Nullable Throwable error) {
    if (ratisReply == null) {
      return failure(
          call, message, error == null ? new IOException("Ratis returned no reply") : error);
    }
    if (!ratisReply.isSuccess()) {
      return failure(call, message, ratisReply.getException());
    }
    var result = ratisReply.getMessage().getContent();
    if (result.isEmpty()) {
      return ProposeReply.newBuilder()
          .setCall(call)
          .setOutcome(Outcome.UNKNOWN)
          .setMessage("the write was already applied, but its result is no longer cached")
          .build();
    }
    return ProposeReply.newBuilder()
        .setCall(call)
        .setOutcome(Outcome.APPLIED)
        .setResult(UnsafeByteOperations.unsafeWrap(result.asReadOnlyByteBuffer()))
        .build();
  }

  private static ProposeReply failure(long call, CommandMessage message, Throwable error) {
    Throwable cause = FutureFailure.cause(error);
    return ProposeReply.newBuilder()
        .setCall(call)
        .setOutcome(outcome(message, cause))
        .setMessage(NetworkErrors.describe(cause))
        .build();
  }

  private static Outcome outcome(CommandMessage message, Throwable cause) {
    if (message.mayBeLogged()) {
      return Outcome.UNKNOWN;
    }
    if (cause instanceof ResourceUnavailableException) {
      return Outcome.OVERLOADED;
    }
    return cause instanceof StateMachineException ? Outcome.REFUSED : Outcome.NOT_TAKEN;
  }
}
