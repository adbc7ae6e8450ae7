package bindery.kea.ha.feed;

/** Thrown when a resync is aborted because its feed stream has ended. */
public final class SyncAbortedException extends Exception {
  SyncAbortedException(String message) {
    super(message);
  }
}
