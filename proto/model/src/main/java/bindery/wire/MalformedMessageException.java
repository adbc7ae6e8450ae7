package bindery.wire;

/** Thrown when a DHCPv6 message violates the wire format. */
public final class MalformedMessageException extends Exception {
  private static final long serialVersionUID = 1;

  private final int offset;

  /**
   * Creates an exception that names the expected and the actual content.
   *
   * @param offset the position of the error in the message, not counting the frame's message-size
   * @param expected what the format requires there
   * @param actual what was found
   */
  public MalformedMessageException(int offset, String expected, String actual) {
    super("at octet " + offset + ": found " + actual + " (expected " + expected + ")");
    this.offset = offset;
  }

  /** Returns the position of the error, in octets from the start of the message. */
  public int offset() {
    return offset;
  }
}
