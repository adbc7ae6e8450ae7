package bindery.kea.ha;

/** Thrown when a resync is aborted because its feed stream has ended. */
final class SyncAbortedException extends Exception {
  SyncAbortedException(String message) {
    super(message);
  }
}
