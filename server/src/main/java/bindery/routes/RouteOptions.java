package bindery.routes;

import bindery.client.ClientOptions;
import bindery.model.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How a {@link RouteService} behaves.
 *
 * @param servers whom to ask, 1..16, in order of preference
 * @param client how connections to them behave
 * @param scope what is asked for
 * @param device the interface that all clients are behind; empty if their link-addresses say which
 * @param table the routing table of all routes; empty for the table of each interface's VRF
 * @param rules what may have a route
 * @param protocol the number of this program's routes, {@value #PROTOCOL_MIN}..255; nobody else on
 *     this host may use it
 * @param every how often to ask servers that do not tell of changes by themselves, 1 s..1 day
 * @param removeLimitPermille the part of all routes that one answer may end, 0..1000
 * @param most routes that are kept, 1..1,000,000
 * @param http where metrics are to be read; empty if nowhere
 */
public record RouteOptions(
    List<HostPort> servers,
    ClientOptions client,
    RelayScope scope,
    Optional<String> device,
    OptionalLong table,
    RouteRules rules,
    int protocol,
    Duration every,
    int removeLimitPermille,
    int most,
    Optional<InetSocketAddress> http) {
  /** Unless said otherwise; no number that Debian's list of protocols gives to anybody. */
  public static final int PROTOCOL_DEFAULT = 154;

  /** Smaller numbers are the kernel's, and those of routes set by hand. */
  public static final int PROTOCOL_MIN = 5;

  private static final int PROTOCOL_MAX = 255;
  private static final long TABLE_MAX = 0xffff_ffffL;
  private static final long LOCAL_TABLE = 255;
  private static final int MOST_MAX = 1_000_000;
  private static final Duration EVERY_MIN = Duration.ofSeconds(1);
  private static final Duration EVERY_MAX = Duration.ofDays(1);

  /**
   * Copies the list and checks the ranges.
   *
   * @throws IllegalArgumentException if one is broken; the message names the option of the command
   */
  public RouteOptions {
    servers = List.copyOf(servers);
    check("--proto", protocol, PROTOCOL_MIN, PROTOCOL_MAX);
    check("--routes-max", most, 1, MOST_MAX);
    long number = table.orElse(Route.MAIN_TABLE);
    if (number < 1 || number > TABLE_MAX || number == LOCAL_TABLE) {
      throw new IllegalArgumentException(
          "--table: " + number + " (expected 1.." + TABLE_MAX + ", except the local table 255)");
    }
    if (every.compareTo(EVERY_MIN) < 0 || every.compareTo(EVERY_MAX) > 0) {
      throw new IllegalArgumentException("--every: " + every + " (expected 1s to 1d)");
    }
  }

  private static void check(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          option + ": " + value + " (expected " + least + ".." + most + ")");
    }
  }
}
