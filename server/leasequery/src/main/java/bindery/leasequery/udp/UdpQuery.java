package bindery.leasequery.udp;

import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.Transport;
import bindery.wire.Incoming;
import bindery.wire.RelayPath;
import java.net.Inet4Address;
import java.net.InetSocketAddress;

/**
 * Holds the sender, relay path and audit record of one UDP query in flight.
 *
 * @param from the requestor, or the relay nearest to the server
 * @param type the query type code as sent, for the metrics
 */
public record UdpQuery(
    InetSocketAddress from, RelayPath path, int transactionId, int type, QueryAudit audit) {
  private static final int RELAY_PORT = 547;

  public static UdpQuery of(
      InetSocketAddress from, RelayPath path, int transactionId, Incoming incoming) {
    return new UdpQuery(
        from,
        path,
        transactionId,
        QueryAudit.queryType(incoming),
        QueryAudit.of(Transport.UDP, from, incoming));
  }

  /** Returns the destination of the reply (RFC 8415 19.3, RFC 8357 5.2; U-09, U-10). */
  InetSocketAddress replyTo() {
    return path.answersToSourcePort() ? from : new InetSocketAddress(from.getAddress(), RELAY_PORT);
  }

  public int maxReplySize() {
    return maxReplySize(from, path);
  }

  /** Returns the largest reply in bytes that fits the relay path; may be negative. */
  public static int maxReplySize(InetSocketAddress from, RelayPath path) {
    int maxDatagramSize =
        from.getAddress() instanceof Inet4Address
            ? RelayPath.DATAGRAM_SIZE_MAX_IPV4
            : RelayPath.DATAGRAM_SIZE_MAX;
    return maxDatagramSize - path.overhead();
  }

  /** Returns a key that is the same only for retransmissions of this query (U-12). */
  Identity identity() {
    return new Identity(from, transactionId);
  }

  record Identity(InetSocketAddress from, int transactionId) {}
}
