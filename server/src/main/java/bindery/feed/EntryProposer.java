package bindery.feed;

import bindery.grpc.Proposer;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.raft.ProposalPriority;
import java.util.concurrent.CompletableFuture;

/** Proposes the feed's entries with a priority. A proposal without one is live. */
@FunctionalInterface
interface EntryProposer extends Proposer {
  /** As {@link bindery.raft.Replica#propose(Command, ProposalPriority)}. */
  CompletableFuture<Result> propose(Command command, ProposalPriority priority);

  @Override
  default CompletableFuture<Result> propose(Command command) {
    return propose(command, ProposalPriority.LIVE);
  }
}
