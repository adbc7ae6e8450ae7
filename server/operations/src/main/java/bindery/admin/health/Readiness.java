package bindery.admin.health;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides the health checks that show whether a node can serve and what needs attention.
 * Thread-safe.
 */
public interface Readiness {
  /** Returns the checks that determine readiness, at least one. Does not block. */
  List<HealthCheck> readinessChecks();

  /**
   * Returns the checks that can only warn. They never make a node unready, because they would fail
   * on all nodes at once. Reads the store.
   */
  List<HealthCheck> advisoryChecks();

  /** Returns true once the node has begun to stop. Does not block. */
  boolean isStopping();

  /**
   * Returns why a leasequery would not be answered now; empty if it would. Reads the store.
   *
   * @param needsQuorum true if an answer from older data does not count. Data is older without a
   *     quorum, and some time after the last feeder has stopped ({@link OutdatedDataDetector})
   */
  default Optional<String> queryObstacle(boolean needsQuorum) {
    return readinessChecks().stream()
        .filter(check -> !check.isOk())
        .map(HealthCheck::text)
        .findFirst();
  }

  default List<HealthCheck> checks() {
    return Stream.concat(readinessChecks().stream(), advisoryChecks().stream()).toList();
  }

  /** Returns true if the node can serve. Does not block. */
  default boolean isReady() {
    return readinessChecks().stream()
        .noneMatch(check -> check.verdict() == HealthCheck.Verdict.FAILED);
  }
}
