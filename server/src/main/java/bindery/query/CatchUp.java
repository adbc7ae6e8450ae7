package bindery.query;

import bindery.store.StoreView;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scan for changes that a subscriber missed, because it was disconnected or read too
 * slowly, and decides on CatchUpComplete or DataMissing (RFC 7653 8.4.1).
 *
 * <p>Pins a snapshot while it scans. One thread at a time.
 */
final class CatchUp implements AutoCloseable {
  private @Nullable ChangeScan scan;
  private boolean isRequested;
  private @Nullable Status notice;
  private int pendingBeforeNotice;

  /**
   * Starts the catch-up that the query's start-time requests.
   *
   * @param view closed by this object
   * @param since seconds since 2000
   */
  void begin(StoreView view, Subscription subscription, long since) {
    isRequested = true;
    restart(view, subscription, since);
  }

  /**
   * Starts again after pending changes were dropped.
   *
   * @param view closed by this object
   * @param since seconds since 2000
   */
  void restart(StoreView view, Subscription subscription, long since) {
    close();
    isRequested |= notice != null && notice.code().equals(StatusCode.CATCH_UP_COMPLETE);
    notice = null;
    ChangeScan started = new ChangeScan(view, subscription, since);
    scan = started;
    if (started.missing().isPresent()) {
      finish(started, 0);
    }
  }

  /** Scans one turn; returns false if no scan is running. */
  boolean next(PendingBindings found) {
    ChangeScan running = scan;
    if (running == null) {
      return false;
    }
    if (!running.next(found)) {
      // After an overrun nothing is pending, but the status must wait for the next scan.
      finish(running, found.isEmpty() ? 0 : Math.max(1, found.count()));
    }
    return true;
  }

  private void finish(ChangeScan finished, int pending) {
    String missing = finished.missing().orElse(null);
    if (missing != null) {
      notice = new Status(StatusCode.DATA_MISSING, missing);
    } else if (isRequested) {
      notice = new Status(StatusCode.CATCH_UP_COMPLETE, "");
    }
    isRequested = false;
    pendingBeforeNotice = missing == null ? pending : 0;
    close();
  }

  /** Counts a pending binding as sent. */
  void told() {
    pendingBeforeNotice = Math.max(0, pendingBeforeNotice - 1);
  }

  /** Returns the status to send now; null if there is none or bindings must be sent first. */
  @Nullable Status notice() {
    return pendingBeforeNotice > 0 ? null : notice;
  }

  /** Notes that the status was sent. */
  void noticed() {
    notice = null;
  }

  /** Returns true while the requested catch-up is scanning. */
  boolean isRunning() {
    return isRequested;
  }

  /** Returns true if no scan is running and no status is waiting. */
  boolean isOver() {
    return scan == null && notice == null;
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
