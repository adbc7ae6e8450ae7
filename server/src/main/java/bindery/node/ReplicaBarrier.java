package bindery.node;

import bindery.model.FutureFailure;
import bindery.query.ReadBarrier;
import bindery.query.ReadRefusedException;
import bindery.raft.ProposalException;
import bindery.raft.Replica;
import bindery.store.ReadPoint;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** The read barriers of a replica, as queries ask for them. Any thread. */
record ReplicaBarrier(Replica replica) implements ReadBarrier {
  @Override
  public CompletionStage<ReadPoint> barrier() {
    return replica.barrier().exceptionally(ReplicaBarrier::refuse);
  }

  @Override
  public CompletionStage<ReadPoint> timedBarrier() {
    return replica.loggedBarrier().exceptionally(ReplicaBarrier::refuse);
  }

  // Queries report any other failure as a missing majority, which is wrong for a node that lags.
  private static ReadPoint refuse(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    if (cause instanceof ProposalException known && known.kind() == ProposalException.Kind.BEHIND) {
      throw new ReadRefusedException(String.valueOf(known.getMessage()), known);
    }
    throw new CompletionException(cause);
  }
}
