package bindery.cli.feed;

import bindery.base.ListenAddress;
import bindery.command.InvalidOptionsException;
import bindery.model.HostPort;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Holds the {@code --http} option of the long-running feeders. */
final class PagesArguments {
  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description =
          "Serves the running feeder's /metrics (for Prometheus), /status and /livez on this"
              + " address, without authentication. Default: disabled.")
  private @Nullable String http;

  /** Returns the address, if one is set, or throws a usage error. */
  Optional<InetSocketAddress> address(CommandLine command) {
    try {
      return Optional.ofNullable(http).map(text -> ListenAddress.of(HostPort.parse(text)));
    } catch (IllegalArgumentException e) {
      throw new InvalidOptionsException(command, List.of("--http: " + e.getMessage()));
    }
  }
}
