package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.OptionCode;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decodes and validates a message from a leasequery server, and marks those that a requestor must
 * discard.
 *
 * <p>Unknown options are ignored (RFC 8415 16). The caller must check that the transaction-id
 * belongs to one of its queries.
 *
 * <p>Stateless and thread-safe. Allocation is bounded by the message, at most 65,535 octets.
 */
public final class ReplyDecoder {
  private @Nullable Bytes serverId;
  private @Nullable Bytes clientId;
  private @Nullable Status status;
  private @Nullable OctetReader clientData;
  private boolean hasClientLink;
  private OptionalLong baseTime = OptionalLong.empty();

  private ReplyDecoder() {}

  /**
   * Decodes one message.
   *
   * @param octets contains the message; not retained
   * @param offset the start of the message, after its message-size
   * @param length the size of the message in octets
   * @param requestor the caller's DUID, which a REPLY must contain
   * @throws MalformedMessageException if the message violates the wire format; later data on the
   *     connection cannot be trusted
   */
  public static ServerMessage decode(byte[] octets, int offset, int length, Duid requestor)
      throws MalformedMessageException {
    return decode(octets, offset, length, requestor, false);
  }

  /**
   * Decodes one message of the answer to an ACTIVELEASEQUERY. Unlike in {@link #decode}, a DATA
   * needs no CLIENT_DATA.
   *
   * @throws MalformedMessageException if the message violates the wire format
   */
  public static ServerMessage decodeActive(byte[] octets, int offset, int length, Duid requestor)
      throws MalformedMessageException {
    return decode(octets, offset, length, requestor, true);
  }

  private static ServerMessage decode(
      byte[] octets, int offset, int length, Duid requestor, boolean isActive)
      throws MalformedMessageException {
    OctetReader message = OctetReader.of(octets, offset, length);
    MessageType type = new MessageType(message.uint8("msg-type"));
    int transactionId = message.uint24("transaction-id");
    ReplyDecoder decoder = new ReplyDecoder();
    decoder.readOptions(message);
    if (type.equals(MessageType.LEASEQUERY_REPLY)) {
      return decoder.reply(transactionId, requestor);
    }
    if (type.equals(MessageType.LEASEQUERY_DATA) && isActive && decoder.clientData == null) {
      return new ServerMessage.Notice(transactionId, decoder.statusOrSuccess(), decoder.baseTime);
    }
    if (type.equals(MessageType.LEASEQUERY_DATA)) {
      return decoder.data(transactionId);
    }
    if (type.equals(MessageType.LEASEQUERY_DONE)) {
      return new ServerMessage.Done(transactionId, decoder.statusOrSuccess(), decoder.baseTime);
    }
    return new ServerMessage.Discarded(
        transactionId,
        type,
        "unexpected message type " + type + " from the server (expected 15..17)");
  }

  private void readOptions(OctetReader message) throws MalformedMessageException {
    OptionReader options = new OptionReader(message);
    while (options.next()) {
      OctetReader data = options.data();
      switch (options.code()) {
        case OptionCode.SERVER_ID -> {
          data.requireFirst(serverId == null, "SERVERID");
          serverId = data.rest();
        }
        case OptionCode.CLIENT_ID -> {
          data.requireFirst(clientId == null, "CLIENTID");
          clientId = data.rest();
        }
        case OptionCode.STATUS_CODE -> {
          data.requireFirst(status == null, "STATUS_CODE");
          status = new Status(new StatusCode(data.uint16("status-code")), data.text());
        }
        case OptionCode.CLIENT_DATA -> {
          data.requireFirst(clientData == null, "CLIENT_DATA");
          clientData = data;
        }
        case OptionCode.LQ_BASE_TIME -> {
          data.requireFirst(baseTime.isEmpty(), "LQ_BASE_TIME");
          data.requireExactly(4, "LQ_BASE_TIME");
          baseTime = OptionalLong.of(data.uint32("LQ_BASE_TIME"));
        }
        case OptionCode.LQ_CLIENT_LINK -> hasClientLink = true;
        default -> {
          // Unknown options are ignored.
        }
      }
    }
  }

  private Status statusOrSuccess() {
    return status == null ? Status.SUCCESS : status;
  }

  private ServerMessage reply(int transactionId, Duid requestor) throws MalformedMessageException {
    MessageType type = MessageType.LEASEQUERY_REPLY;
    Bytes server = serverId;
    if (server == null || !Duid.isValidSize(server.size())) {
      return new ServerMessage.Discarded(
          transactionId, type, type + " with SERVERID " + orNone(server) + " (expected a DUID)");
    }
    if (clientId == null || !clientId.equals(requestor.octets())) {
      return new ServerMessage.Discarded(
          transactionId,
          type,
          type + " with CLIENTID " + orNone(clientId) + " (expected " + requestor + ")");
    }
    Optional<ClientData> decoded = Optional.empty();
    Optional<String> error = Optional.empty();
    if (clientData != null) {
      ClientDataReader reader = ClientDataReader.read(clientData);
      decoded = reader.clientData();
      error = reader.error();
    } else if (hasClientLink) { // ignoring it would make the reply look empty
      error =
          Optional.of(
              "the reply has LQ_CLIENT_LINK instead of CLIENT_DATA, which is not allowed over TCP");
    }
    Status reported = statusOrSuccess();
    boolean endsAnswer = clientData == null || !reported.isSuccess();
    return new ServerMessage.Reply(
        transactionId, new Duid(server), reported, baseTime, endsAnswer, decoded, error);
  }

  private static String orNone(@Nullable Bytes octets) {
    return octets == null ? "none" : octets.hex();
  }

  private ServerMessage data(int transactionId) throws MalformedMessageException {
    MessageType type = MessageType.LEASEQUERY_DATA;
    if (clientData == null) {
      return new ServerMessage.Discarded(
          transactionId, type, type + " without CLIENT_DATA (expected one)");
    }
    ClientDataReader reader = ClientDataReader.read(clientData);
    Optional<ClientData> decoded = reader.clientData();
    if (decoded.isEmpty()) {
      return new ServerMessage.Discarded(
          transactionId, type, type + " with " + reader.error().orElse("unusable CLIENT_DATA"));
    }
    return new ServerMessage.Data(transactionId, baseTime, decoded.get());
  }
}
