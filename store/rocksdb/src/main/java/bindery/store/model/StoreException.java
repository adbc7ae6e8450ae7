package bindery.store.model;

/**
 * Thrown when the store is unusable because of a disk failure or corrupt data, never because of bad
 * input. The node exits instead of serving data it cannot trust.
 */
public final class StoreException extends RuntimeException {
  /** Ends the message of every exception about damaged data, and of no other. */
  public static final String REMEDY =
      "a member fetches a verified copy of the store from another member when it starts again;"
          + " if there is none, restore a snapshot";

  private static final int CAUSES_MAX = 16;
  private static final long serialVersionUID = 1L;

  /**
   * Returns the message without the remedy, which applies only to a member of a running cluster.
   */
  public String messageWithoutRemedy() {
    String message = String.valueOf(getMessage());
    int remedy = message.indexOf(REMEDY);
    return remedy < 0 ? message : message.substring(0, remedy).replaceFirst("[;:] *$", "");
  }

  /** Returns true if a failure or one of its causes reports damaged data. */
  public static boolean isDamage(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof StoreException && String.valueOf(cause.getMessage()).contains(REMEDY)) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
