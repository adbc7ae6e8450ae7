package bindery.cli.api;

import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.argument.ServerAddressConverters;
import bindery.argument.TlsArguments;
import bindery.base.NodeApi;
import bindery.model.HostPort;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Holds the server, timeout and TLS options shared by all commands that call the gRPC API. */
public final class ApiArguments {
  private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  @Option(
      names = "--server",
      paramLabel = "HOST:PORT",
      split = ",",
      converter = ServerAddressConverters.ApiAddress.class,
      defaultValue = "127.0.0.1:" + NodeApi.PORT,
      description =
          "API address of a node (default port "
              + NodeApi.PORT
              + "). Repeatable: status, health and hash call every node; other commands use the"
              + " first that is reachable. Default: ${DEFAULT-VALUE}. On a node, root needs neither this option nor a certificate.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "60s",
      description =
          "Gives up after this time without progress. Default: ${DEFAULT-VALUE}, and 5s for a connection.")
  private Duration timeout = TIMEOUT_DEFAULT;

  @Mixin private TlsArguments tls = new TlsArguments();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  private @Nullable Function<HostPort, Optional<LocalNode>> localNodeFinder; // null once used
  private Optional<LocalNode> localNode = Optional.empty();
  private boolean hasNamedLocalNode;

  /** Sets the function that may replace the default server, when the command first needs one. */
  public synchronized void defaultTo(Function<HostPort, Optional<LocalNode>> finder) {
    localNodeFinder = finder;
  }

  /** Returns the node of this host, if the command uses it in place of the options. */
  public synchronized Optional<LocalNode> localNode() {
    if (localNodeFinder != null) {
      localNode = localNodeFinder.apply(servers.get(0));
      localNodeFinder = null;
    }
    return localNode;
  }

  public List<HostPort> addresses() {
    return localNode().map(node -> List.of(node.address())).orElse(servers);
  }

  /**
   * Returns a failover list of all given servers, and says so if it is the local node. The caller
   * closes it.
   */
  public synchronized ServerList servers() {
    if (!hasNamedLocalNode) {
      PrintWriter err = spec.commandLine().getErr();
      localNode().flatMap(LocalNode::describe).ifPresent(err::println);
      err.flush();
      hasNamedLocalNode = true;
    }
    return serversForReading();
  }

  /** Like {@link #servers}, but prints nothing. Only for calls that change no data. */
  public ServerList serversForReading() {
    return localNode()
        .map(node -> limitConnection(node.connect(timeout)))
        .orElseGet(() -> serverList(servers, security()));
  }

  /** Like {@link #servers}, but an expired or not yet valid certificate is only a warning. */
  public ServerList serversForService() {
    tls.allowInvalidDates();
    return servers();
  }

  /** Returns a separate list for each server, in the order given. The caller closes them. */
  public List<ServerList> individualServers() {
    if (localNode().isPresent()) {
      return List.of(serversForReading());
    }
    ApiSecurity security = security();
    return servers.stream().map(address -> serverList(List.of(address), security)).toList();
  }

  private @Nullable ApiSecurity security() {
    return tls.load().map(ApiSecurity::verifyingHostNames).orElse(null);
  }

  private ServerList serverList(List<HostPort> addresses, @Nullable ApiSecurity security) {
    ServerList list =
        new ServerList(addresses, security, new WrongPortDiagnoser(security != null), timeout);
    return addresses.size() == 1 ? limitConnection(list) : list;
  }

  /**
   * Lets the connection to a single server take as long as the user's {@code --timeout}. The
   * default does not apply, because a host that is down would delay each status by a minute.
   */
  public ServerList limitConnection(ServerList server) {
    if (!timeout.equals(TIMEOUT_DEFAULT)
        || spec.commandLine().getParseResult().hasMatchedOption("--timeout")) {
      server.setConnectTimeout(timeout);
    }
    return server;
  }

  public Duration timeout() {
    return timeout;
  }
}
