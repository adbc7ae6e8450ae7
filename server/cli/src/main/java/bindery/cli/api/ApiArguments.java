package bindery.cli.api;

import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.argument.ServerAddressConverters;
import bindery.argument.TlsArguments;
import bindery.model.HostPort;
import bindery.model.NodeApi;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Holds the server, timeout and TLS options shared by all commands that call the gRPC API. */
public final class ApiArguments {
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
              + " first that is reachable. Default: ${DEFAULT-VALUE}.")
  private List<HostPort> servers = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "60s",
      description = "Gives up after this time without progress. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ofSeconds(60);

  @Mixin private TlsArguments tls = new TlsArguments();

  public List<HostPort> addresses() {
    return servers;
  }

  /** Returns a failover list of all given servers. The caller closes it. */
  public ServerList servers() {
    return serverList(servers, security());
  }

  /** Like {@link #servers}, but an expired or not yet valid certificate is only a warning. */
  public ServerList serversForService() {
    tls.allowInvalidDates();
    return servers();
  }

  /** Returns a separate list for each server, in the order given. The caller closes them. */
  public List<ServerList> individualServers() {
    ApiSecurity security = security();
    return servers.stream().map(address -> serverList(List.of(address), security)).toList();
  }

  private ServerList serverList(List<HostPort> addresses, @Nullable ApiSecurity security) {
    return new ServerList(addresses, security, new WrongPortDiagnoser(security != null), timeout);
  }

  private @Nullable ApiSecurity security() {
    return tls.load().map(ApiSecurity::verifyingHostNames).orElse(null);
  }

  public Duration timeout() {
    return timeout;
  }
}
