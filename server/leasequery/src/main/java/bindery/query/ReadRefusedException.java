package bindery.query;

/**
 * Thrown when the read barrier fails and the read mode allows no stale read. The requestor gets
 * QueryTerminated with this exception's message (RFC 5460 5.5).
 */
public final class ReadRefusedException extends RuntimeException {
  public ReadRefusedException(String reason, Throwable cause) {
    super(reason, cause);
  }
}
