package bindery.routes.command;

import bindery.argument.ArgumentConverters;
import bindery.argument.RequestorDuid;
import bindery.argument.ServerAddressConverters;
import bindery.argument.ServerArguments;
import bindery.argument.TlsArguments;
import bindery.argument.TlsLayer;
import bindery.base.ListenAddress;
import bindery.base.Quantity;
import bindery.client.ClientOptions;
import bindery.client.QueryResult;
import bindery.client.Requestor;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.EnvDefaultProvider;
import bindery.command.ExitCode;
import bindery.command.InvalidOptionsException;
import bindery.command.Invocation;
import bindery.command.LogArguments;
import bindery.command.LongRunningCommand;
import bindery.logging.LogFormat;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.routes.AddressRouting;
import bindery.routes.CustomerKey;
import bindery.routes.RelayScope;
import bindery.routes.RouteExplainer;
import bindery.routes.RouteOptions;
import bindery.routes.RouteService;
import bindery.routes.kernel.RouteChange;
import bindery.routes.kernel.RouteRules;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code bindery routes}, which routes delegated prefixes on a Linux relay. */
@Command(
    name = "routes",
    description = {
      "Maintains the kernel routes to delegated prefixes on a Linux DHCPv6 relay. Queries a bulk"
          + " leasequery server, installs the routes, and updates them as leases change. Runs until"
          + " stopped; the routes then stay in place.",
      "Requires iproute2 and permission to change routes (root or CAP_NET_ADMIN). Never changes"
          + " routes that were added manually or by other programs."
    },
    footer = {
      "",
      "Example: bindery routes --server 2001:db8:ff::1 --server 2001:db8:ff::2",
      "To preview the changes: bindery routes --server 2001:db8:ff::1 --dry-run",
      "To find out why a customer has no route: bindery routes --explain 3fff:1::/56"
    },
    mixinStandardHelpOptions = true,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Stopped by SIGTERM or Ctrl-C. With --dry-run: the server answered. With --explain: the route is installed.",
      "1:An error occurred, such as no permission to change routes.",
      "2:The command line is invalid.",
      "3:With --explain: a step failed.",
      "5:With --dry-run: the server refused the query.",
      "6:With --dry-run: the answer is incomplete.",
      "7:With --dry-run: no server is reachable."
    })
