package bindery.store.model;

import java.util.Optional;

/**
 * Thrown when stored data is corrupt, missing or on an unreadable sector. Unlike for other store
 * failures, such as a full disk, a copy of another member's store is the remedy.
 */
public final class StoreDamagedException extends StoreException {
  private static final int CAUSES_MAX = 16;
  private static final long serialVersionUID = 1L;

  public StoreDamagedException(String message) {
    super(message);
  }

  public StoreDamagedException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns the damage that a failure or one of its causes reports, if any. */
  public static Optional<StoreDamagedException> find(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof StoreDamagedException damage) {
        return Optional.of(damage);
      }
      cause = cause.getCause();
    }
    return Optional.empty();
  }
}
