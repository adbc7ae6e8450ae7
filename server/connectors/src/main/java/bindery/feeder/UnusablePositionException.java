package bindery.feeder;

/**
 * Thrown when a tailer's saved position is damaged or belongs to another tailer, so that it cannot
 * resume.
 */
final class UnusablePositionException extends Exception {
  private static final long serialVersionUID = 1L;

  UnusablePositionException(String message) {
    super(message);
  }

  UnusablePositionException(String message, Throwable cause) {
    super(message, cause);
  }
}
