package bindery.routes.command;

import bindery.argument.ArgumentConverters;
import bindery.argument.RequestorDuid;
import bindery.argument.ServerAddressConverters;
import bindery.argument.ServerArguments;
import bindery.argument.TlsArguments;
import bindery.argument.TlsLayer;
import bindery.client.ClientOptions;
import bindery.client.QueryResult;
import bindery.client.Requestor;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.InvalidOptionsException;
import bindery.command.Invocation;
import bindery.command.LongRunningCommand;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.model.ListenAddress;
import bindery.model.Quantity;
import bindery.routes.RelayScope;
import bindery.routes.RouteOptions;
import bindery.routes.RouteRules;
import bindery.routes.RouteService;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery routes}, which keeps a Linux relay's kernel routes in sync with the
 * delegated prefixes.
 */
@Command(
    name = "routes",
    description = {
      "Keeps the routes of a Linux relay to the prefixes that are delegated behind it: asks a server"
          + " of bulk leasequery for them, sets them, and follows what changes. Runs until it is"
          + " told to stop, and leaves the routes in place then.",
      "Needs the right to change routes (root, or CAP_NET_ADMIN) and iproute2. Routes that others"
          + " have set are never touched."
    },
    footer = {
      "",
      "Example: bindery routes --server 2001:db8:ff::1 --server 2001:db8:ff::2",
      "To see what it would do: bindery routes --server 2001:db8:ff::1 --dry-run"
    },
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Ended by SIGTERM or Ctrl-C; with --dry-run, the server has answered.",
      "1:An error, such as no right to change routes.",
      "2:The command line is wrong.",
      "5:With --dry-run: refused by the server.",
      "6:With --dry-run: the answer is not complete.",
      "7:With --dry-run: no server was reached."
    })
