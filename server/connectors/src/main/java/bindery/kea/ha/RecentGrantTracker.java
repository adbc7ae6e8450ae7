package bindery.kea.ha;

import bindery.model.LeaseKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the leases that a reconciliation read within two seconds of their grant, so that the
 * next one can resend them as updates. Later in the same second, the client may have used another
 * relay, or another client may have got the address. The CLT is then the same, and the cluster
 * ignores a copy with the same CLT. This matters only if Kea sends no updates.
 *
 * <p>Leases beyond the capacity are sent as ordinary copies. Not thread-safe.
 */
final class RecentGrantTracker {
  // The clocks of both servers and of this host each round to seconds.
  private static final long RECENT_SECONDS = 2;

  private final int capacity;
  private Map<LeaseKey, Long> previousRun = new HashMap<>();
  private Map<LeaseKey, Long> currentRun = new HashMap<>();
  private boolean isLastRunComplete = true;

  RecentGrantTracker(int capacity) {
    this.capacity = capacity;
  }

  /** Starts a reconciliation. If the previous one was aborted, its pending leases are kept. */
  void begin() {
    if (isLastRunComplete) {
      previousRun = currentRun;
    } else {
      currentRun.forEach(
          (key, cltt) -> {
            if (previousRun.size() < capacity) {
              previousRun.put(key, cltt);
            }
          });
    }
    currentRun = new HashMap<>();
    isLastRunComplete = false;
  }

  void end() {
    isLastRunComplete = true;
  }

  /**
   * Records an active lease. Times are seconds since 1970, by Kea's clock.
   *
   * @return whether the previous reconciliation read this version too soon after its grant
   */
  boolean recordRead(LeaseKey key, long cltt, long readAt) {
    if (cltt >= readAt - RECENT_SECONDS && currentRun.size() < capacity) {
      currentRun.put(key, cltt);
    }
    Long previousCltt = previousRun.get(key);
    return previousCltt != null && previousCltt == cltt;
  }
}
