package bindery.kea.lease;

/** Reports a missing or invalid value in a Kea lease, and what was expected. */
public class MalformedLeaseException extends Exception {
  public MalformedLeaseException(String message) {
    super(message);
  }

  public MalformedLeaseException(String message, Throwable cause) {
    super(message, cause);
  }
}
