package bindery.store.model;

/** Thrown when the store cannot be read or written, never because of bad input. */
public sealed class StoreException extends RuntimeException permits StoreDamagedException {
  private static final long serialVersionUID = 1L;

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
