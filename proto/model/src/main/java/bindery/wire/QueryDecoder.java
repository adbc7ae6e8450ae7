package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.OptionCode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and validates a message from a requestor, and decides whether the server answers, refuses
 * or discards it.
 *
 * <p>A message that is unreadable, or that lacks the requestor or the query, gets no reply (RFC
 * 5007 4.2.1), and its connection is drained and closed. Any other error is answered with a status.
 * Unknown and unneeded options are ignored (RFC 8415 16).
 *
 * <p>Stateless and thread-safe. Allocation is bounded by the message, at most 65,535 octets.
 */
public final class QueryDecoder {
  private enum Mode {
    UDP,
    BULK,
    ACTIVE
  }

  private QueryDecoder() {}

  /**
   * Decodes a message on a connection that offers bulk leasequery only.
   *
   * @param message the frame without its message-size; not retained
   * @param serverId this server's DUID; a message for another server is discarded (S-21)
   */
  public static Incoming decode(byte[] message, Duid serverId) {
    return decode(message, serverId, Mode.BULK);
  }

  /**
   * Decodes a message on a connection that also offers active leasequery.
   *
   * @param message the frame without its message-size; not retained
   * @param serverId this server's DUID; a message for another server is discarded (S-21)
   */
  public static Incoming decodeActive(byte[] message, Duid serverId) {
    return decode(message, serverId, Mode.ACTIVE);
  }

  /**
   * Decodes a UDP message. Unlike in {@link #decode}, the bulk query types get NotAllowed (U-02),
   * only LEASEQUERY is accepted, and the time options are ignored (U-17).
   *
   * @param message without a size prefix (U-01); not retained
   * @param serverId this server's DUID; a message for another server is discarded (S-21)
   */
  public static Incoming decodeDatagram(byte[] message, Duid serverId) {
    return decode(message, serverId, Mode.UDP);
  }

  /** Returns the SERVERID of a message; empty if it has none, or is malformed. */
  public static Optional<Duid> serverIdOf(byte[] message) {
    try {
      OctetReader reader = OctetReader.of(message, 0, message.length);
      reader.slice(Frame.MESSAGE_SIZE_MIN, "header");
      OptionReader options = new OptionReader(reader);
      while (options.next()) {
        if (options.code() == OptionCode.SERVER_ID) {
          return Optional.of(options.data().duid("SERVERID"));
        }
      }
      return Optional.empty();
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
  }

  private static Incoming decode(byte[] message, Duid serverId, Mode mode) {
    if (message.length < Frame.MESSAGE_SIZE_MIN) { // V-01
      return new Incoming.Discard(
          "message too short: "
              + OctetReader.formatOctets(message.length)
              + " (expected at least 4)");
    }
    try {
      return decodeFrom(OctetReader.of(message, 0, message.length), serverId, mode);
    } catch (MalformedMessageException e) { // V-05, V-06
      return new Incoming.Discard("malformed message: " + e.getMessage());
    }
  }

  private static Incoming decodeFrom(OctetReader message, Duid serverId, Mode mode)
      throws MalformedMessageException {
    boolean isBulk = mode != Mode.UDP;
    MessageType type = new MessageType(message.uint8("msg-type"));
    int transactionId = message.uint24("transaction-id");
    if (isBulk && type.equals(MessageType.STARTTLS)) { // its options are ignored (RFC 7653 9.1)
      return new Incoming.StartTls(transactionId);
    }
    boolean isActive = isBulk && type.equals(MessageType.ACTIVELEASEQUERY);
    if (!isActive && !type.equals(MessageType.LEASEQUERY)) { // V-18
      return new Incoming.Discard("unexpected message type " + type + " (expected LEASEQUERY(14))");
    }
    OctetReader clientId = null;
    OctetReader lqQuery = null;
    OptionReader options = new OptionReader(message.copy());
    while (options.next()) {
      if (options.code() == OptionCode.CLIENT_ID) {
        if (clientId != null) { // V-17
          return new Incoming.Discard(type + " has two CLIENTID options (expected one)");
        }
        clientId = options.data();
      } else if (options.code() == OptionCode.SERVER_ID) {
        Bytes requestedServerId = options.data().rest();
        if (!requestedServerId.equals(serverId.octets())) { // V-04
          // An invalid DUID can have any size, so keep it out of the log.
          String other =
              Duid.isValidSize(requestedServerId.size())
                  ? requestedServerId.toString()
                  : "of " + OctetReader.formatOctets(requestedServerId.size());
          return new Incoming.Discard(
              type
                  + " is addressed to another server, SERVERID "
                  + other
                  + " (expected "
                  + serverId
                  + " or none)");
        }
      } else if (options.code() == OptionCode.LQ_QUERY && lqQuery == null) {
        lqQuery = options.data();
      }
    }
    if (clientId == null) { // V-04
      return new Incoming.Discard(type + " has no CLIENTID option (expected one)");
    }
    Duid requestor = clientId.duid("CLIENTID");
    if (isActive && mode == Mode.ACTIVE) {
      return decodeActiveQuery(message, lqQuery, transactionId, requestor);
    }
    if (isActive) { // V-19
      Status status =
          new Status(
              StatusCode.NOT_SUPPORTED, "active leasequery is not enabled for this connection");
      boolean baseTimeRequested = QueryReader.requestsBaseTime(message, lqQuery);
      int queryType = QueryReader.queryType(lqQuery);
      return new Incoming.Refused(
          transactionId, queryType, requestor, status, true, baseTimeRequested);
    }
    if (lqQuery == null) { // V-04
      return new Incoming.Discard("LEASEQUERY has no LQ_QUERY option (expected one)");
    }
    boolean baseTimeRequested = isBulk && QueryReader.requestsBaseTime(message, lqQuery);
    int queryType = QueryReader.queryType(lqQuery);
    try {
      QueryReader reader = new QueryReader(message, lqQuery, isBulk);
      return new Incoming.Query(reader.read(transactionId, requestor));
    } catch (RefusalException e) {
      return new Incoming.Refused(
          transactionId, queryType, requestor, e.status(), false, baseTimeRequested);
    } catch (MalformedMessageException e) { // V-07, V-10
      Status status = new Status(StatusCode.MALFORMED_QUERY, String.valueOf(e.getMessage()));
      return new Incoming.Refused(
          transactionId, queryType, requestor, status, false, baseTimeRequested);
    }
  }

  /** Decodes an active query. An invalid one is refused and its connection closed. */
  private static Incoming decodeActiveQuery(
      OctetReader message, @Nullable OctetReader lqQuery, int transactionId, Duid requestor)
      throws MalformedMessageException {
    boolean baseTimeRequested = QueryReader.requestsBaseTime(message, lqQuery);
    int queryType = QueryReader.queryType(lqQuery);
    Status status;
    try {
      return new Incoming.Active(
          lqQuery == null
              ? QueryReader.readActive(message, transactionId, requestor)
              : new QueryReader(message, lqQuery, true).readActive(transactionId, requestor));
    } catch (RefusalException e) {
      status = e.status();
    } catch (MalformedMessageException e) {
      status = new Status(StatusCode.MALFORMED_QUERY, String.valueOf(e.getMessage()));
    }
    return new Incoming.Refused(
        transactionId, queryType, requestor, status, true, baseTimeRequested);
  }
}