public final class RoutesCommand implements Callable<Integer> {
  /** The shutdown timeout; long enough for a running {@code ip} command to finish. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final Invocation invocation;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      converter = ServerAddressConverters.LeasequeryAddress.class,
      defaultValue = "127.0.0.1:547",
      description =
          "A server of bulk leasequery; port 547 if left out, with --tls 5473 in the place of 547."
              + " May be repeated, up to 16: the first that answers is asked. Default:"
              + " ${DEFAULT-VALUE}.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--link",
      paramLabel = "ADDR",
      split = ",",
      description =
          "Ask for the clients on the link of this address. May be repeated. Default, without"
              + " --relay: every link on which this host has an address.")
  private List<Ipv6Address> links = new ArrayList<>();

  @Option(
      names = "--relay",
      paramLabel = "DUID",
      split = ",",
      description =
          "Ask for the clients behind this relay-ID, if the relay sends one. May be repeated.")
  private List<Duid> relays = new ArrayList<>();

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description =
          "The interface that all clients are behind. Default: determined for each client from"
              + " the link-address and the Interface-ID.")
  private @Nullable String device;

  @Option(
      names = "--table",
      paramLabel = "NUMBER",
      description =
          "Put all routes in this routing table. Default: the table of each interface's VRF, else"
              + " the main table.")
  private @Nullable Long table;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description =
          "How often to ask what has changed, if the server does not tell by itself. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration pollInterval = Duration.ofSeconds(10);

  @Option(
      names = "--remove-limit",
      paramLabel = "PERCENT",
      defaultValue = "10%",
      description =
          "The part of all routes that one answer may end, if it is more than 20 routes. What is"
              + " beyond stays until its leases end. Default: ${DEFAULT-VALUE}.")
  private String removeLimit = "10%";

  @Option(
      names = "--proto",
      paramLabel = "NUMBER",
      defaultValue = "" + RouteOptions.PROTOCOL_DEFAULT,
      description =
          "The protocol number by which these routes are told from others, 5..255. No other program"
              + " on this host may use it. Default: ${DEFAULT-VALUE}.")
  private int protocol = RouteOptions.PROTOCOL_DEFAULT;

  @Option(
      names = "--shortest",
      paramLabel = "LENGTH",
      defaultValue = "" + RouteRules.SHORTEST_DEFAULT,
      description = "Prefixes shorter than that get no route, 1..128. Default: ${DEFAULT-VALUE}.")
  private int shortest = RouteRules.SHORTEST_DEFAULT;

  @Option(
      names = "--routes-max",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "The most routes, 1..1000000. Each 100,000 take about 50 MiB of memory. Default:"
              + " ${DEFAULT-VALUE}.")
  private int maxRoutes = 100_000;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description =
          "Offer /metrics for Prometheus, /livez and /readyz there. There is no log-in. Default:"
              + " nowhere.")
  private @Nullable String http;

  @Option(
      names = "--dry-run",
      description = "Ask once, print what ip -6 -batch would be given, and change nothing.")
  private boolean isDryRun;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description =
          "How long each message of an answer may take to come. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ofSeconds(30);

  @Option(
      names = "--connect-timeout",
      paramLabel = "DURATION",
      defaultValue = "3s",
      description =
          "How long a connection may take to be made, before the next server is tried. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration connectTimeout = Duration.ofSeconds(3);

  @Option(
      names = "--duid",
      paramLabel = "DUID",
      description = "Who asks. Default: one that is made once and kept for this user.")
  private @Nullable Duid duid;

  @Option(
      names = "--tls",
      description =
          "Ask over TLS, as nodes offer it by leasequery.tls-listen, with --ca, --cert and --key.")
  private boolean isSecure;

  @Mixin private TlsArguments tls = new TlsArguments();

  public RoutesCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  public Integer call() throws Exception {
    PrintWriter err = spec.commandLine().getErr();
    try (RouteService service = new RouteService(options(err))) {
      if (isDryRun) {
        return dryRun(service).number();
      }
      return LongRunningCommand.run(
          () -> {
            service.run();
            return ExitCode.OK.number();
          },
          service::close,
          STOP_TIMEOUT,
          err);
    }
  }

  private ExitCode dryRun(RouteService service)
      throws CommandException, IOException, InterruptedException {
    Optional<QueryResult> failure = service.print(spec.commandLine().getOut());
    if (failure.isEmpty()) {
      return ExitCode.OK;
    }
    QueryResult result = failure.get();
    throw switch (result.outcome()) {
      case REFUSED -> new CommandException(ExitCode.REFUSED, "refused: " + result.status());
      case UNREACHABLE -> new CommandException(ExitCode.UNREACHABLE, result.reason());
      case INCOMPLETE, COMPLETE, NOTHING_FOUND ->
          new CommandException(
              ExitCode.INCOMPLETE, "the answer is not complete: " + result.reason());
    };
  }

  private RouteOptions options(PrintWriter err) throws CommandException {
    List<String> problems = new ArrayList<>();
    if (servers.size() > Requestor.SERVERS_MAX) {
      problems.add(servers.size() + " servers (expected at most " + Requestor.SERVERS_MAX + ")");
    }
    if (device != null && !ArgumentConverters.INTERFACE.matcher(device).matches()) {
      problems.add(
          "--interface: \""
              + device
              + "\" (expected 1..15 of letters, digits and _.:@-, for example eth1)");
    }
    try {
      ClientOptions client =
          ServerArguments.applyOption(
              "--connect-timeout", ClientOptions.DEFAULTS::withConnectTimeout, connectTimeout);
      client = ServerArguments.applyOption("--timeout", client::withDataTimeout, timeout);
      if (isSecure) {
        client = client.withLayer(new TlsLayer(tls.loadRequired("--tls")));
      }
      RouteOptions options =
          new RouteOptions(
              ServerArguments.withPorts(servers, isSecure),
              client,
              new RelayScope(
                  duid == null
                      ? RequestorDuid.loadOrCreate(invocation.stateDirectory(), err)
                      : duid,
                  relays,
                  links),
              Optional.ofNullable(device),
              table == null ? OptionalLong.empty() : OptionalLong.of(table),
              new RouteRules(shortest),
              protocol,
              pollInterval,
              ServerArguments.applyOption("--remove-limit", Quantity.PERMILLE::parse, removeLimit),
              maxRoutes,
              Optional.ofNullable(http).map(RoutesCommand::httpAddress));
      if (problems.isEmpty()) {
        return options;
      }
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    throw new InvalidOptionsException(spec.commandLine(), problems);
  }

  private static InetSocketAddress httpAddress(String text) {
    return ServerArguments.applyOption(
        "--http", value -> ListenAddress.of(HostPort.parse(value)), text);
  }
}