public final class RoutesCommand extends BaseCommand {
  /** The shutdown timeout; long enough for a running {@code ip} command to finish. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final Invocation invocation;

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      converter = ServerAddressConverters.LeasequeryAddress.class,
      defaultValue = "127.0.0.1:547",
      description =
          "Bulk leasequery server to query. The default port is 547; --tls changes port 547 to"
              + " 5473. Repeat for up to 16 servers; the first one that answers is used. Default:"
              + " ${DEFAULT-VALUE}.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--link",
      paramLabel = "ADDR",
      split = ",",
      description =
          "Queries the clients on the link that contains this address. May be repeated. Default,"
              + " without --relay: every link on which this host has an address.")
  private List<Ipv6Address> links = new ArrayList<>();

  @Option(
      names = "--relay",
      paramLabel = "DUID",
      split = ",",
      description =
          "Queries the clients behind the relay with this relay-ID. Works only if the relay sends a"
              + " relay-ID. May be repeated.")
  private List<Duid> relays = new ArrayList<>();

  @Option(
      names = "--interface",
      paramLabel = "NAME",
      description =
          "Outgoing interface for all routes. Default: determined for each client from the"
              + " link-address and the Interface-ID.")
  private @Nullable String device;

  @Option(
      names = "--table",
      paramLabel = "NUMBER",
      description =
          "Routing table for all routes. Default: the table of each interface's VRF, or else the"
              + " main table.")
  private @Nullable Long table;

  @Option(
      names = "--addresses",
      description =
          "Treats leased addresses like prefixes: their host routes get the number of --proto, and"
              + " every leased address counts towards --routes-max. --addresses=false adds no host"
              + " routes. Default: an address to which no connected route leads gets a host route"
              + " with protocol "
              + RouteChange.ADDRESS_PROTOCOL
              + ".")
  private @Nullable Boolean routesAddresses;

  @Option(
      names = "--every",
      paramLabel = "DURATION",
      defaultValue = "10s",
      description =
          "Interval for polling the server for changes when no active leasequery subscription is"
              + " available. Default: ${DEFAULT-VALUE}.")
  private Duration pollInterval = Duration.ofSeconds(10);

  @Option(
      names = "--remove-limit",
      paramLabel = "PERCENT",
      defaultValue = "10%",
      description =
          "Maximum share of all routes that one answer may remove. If more routes are missing from"
              + " an answer, they are kept until their leases expire, unless they lie inside a"
              + " reported prefix. Up to 20 routes can"
              + " always be removed. Default: ${DEFAULT-VALUE}.")
  private String removeLimit = "10%";

  @Option(
      names = "--proto",
      paramLabel = "NUMBER",
      defaultValue = "" + RouteOptions.PROTOCOL_DEFAULT,
      description =
          "Routing protocol number that marks the routes of this program in the kernel, 5..255. No"
              + " other program on this host may use it. Default: ${DEFAULT-VALUE}.")
  private int protocol = RouteOptions.PROTOCOL_DEFAULT;

  @Option(
      names = "--shortest",
      paramLabel = "LENGTH",
      defaultValue = "" + RouteRules.SHORTEST_DEFAULT,
      description =
          "Minimum prefix length, 1..128. Shorter prefixes get no route. Default:"
              + " ${DEFAULT-VALUE}.")
  private int shortest = RouteRules.SHORTEST_DEFAULT;

  @Option(
      names = "--routes-max",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "Maximum number of routes to prefixes, 1..1000000. As many leased addresses can have"
              + " routes too, if the Java heap has room. The default heap is enough for 100,000 of"
              + " each; add 100 MiB for each additional 100,000 prefixes or addresses with -Xmx in"
              + " BINDERY_JAVA_OPTS. Default: ${DEFAULT-VALUE}.")
  private int maxRoutes = 100_000;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description =
          "Serves /metrics (for Prometheus), /livez and /readyz on this address, without"
              + " authentication. Default: disabled.")
  private @Nullable String http;

  @Option(
      names = "--dry-run",
      description =
          "Queries once and prints the route changes as input for ip -6 -batch, without applying"
              + " them.")
  private boolean isDryRun;

  private @Nullable String customer;
  private Optional<ServiceSettings> serviceSettings = Optional.empty();

  // picocli applies the defaults after the arguments, so this can still replace their source.
  @Option(
      names = "--explain",
      paramLabel = "CUSTOMER",
      description =
          "Checks the route of one prefix, address or DUID, and prints the first step that fails,"
              + " with its remedy. For an installed route, it also checks the way to the customer."
              + " Changes nothing. Uses the service's settings in"
              + " /etc/default/bindery-routes instead of the environment, if that file exists."
              + " Other options override them.")
  void setCustomer(@Nullable String text) {
    customer = text;
    if (text == null) {
      return;
    }
    try {
      serviceSettings = ServiceSettings.read(ServiceSettings.FILE);
    } catch (IOException e) {
      throw usageError(
          "--explain: cannot read "
              + ServiceSettings.FILE
              + " ("
              + e
              + "); run this command as root");
    }
    serviceSettings.ifPresent(
        settings ->
            commandLine().setDefaultValueProvider(new EnvDefaultProvider(settings.variables())));
    printSettings(); // An invalid value in the file ends the command before call().
  }

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description =
          "Maximum time to wait for each message of an answer. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ofSeconds(30);

  @Option(
      names = "--connect-timeout",
      paramLabel = "DURATION",
      defaultValue = "3s",
      description =
          "Maximum time to wait for a connection before trying the next server. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration connectTimeout = Duration.ofSeconds(3);

  @Option(
      names = "--duid",
      paramLabel = "DUID",
      description = "DUID of this requestor. Default: generated once and stored for the user.")
  private @Nullable Duid duid;

  @Option(
      names = "--tls",
      description =
          "Connects over TLS, using --ca, --cert and --key. The nodes must have"
              + " leasequery.tls-listen set.")
  private boolean isSecure;

  @Mixin private TlsArguments tls = new TlsArguments();

  @Mixin private LogArguments log = new LogArguments();

  public RoutesCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  protected LogFormat logFormat() {
    return log.format(!isDryRun && customer == null);
  }

  @Override
  public Integer call() throws Exception {
    if (customer != null) {
      return explain(customer).number();
    }
    if (!isDryRun) {
      tls.allowInvalidDates();
    }
    try (RouteService service = new RouteService(options(err()))) {
      if (isDryRun) {
        return dryRun(service).number();
      }
      return LongRunningCommand.run(
          () -> {
            service.run();
            return ExitCode.OK.number();
          },
          service::close,
          service::requestResync,
          STOP_TIMEOUT,
          err());
    }
  }

  private ExitCode explain(String text) throws CommandException, IOException, InterruptedException {
    CustomerKey key;
    try {
      key = ServerArguments.applyOption("--explain", CustomerKey::parse, text);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
    if (duid == null) {
      duid = RequestorDuid.generate(); // This command stores nothing.
    }
    return new RouteExplainer(options(err()), out()).explain(key)
        ? ExitCode.OK
        : ExitCode.UNHEALTHY;
  }

  private void printSettings() {
    if (serviceSettings.isEmpty()) {
      out()
          .println(
              "Settings: from the environment, because "
                  + ServiceSettings.FILE
                  + " does not exist");
      return;
    }
    ServiceSettings settings = serviceSettings.get();
    out().println("Settings: from " + ServiceSettings.FILE);
    settings.variables().entrySet().stream()
        .filter(variable -> variable.getKey().startsWith("BINDERY_"))
        .forEach(variable -> out().println("   " + variable));
    out().flush();
    for (String line : settings.ignoredLines()) {
      printMessage("Warning: the service ignores the line \"" + line + "\" (expected NAME=VALUE)");
    }
    if (commandLine().getDefaultValueProvider() instanceof EnvDefaultProvider defaults) {
      defaults
          .unknownVariableWarnings(commandLine(), Set.of())
          .forEach(warning -> printMessage("Warning: " + warning));
    }
  }

  private ExitCode dryRun(RouteService service)
      throws CommandException, IOException, InterruptedException {
    Optional<QueryResult> failure = service.print(out());
    if (failure.isEmpty()) {
      return ExitCode.OK;
    }
    QueryResult result = failure.get();
    throw switch (result.outcome()) {
      case REFUSED ->
          new CommandException(
              ExitCode.REFUSED, "the server refused the query: " + result.status());
      case UNREACHABLE -> new CommandException(ExitCode.UNREACHABLE, result.reason());
      case INCOMPLETE, COMPLETE, NOTHING_FOUND ->
          new CommandException(ExitCode.INCOMPLETE, "the answer is incomplete: " + result.reason());
    };
  }

  private RouteOptions options(PrintWriter err) throws CommandException {
    List<String> problems = new ArrayList<>();
    if (servers.size() > Requestor.SERVERS_MAX) {
      problems.add(
          "--server: %s servers given (expected at most %s)"
              .formatted(servers.size(), Requestor.SERVERS_MAX));
    }
    if (device != null && !ArgumentConverters.INTERFACE.matcher(device).matches()) {
      problems.add(
          "--interface: invalid name \""
              + device
              + "\" (expected 1..15 letters, digits or _.:@-, for example eth1)");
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
              addressRouting(),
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
    throw new InvalidOptionsException(commandLine(), problems);
  }

  private AddressRouting addressRouting() {
    if (routesAddresses == null) {
      return AddressRouting.SEPARATE;
    }
    return routesAddresses ? AddressRouting.AS_PREFIXES : AddressRouting.OFF;
  }

  private static InetSocketAddress httpAddress(String text) {
    return ServerArguments.applyOption(
        "--http", value -> ListenAddress.of(HostPort.parse(value)), text);
  }
}
