package bindery.query.active;

/**
 * Tracks the base-time of an active leasequery: the time up to which all changes were sent, and
 * from which the requestor can resume on any node. Times are cluster time in milliseconds since
 * 1970. Not thread-safe.
 */
final class BaseTimeTracker {
  private long millis;
  private boolean isAllSent = true;

  void start(long reachedMillis) {
    millis = reachedMillis;
  }

  long millis() {
    return millis;
  }

  /** Records an unsent change that may have happened just after that time. */
  void markPending(long untilMillis) {
    if (isAllSent) {
      millis = Math.max(millis, untilMillis);
      isAllSent = false;
    }
  }

  /** Records that all changes up to that time were sent. */
  void markAllSent(long reachedMillis) {
    isAllSent = true;
    millis = Math.max(millis, reachedMillis);
  }

  /**
   * Returns the time from which to scan after an overrun.
   *
   * @param overrunMillis no change before this time was dropped
   */
  long rescanStart(long overrunMillis) {
    return isAllSent ? overrunMillis : Math.min(millis, overrunMillis);
  }
}
