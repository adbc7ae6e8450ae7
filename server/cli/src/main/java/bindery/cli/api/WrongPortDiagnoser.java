package bindery.cli.api;

import bindery.apiclient.ServerList;
import bindery.base.NodeApi;
import bindery.client.ClientOptions;
import bindery.client.LeasequeryClient;
import bindery.client.QueryResult;
import bindery.client.UnreachableException;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.util.DevPorts;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Detects that the address given for the API is really a leasequery port, and suggests the right
 * port, also for a development cluster.
 *
 * <p>A leasequery server reads the first bytes of a gRPC call as a message size and then waits
 * silently. So this class probes it with a leasequery for a nonexistent client.
 *
 * <p>A slow API is just as silent, and if it uses TLS, it logs the probe as a client without TLS.
 * So a command that uses TLS probes only the usual leasequery ports.
 */
final class WrongPortDiagnoser implements ServerList.Diagnoser {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
  private static final HostPort DEFAULT_API = new HostPort("127.0.0.1", NodeApi.PORT);

  // An all-zero DUID-UUID (RFC 8415 11.5).
  private static final Duid PROBE_DUID = new Duid(Bytes.parseHex("0004" + "00".repeat(16)));

  private final boolean usesTls;
  private final String hint;

  WrongPortDiagnoser(boolean usesTls) {
    this(usesTls, "");
  }

  /** Creates a diagnoser whose hint, unless it is empty, replaces that for the default address. */
  WrongPortDiagnoser(boolean usesTls, String hint) {
    this.usesTls = usesTls;
    this.hint = hint;
  }

  boolean mayProbe(int port) {
    return usesTls
        ? port == LeasequeryClient.PORT || DevPorts.isLeasequery(port)
        : port != NodeApi.PORT;
  }

  @Override
  public Optional<String> diagnoseSilent(HostPort server) {
    if (!mayProbe(server.port())) {
      return Optional.empty();
    }
    ClientOptions options =
        ClientOptions.DEFAULTS.withConnectTimeout(PROBE_TIMEOUT).withDataTimeout(PROBE_TIMEOUT);
    try (LeasequeryClient client = LeasequeryClient.connect(List.of(server), options)) {
      LeaseQuery query =
          LeaseQuery.of(
              client.nextTransactionId(), PROBE_DUID, new QueryKey.ByClientId(PROBE_DUID));
      QueryResult.Outcome outcome = client.ask(query, (sentQuery, baseTime, data) -> {}).outcome();
      return switch (outcome) {
        case COMPLETE, NOTHING_FOUND, REFUSED -> Optional.of(wrongPortMessage(server));
        case INCOMPLETE, UNREACHABLE -> Optional.empty();
      };
    } catch (UnreachableException e) {
      return Optional.empty();
    }
  }

  private static String wrongPortMessage(HostPort server) {
    return "this is a leasequery port, used by bindery query; this command needs the node's API"
        + " port ("
        + NodeApi.portBeside(server.port())
        + ")";
  }

  @Override
  public String unreachableHint(HostPort server) {
    return hint.isEmpty() && server.equals(DEFAULT_API)
        ? " (specify a node with --server HOST:PORT; for bindery dev, use --server "
            + new HostPort(DEFAULT_API.host(), DevPorts.BASE + DevPorts.API)
            + ")"
        : hint;
  }
}
