package bindery.routes;

import bindery.client.ClientOptions;
import bindery.model.HostPort;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteRules;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Holds the settings of a {@link RouteService}, which maintains a relay's routes.
 *
 * @param servers the servers to query, 1..16, in order of preference
 * @param client the connection options
 * @param scope the bindings to query
 * @param device the interface of all clients; empty to determine it from their link-addresses
 * @param table the routing table of all routes; empty for the table of each interface's VRF
 * @param rules which prefixes may have a route
 * @param addresses how leased addresses get host routes
 * @param protocol the routing protocol number, {@value #PROTOCOL_MIN}..255; nothing else on this
 *     host may use it
 * @param pollInterval the interval for polling servers without a subscription, 1 s..1 day
 * @param removeLimitPermille the share of all routes that one answer may remove, 0..1000
 * @param routesMax the maximum number of routes to prefixes, 1..1,000,000
 * @param http the listen address for metrics; empty for none
 */
public record RouteOptions(
    List<HostPort> servers,
    ClientOptions client,
    RelayScope scope,
    Optional<String> device,
    OptionalLong table,
    RouteRules rules,
    AddressRouting addresses,
    int protocol,
    Duration pollInterval,
    int removeLimitPermille,
    int routesMax,
    Optional<InetSocketAddress> http) {
  /** A number that is unassigned in Debian's list of routing protocols. */
  public static final int PROTOCOL_DEFAULT = 154;

  /** Smaller numbers are reserved for the kernel and for manual routes. */
  public static final int PROTOCOL_MIN = 5;

  private static final int PROTOCOL_MAX = 255;
  private static final long TABLE_MAX = 0xffff_ffffL;
  private static final long LOCAL_TABLE = 255;
  private static final int ROUTES_LIMIT = 1_000_000;
  private static final Duration POLL_INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL_MAX = Duration.ofDays(1);

  /**
   * Copies the list and checks the ranges.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names the command-line
   *     option
   */
  public RouteOptions {
    servers = List.copyOf(servers);
    check("--proto", protocol, PROTOCOL_MIN, PROTOCOL_MAX);
    check("--routes-max", routesMax, 1, ROUTES_LIMIT);
    long number = table.orElse(Route.MAIN_TABLE);
    if (number < 1 || number > TABLE_MAX || number == LOCAL_TABLE) {
      throw new IllegalArgumentException(
          "--table: " + number + " (expected 1.." + TABLE_MAX + ", except the local table 255)");
    }
    if (pollInterval.compareTo(POLL_INTERVAL_MIN) < 0
        || pollInterval.compareTo(POLL_INTERVAL_MAX) > 0) {
      throw new IllegalArgumentException("--every: " + pollInterval + " (expected 1s to 1d)");
    }
  }

  private static void check(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          option + ": " + value + " (expected " + min + ".." + max + ")");
    }
  }
}
