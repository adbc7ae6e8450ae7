package bindery.store.model;

/**
 * Thrown by a view that reads only from memory if a read needs the disk or too many rows. The store
 * is intact, and the caller repeats the read with an ordinary view.
 */
public final class SlowReadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a stack trace, because every cache miss causes one. */
  public SlowReadException(String message) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
  }
}
