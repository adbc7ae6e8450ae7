package bindery.kea;

/** Reports a missing or invalid value in a Kea lease, and what was expected. */
public class MalformedLeaseException extends Exception {
  private static final long serialVersionUID = 1L;

  public MalformedLeaseException(String message) {
    super(message);
  }

  MalformedLeaseException(String message, Throwable cause) {
    super(message, cause);
  }
}
