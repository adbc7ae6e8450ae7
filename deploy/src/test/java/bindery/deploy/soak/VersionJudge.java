package bindery.deploy.soak;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Compares a series of answers, or of routing tables, with Kea's replies while the leases keep
 * changing. Each lease must be in the version that was last seen, or in a later one. So a feed may
 * lag, but no lease may go back, vanish early, outlast its end or have another holder.
 *
 * <p>Times are seconds since 1970. The judge forgets a lease once its end was seen, so its memory
 * does not grow with the length of a run. Not thread-safe.
 */
final class VersionJudge {
  /** The longest delay of a change. A longer one would soon let a renewed lease expire. */
  static final long DELAY_SECONDS_MAX = 45;

  /** How far the clocks of a customer, Kea and the cluster may differ, with their rounding. */
  static final long CLOCK_SECONDS_MAX = 5;

  // By lease: the version that was last seen, and then all later ones.
  private final Map<String, List<LeaseVersion>> versions = new HashMap<>();
  private long comparisons;
  private long longestDelay;

  /**
   * One lease of an answer or a routing table.
   *
   * @param remainingSeconds its valid lifetime, if the observer knows it
   */
  record Seen(String holder, OptionalLong remainingSeconds) {}

  /** Records Kea's reply about a lease. */
  void record(String lease, LeaseVersion version) {
    versions
        .computeIfAbsent(lease, unused -> new ArrayList<>(List.of(LeaseVersion.NONE)))
        .add(version);
  }

  /** Returns the faults of all leases that were read between these two times. */
  List<String> judge(Map<String, Seen> observed, long from, long to) {
    List<String> faults = new ArrayList<>();
    observed.forEach(
        (lease, seen) -> {
          if (!versions.containsKey(lease)) {
            faults.add("%s is %s, but has ended or was never granted".formatted(lease, seen));
          }
        });
    for (var entries = versions.entrySet().iterator(); entries.hasNext(); comparisons++) {
      var entry = entries.next();
      List<LeaseVersion> possible = entry.getValue();
      Seen seen = observed.get(entry.getKey());
      int index = possible.size() - 1;
      while (index >= 0 && !matches(possible.get(index), seen, from, to)) {
        index--;
      }
      if (index < 0) {
        faults.add(
            "%s is %s at %d, but must be one of %s"
                .formatted(entry.getKey(), seen == null ? "absent" : seen, from, possible));
        continue;
      }
      possible.subList(0, index).clear();
      if (possible.size() > 1) {
        long delay = from - possible.get(1).start();
        longestDelay = Math.max(longestDelay, delay);
        if (delay > DELAY_SECONDS_MAX) {
          faults.add("%s lacks %s after %d s".formatted(entry.getKey(), possible.get(1), delay));
        }
      } else if (seen == null) {
        entries.remove();
      }
    }
    return faults;
  }

  private static boolean matches(LeaseVersion version, @Nullable Seen seen, long from, long to) {
    if (seen == null) {
      return version.end() <= to + CLOCK_SECONDS_MAX;
    }
    if (!seen.holder().equals(version.holder())) {
      return false;
    }
    if (seen.remainingSeconds().isEmpty()) {
      // An expiry reaches a routing table like any other change.
      return version.end() + DELAY_SECONDS_MAX >= from;
    }
    long readAt = version.end() - seen.remainingSeconds().getAsLong();
    return from - CLOCK_SECONDS_MAX <= readAt && readAt <= to + CLOCK_SECONDS_MAX;
  }

  @Override
  public String toString() {
    return "%,d leases compared, longest delay %d s".formatted(comparisons, longestDelay);
  }
}
