package bindery.deploy.soak;

import bindery.simulator.world.Fault;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Follows a series of answers, or of routing tables, while the leases keep changing. Each lease
 * must have the grant that was last seen, or a later one. So a feed may lag, but no lease may go
 * back. Times are seconds since 1970. Not thread-safe.
 */
final class FeedObserver {
  /** The longest delay of a change. A longer one would soon let a renewed lease expire. */
  static final long DELAY_SECONDS_MAX = 45;

  /** How far the clocks of a customer, Kea and the cluster may differ, with their rounding. */
  static final long CLOCK_SECONDS_MAX = 5;

  // By lease, the time before which no grant may appear again.
  private Map<String, Long> passed = Map.of();
  private long comparisons;
  private long longestDelay;

  /** Describes a lease of an answer that was read between two times. */
  static Sighting ofAnswer(String lease, String client, long secondsLeft, long from, long to) {
    return new Sighting(
        lease,
        client,
        null,
        from + secondsLeft - CLOCK_SECONDS_MAX,
        to + secondsLeft + CLOCK_SECONDS_MAX);
  }

  /** Returns the faults of all leases that were read between two times. */
  List<Fault> judge(Collection<List<Grant>> byLease, List<Sighting> seen, long from, long to) {
    Judge judge = new Judge(seen);
    long endMin = to + CLOCK_SECONDS_MAX; // a lease that ends before this time may be gone
    Map<String, Long> nowPassed = new HashMap<>();
    List<Grant> allowed = new ArrayList<>();
    List<Grant> required = new ArrayList<>();
    for (List<Grant> grants : byLease) {
      comparisons++;
      Grant last = grants.get(grants.size() - 1);
      Optional<Sighting> sighting = judge.find(last.lease());
      long oldest = passed.getOrDefault(last.lease(), Long.MIN_VALUE);
      boolean isExplained = false;
      for (Grant grant : grants) {
        if (grant.from() < oldest || !grant.isValidIn(from - DELAY_SECONDS_MAX, to)) {
          continue;
        }
        allowed.add(grant);
        if (sighting.filter(it -> it.shows(grant)).isPresent()) {
          isExplained = true;
          oldest = grant.from();
        } else if (sighting.isEmpty() && !grant.isReplaced() && !grant.isUsedAt(endMin)) {
          oldest = grant.from() + 1; // its end is seen
        }
      }
      nowPassed.put(last.lease(), oldest);

      boolean isOverdue = last.usedSince() <= oldest || last.usedSince() < from - DELAY_SECONDS_MAX;
      if (sighting.isPresent() ? !isExplained : isOverdue && last.isUsedAt(endMin)) {
        required.add(last);
      } else if (oldest < last.from() && last.isUsedAt(endMin)) {
        longestDelay = Math.max(longestDelay, from - last.from());
      }
    }
    passed = nowPassed;
    return judge.judgeRoutes(required, allowed);
  }

  @Override
  public String toString() {
    return "%,d leases compared, longest delay %d s".formatted(comparisons, longestDelay);
  }
}
