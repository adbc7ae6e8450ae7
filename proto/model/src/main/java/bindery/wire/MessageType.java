package bindery.wire;

/**
 * Represents the msg-type field of a DHCPv6 message (RFC 8415 7.3). Codes without a constant here
 * are valid too.
 *
 * @param code 0..255
 */
public record MessageType(int code) {
  /** The reply to STARTTLS (RFC 7653 9.1). */
  public static final MessageType REPLY = new MessageType(7);

  /** A message forwarded by a relay (RFC 8415 9); over TCP it appears only inside LQ_RELAY_DATA. */
  public static final MessageType RELAY_FORW = new MessageType(12);

  /** Carries the reply to a RELAY-FORW back through the relay (RFC 8415 9). */
  public static final MessageType RELAY_REPL = new MessageType(13);

  /** A query (RFC 5007 4.1.1). */
  public static final MessageType LEASEQUERY = new MessageType(14);

  /** The first, and possibly only, message of an answer (RFC 5007 4.1.1). */
  public static final MessageType LEASEQUERY_REPLY = new MessageType(15);

  /** The last message of an answer with data (RFC 5460 5.2.2). */
  public static final MessageType LEASEQUERY_DONE = new MessageType(16);

  /** A further message of an answer (RFC 5460 5.2.1). */
  public static final MessageType LEASEQUERY_DATA = new MessageType(17);

  /** A subscription to changes (RFC 7653 6.2.1). */
  public static final MessageType ACTIVELEASEQUERY = new MessageType(22);

  /** A request to upgrade to TLS (RFC 7653 6.2.2). */
  public static final MessageType STARTTLS = new MessageType(23);

  /**
   * Checks the range.
   *
   * @throws IllegalArgumentException if the code is outside 0..255
   */
  public MessageType {
    if (code < 0 || code > 0xff) {
      throw new IllegalArgumentException("invalid message type " + code + " (expected 0..255)");
    }
  }

  /** Returns the name and code, such as {@code LEASEQUERY-REPLY(15)}. */
  @Override
  public String toString() {
    return name() + "(" + code + ")";
  }

  private String name() {
    return switch (code) {
      case 7 -> "REPLY";
      case 12 -> "RELAY-FORW";
      case 13 -> "RELAY-REPL";
      case 14 -> "LEASEQUERY";
      case 15 -> "LEASEQUERY-REPLY";
      case 16 -> "LEASEQUERY-DONE";
      case 17 -> "LEASEQUERY-DATA";
      case 22 -> "ACTIVELEASEQUERY";
      case 23 -> "STARTTLS";
      default -> "unknown";
    };
  }
}
