package bindery.raft.propose;

import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeReply.Outcome;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.model.ProposalPriority;
import bindery.util.NetworkErrors;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.jspecify.annotations.Nullable;

/**
 * Forwards proposals to one leader, in order, over one gRPC stream, until the stream breaks or the
 * leader changes. Its memory is bounded by this node's in-flight limit.
 */
final class ProposalStream implements ClientResponseObserver<ProposeRequest, ProposeReply> {
  private final String leader;
  private final ByteString client;
  private final BiConsumer<Proposal, ProposeReply> onReply;
  private final Runnable onReady;
  private final Map<Long, Proposal> outstanding = new ConcurrentHashMap<>();
  private volatile @Nullable ClientCallStreamObserver<ProposeRequest> requests;
  private volatile boolean closed;
  private boolean connected; // confined to the sending thread

  /**
   * Creates a stream without opening it. It calls {@code onReply} once for each proposal sent, and
   * {@code onReady} when it can accept proposals.
   */
  ProposalStream(
      String leader,
      ByteString client,
      BiConsumer<Proposal, ProposeReply> onReply,
      Runnable onReady) {
    this.leader = leader;
    this.client = client;
    this.onReply = onReply;
    this.onReady = onReady;
  }

  String leader() {
    return leader;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Sends a proposal, unless it has been withdrawn. Returns false if there is no connection. Call
   * from one thread only, which determines the order.
   */
  boolean send(Proposal proposal) {
    ClientCallStreamObserver<ProposeRequest> stream = requests;
    if (closed || stream == null) {
      return false;
    }
    // Send nothing before the connection is up, so that a proposal that fails then is known to be
    // in no log.
    if (!connected && !stream.isReady()) {
      return false;
    }
    connected = true;
    if (!proposal.tryStartAttempt()) {
      return true;
    }
    outstanding.put(proposal.call(), proposal);
    try {
      stream.onNext(
          ProposeRequest.newBuilder()
              .setClient(client)
              .setCall(proposal.call())
              .setBulk(proposal.priority() == ProposalPriority.BULK)
              .setCommand(UnsafeByteOperations.unsafeWrap(proposal.encoded()))
              .build());
    } catch (IllegalStateException e) {
      close("the proposal stream to leader " + leader + " is closed: " + e.getMessage());
    }
    if (closed) {
      failOutstanding("the proposal stream to leader " + leader + " was closed");
    }
    return true;
  }

  /**
   * Cancels the stream after a leader change, since the old leader may never reply. Unanswered
   * proposals get an unknown outcome and may be retried. Call on the sending thread.
   */
  void abandon() {
    ClientCallStreamObserver<ProposeRequest> stream = requests;
    if (!closed) {
      close(leader + " is no longer the leader");
      if (stream != null) {
        stream.cancel("the leader has changed", null);
      }
    }
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<ProposeRequest> stream) {
    requests = stream;
    stream.setOnReadyHandler(onReady);
  }

  @Override
  public void onNext(ProposeReply reply) {
    Proposal proposal = outstanding.remove(reply.getCall());
    if (proposal != null) {
      onReply.accept(proposal, reply);
    }
  }

  @Override
  public void onError(Throwable error) {
    close("the proposal stream to leader " + leader + " failed: " + NetworkErrors.describe(error));
  }

  @Override
  public void onCompleted() {
    close("the proposal stream to leader " + leader + " was closed");
  }

  private void close(String reason) {
    closed = true;
    failOutstanding(reason);
  }

  private void failOutstanding(String reason) {
    for (Long call : List.copyOf(outstanding.keySet())) {
      Proposal proposal = outstanding.remove(call);
      if (proposal != null) {
        onReply.accept(
            proposal,
            ProposeReply.newBuilder()
                .setCall(call)
                .setOutcome(Outcome.UNKNOWN)
                .setMessage(reason)
                .build());
      }
    }
  }
}
