package bindery.leasequery.udp;

import bindery.leasequery.admission.LeasequeryLimits;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Configures the listen address and the limits of leasequery over UDP (RFC 5007). Queries over a
 * limit are dropped.
 *
 * @param listen a specific local address, because replies are sent from it. The standard port is
 *     547; 0 picks a free one
 * @param answersRelayed whether relayed queries are answered (U-08)
 * @param maxQueries queries in flight, 1..100,000
 * @param maxQueriesPerRequestor queries in flight per address, 1..100,000
 * @param maxPerSecond datagrams per second per address, 1..100,000 (U-15)
 */
public record UdpOptions(
    InetSocketAddress listen,
    boolean answersRelayed,
    int maxQueries,
    int maxQueriesPerRequestor,
    int maxPerSecond) {
  public UdpOptions {
    checkListen(listen);
    LeasequeryLimits.checkCount("udp-max-queries", maxQueries);
    LeasequeryLimits.checkCount("udp-max-queries-per-requestor", maxQueriesPerRequestor);
    LeasequeryLimits.checkCount("udp-max-rate", maxPerSecond);
  }

  /**
   * Validates the listen address.
   *
   * @throws IllegalArgumentException if it is not a specific unicast address; a reply must come
   *     from the address that was queried
   */
  public static void checkListen(InetSocketAddress listen) {
    InetAddress address = listen.getAddress();
    if (address == null || address.isAnyLocalAddress() || address.isMulticastAddress()) {
      throw new IllegalArgumentException(
          "not a specific unicast address, which UDP replies need as their source address");
    }
  }
}
