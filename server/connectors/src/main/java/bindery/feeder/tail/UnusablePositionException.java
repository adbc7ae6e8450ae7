package bindery.feeder.tail;

/** Thrown when a saved position is damaged or belongs to another tailer. */
final class UnusablePositionException extends Exception {
  UnusablePositionException(String message) {
    super(message);
  }

  UnusablePositionException(String message, Throwable cause) {
    super(message, cause);
  }
}
