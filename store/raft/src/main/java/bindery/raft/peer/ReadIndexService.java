package bindery.raft.peer;

import bindery.peer.v1.Identity;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Answers the other members' read index requests, which each of them sends on a stream.
 *
 * <p>A stream is served on its network thread, so nothing here may block. It is closed at the first
 * request that cannot be answered, and its sender then opens another or uses a logged barrier. The
 * sender's membership is checked for each request, because a stream can outlive it. Thread-safe.
 */
public final class ReadIndexService implements ServerCallExecutorSupplier {
  private final MemberAdmission admission;
  private final Identity self;
  private volatile Supplier<Optional<ReadIndexReply>> responder = Optional::empty;

  public ReadIndexService(MemberAdmission admission) {
    this.admission = admission;
    self = admission.identity();
  }

  /**
   * Starts to answer requests.
   *
   * @param newResponder must not block; returns empty while the node cannot answer
   */
  public void serve(Supplier<Optional<ReadIndexReply>> newResponder) {
    responder = newResponder;
  }

  /** Moves the streams to their network threads, and leaves all other calls in the thread pool. */
  @Override
  public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return method.equals(PeerMethods.READ_INDEX_STREAM.getFullMethodName()) ? Runnable::run : null;
  }

  public ServerCall.Listener<ReadIndexRequest> openStream(
      ServerCall<ReadIndexRequest, ReadIndexReply> call, Metadata headers) {
    call.sendHeaders(new Metadata());
    call.request(1);
    return new ServerCall.Listener<>() {
      private boolean isClosed; // gRPC serializes a call's callbacks

      @Override
      public void onMessage(ReadIndexRequest request) {
        try {
          checkStream(call, request.getCaller());
          call.sendMessage(answer(request));
          call.request(1);
        } catch (StatusException e) {
          close(e.getStatus());
        }
      }

      @Override
      public void onHalfClose() {
        close(Status.OK);
      }

      private void close(Status status) {
        if (!isClosed) {
          isClosed = true;
          call.close(status, new Metadata());
        }
      }
    };
  }

  private void checkStream(ServerCall<?, ?> call, String caller) throws StatusException {
    if (!admission.isMemberOrJoining(caller)) {
      throw Status.PERMISSION_DENIED
          .withDescription("member " + self.getNode() + " does not list " + caller + " as a member")
          .asException();
    }
    if (!call.isReady()) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("member " + caller + " does not read its read index replies")
          .asException();
    }
  }

  private ReadIndexReply answer(ReadIndexRequest request) throws StatusException {
    if (!request.getCluster().equals(self.getCluster())
        || !request.getNode().equals(self.getNode())) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "the read index request reached node %s of cluster %s (expected %s of %s)"
                  .formatted(
                      self.getNode(), self.getCluster(), request.getNode(), request.getCluster()))
          .asException();
    }
    Optional<ReadIndexReply> reply = responder.get();
    if (reply.isEmpty()) {
      throw Status.UNAVAILABLE
          .withDescription("member " + self.getNode() + " is starting")
          .asException();
    }
    return reply.get().toBuilder().setCall(request.getCall()).build();
  }
}
