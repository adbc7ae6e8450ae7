package bindery.feed;

import bindery.grpc.Proposer;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.raft.model.ProposalPriority;
import java.util.concurrent.CompletableFuture;

/** Proposes the feed's log entries with a priority, which defaults to live. */
@FunctionalInterface
interface PriorityProposer extends Proposer {
  CompletableFuture<Result> propose(Command command, ProposalPriority priority);

  @Override
  default CompletableFuture<Result> propose(Command command) {
    return propose(command, ProposalPriority.LIVE);
  }
}
