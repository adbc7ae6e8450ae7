package bindery.grpc;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import java.util.concurrent.CompletableFuture;

/**
 * Proposes commands to the Raft log. Implemented by the replica and by test fakes.
 *
 * <p>Commands should commit in call order. If two are reordered, the later one is refused as a gap
 * and proposed again.
 */
@FunctionalInterface
public interface Proposer {
  /**
   * Proposes a command without blocking. The future holds the result of applying it, or fails with
   * a {@code ProposalException}.
   */
  CompletableFuture<Result> propose(Command command);
}
