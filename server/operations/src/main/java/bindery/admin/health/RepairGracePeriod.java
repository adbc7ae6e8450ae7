package bindery.admin.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a long-running feeder a minute to repair a warning before it counts as a problem. Each
 * start of a feeder opens a gap, and a lease can arrive before the import of its subnet.
 *
 * <p>One thread calls {@link #update}, and any thread {@link #isProblem}.
 */
final class RepairGracePeriod {
  private static final Duration DURATION = Duration.ofMinutes(1);
  private static final Set<SourceWarning.Kind> REPAIRED_BY_FEEDERS =
      Set.of(
          SourceWarning.Kind.GAP, SourceWarning.Kind.UNKNOWN_LINK, SourceWarning.Kind.SUBNET_IDS);

  private volatile Map<SourceWarning.Key, Long> activeSinceNanos = Map.of();

  /** Records the warnings that are active at this monotonic time. */
  void update(List<SourceWarning> warnings, long nanos) {
    Map<SourceWarning.Key, Long> next = new HashMap<>();
    warnings.forEach(
        warning -> next.put(warning.key(), activeSinceNanos.getOrDefault(warning.key(), nanos)));
    activeSinceNanos = next;
  }

  boolean isProblem(SourceWarning warning, Set<String> longRunningSources, long nanos) {
    return !REPAIRED_BY_FEEDERS.contains(warning.kind())
        || !longRunningSources.containsAll(warning.sources())
        || nanos - activeSinceNanos.getOrDefault(warning.key(), nanos) >= DURATION.toNanos();
  }
}
