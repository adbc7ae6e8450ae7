package bindery.kea.syntax;

/** Reports a Kea file that cannot be parsed at all, with the location and what was expected. */
public class KeaFormatException extends Exception {
  public KeaFormatException(String message) {
    super(message);
  }

  public KeaFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
