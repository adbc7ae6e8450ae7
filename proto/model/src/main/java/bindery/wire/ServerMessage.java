package bindery.wire;

import bindery.model.Duid;
import java.util.Optional;
import java.util.OptionalLong;

/** Represents one message from a leasequery server, as decoded by {@link ReplyDecoder}. */
public sealed interface ServerMessage {
  /** Returns the transaction-id of the query, 0..0xffffff. */
  int transactionId();

  /**
   * The first message of an answer (RFC 5007 4.1.1).
   *
   * @param transactionId 0..0xffffff
   * @param serverId the server's DUID
   * @param status Success if the message has none (T-02)
   * @param baseTime the base of ages and lifetimes, in seconds since 2000; empty if not sent
   * @param endsAnswer true if no message follows: the status is an error, or there is no
   *     CLIENT_DATA (RFC 5460 6.3.1)
   * @param clientData the first client; empty if there is none or it is unusable
   * @param fault why the result in this otherwise valid message is unusable; empty if it is
   *     usable
   */
  record Reply(
      int transactionId,
      Duid serverId,
      Status status,
      OptionalLong baseTime,
      boolean endsAnswer,
      Optional<ClientData> clientData,
      Optional<String> fault)
      implements ServerMessage {}

  /**
   * A further message of an answer (RFC 5460 5.2.1).
   *
   * @param transactionId 0..0xffffff
   * @param baseTime the base of ages and lifetimes, in seconds since 2000; empty if not sent
   * @param clientData the next client
   */
  record Data(int transactionId, OptionalLong baseTime, ClientData clientData)
      implements ServerMessage {}

  /**
   * A DATA without a client: a heartbeat or a catch-up status (RFC 7653 8.4). Occurs only in the
   * answer to an ACTIVELEASEQUERY.
   *
   * @param transactionId 0..0xffffff
   * @param status CatchUpComplete, DataMissing, or Success if the message has none
   * @param baseTime seconds since 2000; empty if not sent
   */
  record Notice(int transactionId, Status status, OptionalLong baseTime) implements ServerMessage {}

  /**
   * The last message of an answer with data (RFC 5460 5.2.2).
   *
   * @param transactionId 0..0xffffff
   * @param status Success if the message has none (T-03)
   * @param baseTime seconds since 2000; empty if not sent
   */
  record Done(int transactionId, Status status, OptionalLong baseTime) implements ServerMessage {}

  /**
   * A message that a requestor must discard.
   *
   * @param transactionId 0..0xffffff
   * @param type the message type
   * @param reason describes the error
   */
  record Discarded(int transactionId, MessageType type, String reason) implements ServerMessage {}
}
