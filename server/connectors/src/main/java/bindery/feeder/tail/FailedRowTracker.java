package bindery.feeder.tail;

import bindery.base.ProblemType;
import bindery.base.ProblemType.Impact;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FindingSender;
import bindery.util.Backoff;
import bindery.v1.Finding;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Remembers the leases whose rows could not be fed, and decides when to retry with a full resync.
 *
 * <p>A new failure during tailing makes a resync due after a minute. The delay doubles after each
 * incomplete resync, up to an hour. A cleanup by the server also triggers one, since it may have
 * removed the row. A row that fails again after a cleanup is considered permanent and triggers no
 * more resyncs. Holds at most {@value #LEASES_MAX} leases.
 *
 * <p>From a failure until the next complete resync, it has a finding for the cluster. Thread-safe.
 */
final class FailedRowTracker {
  /** Failures beyond this number trigger no resync. */
  static final int LEASES_MAX = 10_000;

  static final Duration RESYNC_DELAY_MIN = Duration.ofMinutes(1);
  static final Duration RESYNC_DELAY_MAX = Duration.ofHours(1);

  private static final int PROBLEM_CHARS_MAX = 400;
  private static final ProblemType UNREADABLE_ROW =
      ProblemType.ofFeederCheck(
          "unreadable-row",
          Impact.LEASES,
          "{}. The lease in this row may be missing from answers. Meanwhile, a resync removes no"
              + " lease, and the source's history is unknown",
          "Let the DHCP server rewrite its lease file (docs/troubleshoot.md#a-row-cannot-be-fed)."
              + " If the row stays, correct or delete its lease in the server, and reload the feeder");

  private final LongSupplier nanoClock;

  @GuardedBy("this") private final Set<String> failedLeases = new HashSet<>();

  @GuardedBy("this") private Duration resyncDelay = RESYNC_DELAY_MIN;

  @GuardedBy("this") private long firstFailureNanos;

  @GuardedBy("this") private boolean isResyncing;

  @GuardedBy("this") private boolean hasNewFailure; // since the last resync began

  @GuardedBy("this") private boolean hasFailedWhileTailing; // since the last resync ended

  @GuardedBy("this") private boolean isAfterCleanup;

  @GuardedBy("this") private boolean mayCleanupHelp = true;

  // Each is the place and the reason of a failure; empty if there is none.
  @GuardedBy("this") private String shownFailure = "";

  @GuardedBy("this") private String firstFailureOfResync = "";

  FailedRowTracker(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Records a failed row and returns whether its lease had not failed before. */
  synchronized boolean add(String lease, LineRange lines, String reason) {
    if (isResyncing && firstFailureOfResync.isEmpty()) {
      firstFailureOfResync = lines + ": " + reason;
    }
    if (shownFailure.isEmpty()) {
      shownFailure = lines + ": " + reason;
    }
    if (failedLeases.contains(lease)) {
      return false;
    }
    if (failedLeases.size() < LEASES_MAX) {
      failedLeases.add(lease);
      hasNewFailure = true;
      mayCleanupHelp = true;
      if (!isResyncing && !hasFailedWhileTailing) {
        hasFailedWhileTailing = true;
        firstFailureNanos = nanoClock.getAsLong();
      }
    }
    return true;
  }

  synchronized void beginResync(boolean isCleanedUp) {
    isResyncing = true;
    hasNewFailure = false;
    hasFailedWhileTailing = false;
    isAfterCleanup = isCleanedUp;
    firstFailureOfResync = "";
  }

  /**
   * Records the end of a resync.
   *
   * @param isComplete whether every row could be fed
   * @return whether a lease failed that had not failed before
   */
  synchronized boolean endResync(boolean isComplete) {
    isResyncing = false;
    // A rotation or cleanup may have moved the row.
    if (isComplete || !firstFailureOfResync.isEmpty()) {
      shownFailure = isComplete ? "" : firstFailureOfResync;
    }
    if (isComplete) {
      failedLeases.clear();
      resyncDelay = RESYNC_DELAY_MIN;
    } else {
      resyncDelay = Backoff.longer(resyncDelay, RESYNC_DELAY_MAX);
      mayCleanupHelp = hasNewFailure || !isAfterCleanup;
    }
    return hasNewFailure;
  }

  /** Returns one finding about the first row that could not be fed, or none. */
  synchronized List<Finding> findings() {
    if (shownFailure.isEmpty()) {
      return List.of();
    }
    String shown = FindingSender.toMessageText(shownFailure, PROBLEM_CHARS_MAX);
    return List.of(FindingSender.toFinding(UNREADABLE_ROW, shown));
  }

  synchronized boolean isResyncDue() {
    return hasFailedWhileTailing
        && nanoClock.getAsLong() - firstFailureNanos >= resyncDelay.toNanos();
  }

  /** Returns whether a resync after the server's next cleanup may do better than the last one. */
  synchronized boolean mayCleanupHelp() {
    return mayCleanupHelp;
  }
}
