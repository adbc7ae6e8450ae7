package bindery.kea;

/** Reports a Kea file that cannot be parsed at all, with the location and what was expected. */
public final class KeaFormatException extends Exception {
  private static final long serialVersionUID = 1L;

  public KeaFormatException(String message) {
    super(message);
  }

  public KeaFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
