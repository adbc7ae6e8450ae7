package bindery.kea.ha.feed;

/** Thrown when a resync is aborted because its feed stream has ended. */
public final class SyncAbortedException extends Exception {
  private final boolean isForHold;

  SyncAbortedException(String message, boolean isForHold) {
    super(message);
    this.isForHold = isForHold;
  }

  /** Returns true if nothing has failed, and the next stream puts Kea's lost leases on hold. */
  public boolean isForHold() {
    return isForHold;
  }
}
