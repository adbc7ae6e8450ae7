package bindery.kea.ha;

/** Thrown when a resync is aborted because its feed stream has ended. */
final class SyncAbortedException extends Exception {
  private static final long serialVersionUID = 1L;

  SyncAbortedException(String message) {
    super(message);
  }
}
