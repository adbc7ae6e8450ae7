package bindery.leasequery.tcp;

/**
 * Lists the states of a TCP connection.
 *
 * <pre>
 * NEW -> [STARTING_TLS ->] [HANDSHAKING ->] OPEN
 * any of those -> DRAINING -> LINGERING
 * any of those, or DRAINING -> HALF_CLOSED
 * any state -> CLOSED -> UNREGISTERED
 * </pre>
 */
enum ConnectionState {
  /** No message has arrived, so STARTTLS is still allowed. */
  NEW,
  /** Reading is paused until the reply to STARTTLS is sent. */
  STARTING_TLS,
  HANDSHAKING,
  OPEN,
  /** No longer reading; running queries finish. */
  DRAINING,
  /** The requestor has sent FIN; running queries finish. */
  HALF_CLOSED,
  /** FIN was sent; {@link LingeringCloseHandler} completes the close. */
  LINGERING,
  /** The socket is closed. The connection still counts until its queries have ended. */
  CLOSED,
  UNREGISTERED;

  /** Returns whether a further query is accepted. */
  boolean isOpen() {
    return this == NEW || this == STARTING_TLS || this == HANDSHAKING || this == OPEN;
  }

  boolean allows(ConnectionState next) {
    return switch (next) {
      case NEW -> false;
      case STARTING_TLS -> this == NEW;
      case HANDSHAKING -> this == NEW || this == STARTING_TLS;
      case OPEN -> this == NEW || this == HANDSHAKING;
      case DRAINING -> isOpen();
      case HALF_CLOSED -> isOpen() || this == DRAINING;
      case LINGERING -> this == DRAINING;
      case CLOSED -> this != CLOSED && this != UNREGISTERED;
      case UNREGISTERED -> this == CLOSED;
    };
  }
}
