package bindery.store.apply.diagnostics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Learns the slowest common renewal timer (T1) of a source's clients, for each valid lifetime. By
 * that age, every client has renewed, also one with a faster timer.
 *
 * <p>Timers agree to the second, and other requests do not. So a few counters find the frequent
 * ages (the Misra-Gries algorithm), and an outage can erase what was learned, but rarely teaches a
 * wrong age. Times are seconds. Not thread-safe.
 */
final class RenewalAges {
  private static final int LIFETIMES_MAX = 16;
  // Finds each age that has more than a fifth of the requests.
  private static final int TIMERS_MAX = 4;
  private static final int VOTES_MIN = 12;
  // Bounds the number of other requests that erase a timer.
  private static final int VOTES_MAX = 32;
  // One client that asks in a loop would be the only common timer of a small site. Real timers are
  // longer than five minutes, or than a tenth of the lifetime.
  private static final long LOOP_SECONDS_MAX = 300;
  private static final int LOOP_DIVISOR = 10;
  private static final long WAVE_SECONDS_MAX = 120;
  private static final int ROUNDING_SECONDS = 2;
  private static final int DRIFT_DIVISOR = 10_000; // a client's clock may be off by 100 ppm

  // By valid lifetime, least recently used first.
  private final Map<Long, List<Timer>> timers = new LinkedHashMap<>(4, 0.75f, true);

  private static final class Timer {
    final long age;
    final long firstSeen;
    int votes;
    long lastSeen;

    Timer(long age, long firstSeen) {
      this.age = age;
      this.firstSeen = firstSeen;
    }

    long tolerance() {
      return ROUNDING_SECONDS + age / DRIFT_DIVISOR;
    }

    boolean outlastsAWave() {
      return lastSeen - firstSeen >= Math.min(age, WAVE_SECONDS_MAX);
    }

    // A client that still had this timer would have renewed again by now.
    boolean isUnused(long now) {
      return now > lastSeen + age + age / 10 + tolerance();
    }
  }

  /** Records that a lease with this valid lifetime is renewed at this age, at cluster time now. */
  void add(long lifetime, long age, long now) {
    if (age < Math.min(LOOP_SECONDS_MAX, lifetime / LOOP_DIVISOR)) {
      return;
    }
    List<Timer> known = timers.computeIfAbsent(lifetime, unused -> new ArrayList<>(TIMERS_MAX));
    vote(known, age, now);
    known.removeIf(timer -> timer.votes == 0 || timer.isUnused(now));
    if (timers.size() > LIFETIMES_MAX) {
      timers.remove(timers.keySet().iterator().next());
    }
  }

  private static void vote(List<Timer> known, long age, long now) {
    for (Timer timer : known) {
      if (Math.abs(age - timer.age) <= timer.tolerance()) {
        timer.votes = Math.min(VOTES_MAX, timer.votes + 1);
        timer.lastSeen = now;
        return;
      }
    }
    if (known.size() < TIMERS_MAX) {
      known.add(new Timer(age, now));
      vote(known, age, now);
    } else {
      known.forEach(timer -> timer.votes--);
    }
  }

  /** Returns the slowest common timer of each valid lifetime that has one. */
  Map<Long, Long> learned() {
    Map<Long, Long> ages = new HashMap<>();
    timers.forEach(
        (lifetime, known) -> {
          List<Timer> common = known.stream().filter(timer -> timer.votes >= VOTES_MIN).toList();
          long slowest = slowestOf(common, lifetime);
          // Clients that reconnect together twice have a common age too, but only once. So one wave
          // must not teach a timer below the usual one, which is half of the lifetime.
          if (slowest >= lifetime / 2 || common.stream().anyMatch(Timer::outlastsAWave)) {
            ages.put(lifetime, slowest);
          }
        });
    return ages;
  }

  // Leases that are due late expire before enough of them are missed. So an age above half of the
  // lifetime, such as T2 after a failover, counts only if no timer is in the first half.
  private static long slowestOf(List<Timer> common, long lifetime) {
    List<Timer> early =
        common.stream().filter(timer -> timer.age <= lifetime / 2 + timer.tolerance()).toList();
    return (early.isEmpty() ? common : early)
        .stream().mapToLong(timer -> timer.age).max().orElse(-1);
  }
}
