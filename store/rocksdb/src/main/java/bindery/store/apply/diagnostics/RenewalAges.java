package bindery.store.apply.diagnostics;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Learns at which age a source's clients renew (T1), for each valid lifetime, by a majority vote.
 * Timers agree to the second, and the requests after an outage do not. So an outage can erase what
 * was learned, but rarely teaches a wrong age. Times are seconds. Not thread-safe.
 */
final class RenewalAges {
  private static final int LIFETIMES_MAX = 16;
  private static final int LEAD_MIN = 12;
  // Bounds the number of renewals after which a changed timer is learned.
  private static final int LEAD_MAX = 32;
  private static final int ROUNDING_SECONDS = 2;
  private static final int DRIFT_DIVISOR = 10_000; // a client's clock may be off by 100 ppm

  // By valid lifetime, least recently used first.
  private final Map<Long, Vote> votes = new LinkedHashMap<>(4, 0.75f, true);

  private static final class Vote {
    long age;
    int lead;
  }

  /** Records that a lease with this valid lifetime was renewed at this age. */
  void add(long lifetime, long age) {
    Vote vote = votes.computeIfAbsent(lifetime, unused -> new Vote());
    if (Math.abs(age - vote.age) <= ROUNDING_SECONDS + vote.age / DRIFT_DIVISOR) {
      vote.lead = Math.min(LEAD_MAX, vote.lead + 1);
    } else if (--vote.lead <= 0) {
      vote.age = age;
      vote.lead = 1;
    }
    if (votes.size() > LIFETIMES_MAX) {
      votes.remove(votes.keySet().iterator().next());
    }
  }

  /** Returns the ages that have a clear majority, by valid lifetime. */
  Map<Long, Long> learned() {
    Map<Long, Long> ages = new HashMap<>();
    votes.forEach(
        (lifetime, vote) -> {
          if (vote.lead >= LEAD_MIN) {
            ages.put(lifetime, vote.age);
          }
        });
    return ages;
  }
}
