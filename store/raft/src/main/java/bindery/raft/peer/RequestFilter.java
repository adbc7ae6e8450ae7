package bindery.raft.peer;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** Passes the requests of one call to its handler, and closes the call at the first refused one. */
final class RequestFilter<Q> extends SimpleForwardingServerCallListener<Q> {
  /** Decides about one request. */
  interface Check {
    /** Returns the status with which the call is closed, or empty if the request is accepted. */
    Optional<Status> refusalOf(Object request);
  }

  private final ServerCall<Q, ?> call;
  private final Check check;
  private boolean isRefused; // gRPC serializes a call's callbacks

  RequestFilter(ServerCall<Q, ?> call, ServerCall.Listener<Q> handler, Check check) {
    super(handler);
    this.call = call;
    this.check = check;
  }

  @Override
  public void onMessage(Q message) {
    if (isRefused) {
      return;
    }
    Optional<Status> refusal = check.refusalOf(message);
    if (refusal.isEmpty()) {
      super.onMessage(message);
      return;
    }
    isRefused = true;
    call.close(refusal.get(), new Metadata());
    super.onCancel();
  }

  @Override
  public void onHalfClose() {
    if (!isRefused) {
      super.onHalfClose();
    }
  }

  /**
   * Returns the part that names sender and recipient, or empty if Ratis did not send the request.
   */
  static Optional<RaftRpcRequestProto> raftHeaderOf(Object request) {
    if (request instanceof AppendEntriesRequestProto entries) {
      return Optional.of(entries.getServerRequest());
    } else if (request instanceof RequestVoteRequestProto vote) {
      return Optional.of(vote.getServerRequest());
    } else if (request instanceof StartLeaderElectionRequestProto election) {
      return Optional.of(election.getServerRequest());
    } else if (request instanceof InstallSnapshotRequestProto snapshot) {
      return Optional.of(snapshot.getServerRequest());
    } else if (request instanceof ReadIndexRequestProto read) {
      return Optional.of(read.getServerRequest());
    }
    return Optional.empty();
  }
}
