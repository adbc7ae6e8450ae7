package bindery.store.model;

/**
 * Thrown when the store is unusable because of a disk failure or corrupt data, never because of bad
 * input. The node exits instead of serving data it cannot trust.
 */
public final class StoreException extends RuntimeException {
  public static final String REMEDY =
      "stop this node, move the store/ subdirectory out of its data directory and keep it"
          + " for a bug report; at the next start the node downloads the store from another"
          + " member";

  private static final long serialVersionUID = 1L;

  /**
   * Returns the message without the remedy, which applies only to a member of a running cluster.
   */
  public String messageWithoutRemedy() {
    String message = String.valueOf(getMessage());
    int remedy = message.indexOf(REMEDY);
    return remedy < 0 ? message : message.substring(0, remedy).replaceFirst("[;:] *$", "");
  }

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
