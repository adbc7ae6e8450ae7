package bindery.node;

import bindery.base.FutureFailure;
import bindery.query.ReadBarrier;
import bindery.query.ReadRefusedException;
import bindery.raft.Replica;
import bindery.raft.model.ProposalException;
import bindery.store.ReadPoint;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Adapts a replica's read barriers to the interface that queries use. Thread-safe. */
record ReplicaReadBarrier(Replica replica) implements ReadBarrier {
  @Override
  public CompletionStage<ReadPoint> barrier() {
    return replica.directBarrier().exceptionally(ReplicaReadBarrier::translateFailure);
  }

  @Override
  public CompletionStage<ReadPoint> timedBarrier() {
    return replica.loggedBarrier().exceptionally(ReplicaReadBarrier::translateFailure);
  }

  // Queries report any other failure as a missing majority, which is wrong for a node that lags.
  private static ReadPoint translateFailure(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    if (cause instanceof ProposalException proposalFailure
        && proposalFailure.kind() == ProposalException.Kind.BEHIND) {
      throw new ReadRefusedException(String.valueOf(proposalFailure.getMessage()), proposalFailure);
    }
    throw new CompletionException(cause);
  }
}
