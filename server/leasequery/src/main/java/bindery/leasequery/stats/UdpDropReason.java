package bindery.leasequery.stats;

/** Lists the reasons for which a UDP datagram gets no reply. */
public enum UdpDropReason {
  /** The source address is not in the access list (U-16). */
  NOT_LISTED,
  /** The source address exceeded its rate limit or its in-flight limit (U-15). */
  TOO_MANY,
  /** The server's limit of in-flight UDP queries is reached. */
  BUSY,
  /** It is a retransmission of a query that is still in flight (U-12). */
  REPEATED,
  /** It came through a relay, and relayed queries are disabled (U-08). */
  RELAYED,
  /** It is malformed, or a message that gets no reply (U-01, U-04). */
  DISCARDED,
  /** A relay forwarded a DHCPv6 client's message. It counts against no limit, and is not logged. */
  CLIENT_MESSAGE,
  UNSENT
}
