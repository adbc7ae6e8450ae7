package bindery.kea;

/**
 * Thrown when a Kea lease, in CSV or JSON, has a missing or invalid value. The message names the
 * value and what was expected.
 */
public class MalformedLeaseException extends Exception {
  private static final long serialVersionUID = 1L;

  public MalformedLeaseException(String message) {
    super(message);
  }

  MalformedLeaseException(String message, Throwable cause) {
    super(message, cause);
  }
}
