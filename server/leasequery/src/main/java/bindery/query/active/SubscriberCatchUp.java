package bindery.query.active;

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
final class SubscriberCatchUp implements AutoCloseable {
  private @Nullable ChangeScan scan;
  private boolean isRequested;
  private @Nullable Status status;
  private int pendingBeforeStatus;

  /** Starts at the query's start-time, in seconds since 2000. Takes ownership of the view. */
  void start(StoreView view, Subscription subscription, long since) {
    isRequested = true;
    restart(view, subscription, since);
  }

  /** Like {@link #start}, after pending changes were dropped. */
  void restart(StoreView view, Subscription subscription, long since) {
    close();
    isRequested |= status != null && status.code().equals(StatusCode.CATCH_UP_COMPLETE);
    status = null;
    ChangeScan started = new ChangeScan(view, subscription, since);
    scan = started;
    if (started.missingReason().isPresent()) {
      finish(started, 0);
    }
  }

  /** Runs one step of the scan; returns false if no scan is running. */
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
    String missing = finished.missingReason().orElse(null);
    if (missing != null) {
      status = new Status(StatusCode.DATA_MISSING, missing);
    } else if (isRequested) {
      status = new Status(StatusCode.CATCH_UP_COMPLETE, "");
    }
    isRequested = false;
    pendingBeforeStatus = missing == null ? pending : 0;
    close();
  }

  void onBindingSent() {
    pendingBeforeStatus = Math.max(0, pendingBeforeStatus - 1);
  }

  /** Returns the status to send now; null if there is none or bindings must be sent first. */
  @Nullable Status statusToSend() {
    return pendingBeforeStatus > 0 ? null : status;
  }

  void onStatusSent() {
    status = null;
  }

  /** Returns true while the requested catch-up is scanning. */
  boolean isRunning() {
    return isRequested;
  }

  boolean isFinished() {
    return scan == null && status == null;
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
