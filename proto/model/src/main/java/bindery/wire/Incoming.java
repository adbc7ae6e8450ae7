package bindery.wire;

import bindery.model.Duid;

/**
 * Represents a message from a requestor as {@link QueryDecoder} classified it, which determines how
 * the server responds.
 */
public sealed interface Incoming {
  /**
   * A query to answer.
   *
   * @param query well-formed, but not yet checked against the server's links
   */
  record Query(LeaseQuery query) implements Incoming {}

  /**
   * An active query, on a connection that offers active leasequery.
   *
   * @param query well-formed, but not yet checked against the server's links
   */
  record Active(ActiveQuery query) implements Incoming {}

  /**
   * A readable message that gets only a LEASEQUERY-REPLY with an error status (S-44).
   *
   * @param transactionId 0..0xffffff
   * @param queryType the code as sent, even if unknown; 0 if it is unreadable
   * @param requestor returned in the REPLY's CLIENTID
   * @param status never Success
   * @param closes whether the connection is drained and closed after the REPLY
   * @param baseTimeRequested whether the REPLY carries base-time (S-72)
   */
  record Refused(
      int transactionId,
      int queryType,
      Duid requestor,
      Status status,
      boolean closes,
      boolean baseTimeRequested)
      implements Incoming {}

  /**
   * A request to upgrade the connection to TLS. If TLS is not offered, the server replies with
   * {@link ReplyEncoder#writeTlsRefusal} and keeps the connection open (V-20).
   *
   * @param transactionId 0..0xffffff
   */
  record StartTls(int transactionId) implements Incoming {}

  /**
   * A message that gets no reply; the connection is then drained and closed.
   *
   * @param reason describes the error for the log
   */
  record Discard(String reason) implements Incoming {}
}
