package bindery.cli.node;

import bindery.apiclient.ApiSecurity;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.LocalNode;
import bindery.command.EnvDefaultProvider;
import bindery.command.InvalidOptionsException;
import bindery.model.HostPort;
import bindery.node.config.ConfigException;
import bindery.node.config.NodeEndpoint;
import bindery.node.config.TlsConfig;
import bindery.tls.ReloadingTls;
import bindery.tls.TlsFiles;
import bindery.tls.ValidityPolicy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Lets the commands that call the API take their server and certificate from the configuration file
 * of this host's node. It applies to root's commands that get neither a server nor a certificate.
 *
 * <p>A node's certificate may change everything, and the same host can run a scratch node. So:
 *
 * <ul>
 *   <li>The command does not fail over to other members. If a scratch node has taken the place of
 *       the stopped service, the TLS handshake fails.
 *   <li>If the service has another address, a program at the default address keeps the commands.
 *   <li>A command that can change data first says which node it uses.
 * </ul>
 */
public final class LocalNodeDefaults {
  private static final int PROBE_TIMEOUT_MILLIS = 1_000;

  private LocalNodeDefaults() {}

  /**
   * Installs the default in a command tree. The file is read only when a command connects, and only
   * if neither an option nor a variable gives a server or a TLS file.
   */
  public static void install(CommandLine root, Path file) {
    CommandLine.IExecutionStrategy delegate = root.getExecutionStrategy();
    root.setExecutionStrategy(
        parsed -> {
          List<CommandLine> path = parsed.asCommandLineList();
          CommandLine command = path.get(path.size() - 1);
          findArguments(command.getCommandSpec())
              .filter(
                  api ->
                      Stream.of("--server", "--ca", "--cert", "--key")
                          .noneMatch(option -> isGiven(command, option)))
              .forEach(api -> api.defaultTo(server -> find(file, server, command)));
          return delegate.execute(parsed);
        });
  }

  private static Stream<ApiArguments> findArguments(CommandSpec spec) {
    return spec.userObject() instanceof ApiArguments api
        ? Stream.of(api)
        : spec.mixins().values().stream().flatMap(LocalNodeDefaults::findArguments);
  }

  private static boolean isGiven(CommandLine command, String option) {
    ParseResult parsed = command.getParseResult();
    return parsed.hasMatchedOption(option)
        || (command.getDefaultValueProvider() instanceof EnvDefaultProvider variables
            && variables.defaultValue(command.getCommandSpec().findOption(option)) != null);
  }

  /**
   * Reads the file. An unusable one is only a warning, because a node keeps running with it.
   *
   * @param defaultServer the server that the command uses if the result is empty
   * @throws InvalidOptionsException if the TLS files that the configuration names are unusable
   */
  static Optional<LocalNode> find(Path file, HostPort defaultServer, CommandLine command) {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    NodeEndpoint endpoint;
    try {
      endpoint = NodeEndpoint.read(file);
    } catch (ConfigException e) {
      command
          .getErr()
          .printf(
              "Warning: using %s without TLS, because the node's configuration is invalid: %s%n",
              defaultServer, String.join("; ", e.problems()))
          .flush();
      return Optional.empty();
    }
    boolean isAtDefault = endpoint.api().equals(defaultServer);
    if (!isAtDefault && isListening(defaultServer)) {
      return Optional.empty();
    }
    Optional<ReloadingTls> tls = endpoint.tls().map(files -> open(files, file, command));
    // Checks a node's name, because its certificate need not list the address.
    Function<String, Optional<ApiSecurity>> security =
        node ->
            tls.map(
                own ->
                    ApiSecurity.verifyingNames(
                        own, TlsConfig.requireNodeName(endpoint.cluster(), node)));
    return Optional.of(
        new LocalNode(
            file,
            endpoint.cluster(),
            endpoint.node(),
            endpoint.api(),
            security,
            isAtDefault && tls.isEmpty()));
  }

  private static boolean isListening(HostPort server) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(server.host(), server.port()), PROBE_TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ReloadingTls open(TlsFiles configured, Path file, CommandLine command) {
    // A running node survives an unusable file in tls.crl, so its commands must too.
    TlsFiles files = configured.withCrl(Optional.empty());
    List<String> problems = files.problems(name -> file + ": tls." + name, ValidityPolicy.REJECT);
    if (!problems.isEmpty()) {
      throw new InvalidOptionsException(command, problems);
    }
    try {
      return ReloadingTls.open(files);
    } catch (IOException e) { // a file changed after the check
      throw new InvalidOptionsException(command, List.of(String.valueOf(e.getMessage())));
    }
  }
}
