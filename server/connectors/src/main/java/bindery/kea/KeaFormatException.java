package bindery.kea;

/**
 * Thrown when a Kea file cannot be parsed at all. The message gives the file, the location and what
 * was expected.
 */
public final class KeaFormatException extends Exception {
  private static final long serialVersionUID = 1L;

  public KeaFormatException(String message) {
    super(message);
  }

  public KeaFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
