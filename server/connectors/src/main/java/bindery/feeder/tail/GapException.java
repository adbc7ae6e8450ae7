package bindery.feeder.tail;

/** Thrown when a tailer may have missed rows of a lease file, so that a full resync is required. */
public final class GapException extends Exception {
  public GapException(String message) {
    super(message);
  }
}
