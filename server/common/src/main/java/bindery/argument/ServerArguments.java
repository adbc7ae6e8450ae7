package bindery.argument;

import bindery.client.ClientOptions;
import bindery.client.LeasequeryClient;
import bindery.client.Requestor;
import bindery.client.RetryOptions;
import bindery.model.HostPort;
import bindery.util.DevPorts;
import bindery.util.Plural;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Holds the options of {@code bindery query} for servers, timeouts, retries and TLS. */
public final class ServerArguments {
  private static final String DEFAULT_HOST = "127.0.0.1";
  private static final Duration SLACK_DEFAULT = Duration.ofSeconds(10);

  public enum Mode {
    /** Use the first server that can answer. */
    FIRST,
    /** Query all servers and merge the answers. */
    ALL,
    /** Query two servers and compare the answers. */
    DIFF
  }

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      converter = ServerAddressConverters.LeasequeryAddress.class,
      defaultValue = DEFAULT_HOST + ":" + LeasequeryClient.PORT,
      description =
          "Leasequery server (default port 547; with --tls, 5473 replaces 547). Repeatable, up to"
              + " 16. Default: ${DEFAULT-VALUE}.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--first",
      description =
          "Queries the servers in order, and uses the next only if one cannot answer. This is the"
              + " default.")
  private boolean first;

  @Option(
      names = "--all",
      description =
          "Queries all servers in parallel and merges the answers. For each lease, the server with"
              + " the latest client exchange wins.")
  private boolean all;

  @Option(
      names = "--diff",
      description =
          "Queries two servers and shows the leases that differ. Exits with 1 if there are any.")
  private boolean diff;

  @Option(
      names = "--slack",
      paramLabel = "DURATION",
      description =
          "With --diff: largest difference in lease expiry times that counts as equal. Default:"
              + " 10s.")
  private @Nullable Duration slack;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description =
          "Timeout for each message of an answer (RFC 5460 uses 300s). Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ofSeconds(30);

  @Option(
      names = "--connect-timeout",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description = "Timeout for connecting. Default: ${DEFAULT-VALUE}.")
  private Duration connectTimeout = Duration.ofSeconds(30);

  @Option(
      names = "--attempts",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of attempts if no server responds, 1..1000. The backoff doubles from 1s to at"
              + " most 60s. Default: ${DEFAULT-VALUE}.")
  private int attempts = 3;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description = "Maximum outstanding queries per connection, 1..64. Default: ${DEFAULT-VALUE}.")
  private int parallel = 4;

  @Option(
      names = "--half-close",
      description =
          "Half-closes the connection after the last query, as a relay may (RFC 5460 6.6), to test"
              + " whether the server still answers. Kea does not.")
  private boolean halfClose;

  @Option(
      names = "--tls",
      description =
          "Connects with TLS (see leasequery.tls-listen). Requires --ca, --cert and --key.")
  private boolean isSecure;

  @Mixin private TlsArguments tls = new TlsArguments();

  public List<HostPort> servers() {
    return withPorts(servers, isSecure);
  }

  /** Replaces the default leasequery port with the TLS port if TLS is enabled. */
  public static List<HostPort> withPorts(List<HostPort> servers, boolean isSecure) {
    return servers.stream()
        .map(
            server ->
                isSecure && server.port() == LeasequeryClient.PORT
                    ? new HostPort(server.host(), LeasequeryClient.TLS_PORT)
                    : server)
        .toList();
  }

  /**
   * Returns a hint for when no server was reachable; empty unless only the default server was
   * tried.
   */
  public Optional<String> unreachableHint() {
    return servers.equals(List.of(new HostPort(DEFAULT_HOST, LeasequeryClient.PORT)))
        ? Optional.of(
            "Specify a server with --server HOST:PORT; for bindery dev, use --server "
                + new HostPort(DEFAULT_HOST, DevPorts.BASE + DevPorts.LEASEQUERY))
        : Optional.empty();
  }

  public Duration slack() {
    return slack == null ? SLACK_DEFAULT : slack;
  }

  /**
   * Returns the selected mode.
   *
   * @throws IllegalArgumentException if several are given, or the servers do not fit the mode
   */
  public Mode mode() {
    if (servers.size() > Requestor.SERVERS_MAX) {
      throw new IllegalArgumentException(
          "too many servers: %s (expected at most %s)"
              .formatted(servers.size(), Requestor.SERVERS_MAX));
    }
    if ((first ? 1 : 0) + (all ? 1 : 0) + (diff ? 1 : 0) > 1) {
      throw new IllegalArgumentException(
          "--first, --all and --diff cannot be combined (expected at most one, for example:"
              + " --server a --server b --all)");
    }
    if (diff && servers.size() != 2) {
      throw new IllegalArgumentException(
          "--diff with "
              + Plural.of(servers.size(), "server")
              + " (expected two, for example: --server a --server b --diff)");
    }
    if (slack != null && !diff) {
      throw new IllegalArgumentException(
          "--slack requires --diff (for example: --server a --server b --diff --slack 30s)");
    }
    return all ? Mode.ALL : diff ? Mode.DIFF : Mode.FIRST;
  }

  /**
   * Builds the connection options.
   *
   * @throws IllegalArgumentException if an option is out of range
   * @throws ParameterException if the TLS files are unusable
   */
  public ClientOptions clientOptions() {
    ClientOptions options =
        isSecure
            ? ClientOptions.DEFAULTS.withLayer(new TlsLayer(tls.loadRequired("--tls")))
            : ClientOptions.DEFAULTS;
    options = options.withHalfClose(halfClose);
    options = applyOption("--connect-timeout", options::withConnectTimeout, connectTimeout);
    options = applyOption("--timeout", options::withDataTimeout, timeout);
    return applyOption("--parallel", options::withOutstandingMax, parallel);
  }

  public RetryOptions retryOptions() {
    return applyOption("--attempts", RetryOptions.DEFAULTS::withAttempts, attempts);
  }

  /** Applies the function, and adds the option's name to an {@link IllegalArgumentException}. */
  public static <V, T> T applyOption(String option, Function<V, T> function, V value) {
    try {
      return function.apply(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
    }
  }
}
