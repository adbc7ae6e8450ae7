package bindery.store.apply.diagnostics;

import bindery.model.LeaseKey;
import bindery.store.model.LeaseConflict;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Detects leases that sources repeatedly take over from each other. One takeover can result from a
 * failover; a second one within a day is a conflict. A conflict ends after no takeover for twice
 * the interval between its last two, and at least ten minutes. Takeovers of {@value
 * #WIDESPREAD_LEASES_MIN} different leases between two sources within an hour are conflicts too.
 *
 * <p>Tracks at most {@value #LEASES_MAX} leases. While all of them are less than a day old, new
 * ones are ignored: in a widespread conflict the tracked ones recur. Guarded by its {@link
 * SourceObserver}.
 */
final class LeaseConflictTracker {
  static final int LEASES_MAX = 1_000;

  private static final int WIDESPREAD_LEASES_MIN = 3;
  private static final long HOUR_SECONDS = 3_600;
  private static final long DAY_SECONDS = 86_400;
  private static final long QUIET_SECONDS_MIN = 600;

  // Least recently taken over first.
  private final Map<LeaseKey, History> leases = new LinkedHashMap<>(16, 0.75f, true);

  private static final class History {
    int previousSource;
    int currentSource;
    long count;
    long lastTime;
    long gapSeconds;

    List<Integer> pair() {
      return List.of(
          Math.min(previousSource, currentSource), Math.max(previousSource, currentSource));
    }

    boolean isRecent(long now) {
      return now - lastTime <= HOUR_SECONDS;
    }
  }

  /** Records a takeover at this cluster time, in seconds since 2000. */
  void add(LeaseKey lease, int previousSource, int currentSource, long now) {
    History history = leases.get(lease);
    if (history == null || now - history.lastTime > DAY_SECONDS) {
      if (history == null && leases.size() >= LEASES_MAX && !evictOldest(now)) {
        return;
      }
      history = new History();
      leases.put(lease, history);
    } else {
      history.gapSeconds = now - history.lastTime;
    }
    history.previousSource = previousSource;
    history.currentSource = currentSource;
    history.count++;
    history.lastTime = now;
  }

  private boolean evictOldest(long now) {
    Iterator<History> oldest = leases.values().iterator();
    if (now - oldest.next().lastTime <= DAY_SECONDS) {
      return false;
    }
    oldest.remove();
    return true;
  }

  /** Returns the conflicts that are active at this cluster time, in seconds since 2000. */
  List<LeaseConflict> conflicts(long now) {
    Map<List<Integer>, Long> recentByPair =
        leases.values().stream()
            .filter(history -> history.isRecent(now))
            .collect(Collectors.groupingBy(History::pair, Collectors.counting()));
    return leases.entrySet().stream()
        .filter(
            entry ->
                isConflict(entry.getValue(), now)
                    || (entry.getValue().isRecent(now)
                        && recentByPair.getOrDefault(entry.getValue().pair(), 0L)
                            >= WIDESPREAD_LEASES_MIN))
        .map(
            entry ->
                new LeaseConflict(
                    entry.getKey(),
                    entry.getValue().previousSource,
                    entry.getValue().currentSource,
                    entry.getValue().count))
        .toList();
  }

  private static boolean isConflict(History history, long now) {
    return history.count >= 2
        && now - history.lastTime <= Math.max(QUIET_SECONDS_MIN, 2 * history.gapSeconds);
  }
}
