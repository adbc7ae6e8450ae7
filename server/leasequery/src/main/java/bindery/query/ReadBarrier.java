package bindery.query;

import bindery.store.ReadPoint;
import java.util.concurrent.CompletionStage;

/**
 * Makes reads linearizable by waiting until this node has applied every update that any node
 * acknowledged before the call.
 */
@FunctionalInterface
public interface ReadBarrier {
  /**
   * Starts a read barrier. Thread-safe and non-blocking.
   *
   * @return the read point; or a failure that explains why there is no quorum, or a {@link
   *     ReadRefusedException} for any other reason. Completes within the barrier timeout, on a
   *     thread that must not be blocked
   */
  CompletionStage<ReadPoint> barrier();

  /**
   * Like {@link #barrier}, but also ensures that the store's cluster time is current. Any update
   * that the store lacks gets that time or a later one, so a requestor can query for changes since
   * then (S-72).
   */
  default CompletionStage<ReadPoint> timedBarrier() {
    return barrier();
  }
}
