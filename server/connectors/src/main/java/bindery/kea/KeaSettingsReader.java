package bindery.kea;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Reads Kea's settings from its control socket, which shows what the server really uses, or else
 * from its configuration file. Reads them again only after a change. Not thread-safe.
 */
public final class KeaSettingsReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long REFETCH_SECONDS = 30;
  private static final String FROM_SOCKET = "socket";

  private final Optional<KeaControlSocket> socket;
  private final Optional<KeaConfigProvider> fallback;
  private final InstalledKea installed;

  private Optional<KeaSettings> settings = Optional.empty();
  private String token = "";
  private String error = "";
  private String socketError = "";
  private String serverVersion = "";
  private long fetchedNanos;

  /**
   * Creates a reader.
   *
   * @param fallback supplies the configuration while no control socket responds
   */
  public KeaSettingsReader(
      Optional<Path> controlSocket,
      Optional<KeaConfigProvider> fallback,
      Map<String, String> environment) {
    socket = controlSocket.map(path -> new KeaControlSocket(path, TIMEOUT));
    this.fallback = fallback;
    installed = new InstalledKea(environment);
  }

  /** Returns the latest readable settings; empty if there have been none. */
  Optional<KeaSettings> read() throws InterruptedException {
    if (socket.isPresent()) {
      try {
        readSocket(socket.get());
        error = "";
        socketError = "";
        return settings;
      } catch (IOException e) {
        socketError = String.valueOf(e.getMessage());
      }
    }
    if (fallback.isPresent()) {
      readFallback(fallback.get());
    } else if (settings.isEmpty()) {
      error = socketError;
    }
    return settings;
  }

  /** Returns why the last read found no current settings. */
  Optional<String> error() {
    return Optional.of(error).filter(text -> !text.isEmpty());
  }

  /** Returns why the last read could not use the control socket. */
  public Optional<String> socketError() {
    return Optional.of(socketError).filter(text -> !text.isEmpty());
  }

  // config-get is expensive for a server with many reservations.
  private void readSocket(KeaControlSocket kea) throws IOException {
    long sinceReload = kea.execute("status-get").at("/arguments/reload").asLong();
    long now = System.nanoTime();
    long sinceFetch = TimeUnit.NANOSECONDS.toSeconds(now - fetchedNanos);
    boolean changesWithoutReload =
        settings
            .filter(last -> last.hasConfigDatabase() || last.hook("subnet_cmds").isPresent())
            .isPresent();
    if (!token.equals(FROM_SOCKET)
        || sinceReload <= sinceFetch + 1
        || (changesWithoutReload && sinceFetch >= REFETCH_SECONDS)) {
      serverVersion = kea.execute("version-get").path("text").asText();
      settings =
          Optional.of(
              new KeaSettings(kea.fetchConfig().at("/arguments/Dhcp6"), serverVersion, true));
      token = FROM_SOCKET;
      fetchedNanos = now;
    }
  }

  private void readFallback(KeaConfigProvider provider) throws InterruptedException {
    String version = serverVersion.isEmpty() ? installed.version() : serverVersion;
    try {
      String next = version + " " + provider.changeToken();
      if (!next.equals(token)) {
        token = next;
        JsonNode root = KeaConfigReader.parse(provider.read(), provider.name());
        settings =
            Optional.of(
                new KeaSettings(
                    KeaConfigReader.findDhcp6(root, provider.name()), version, !root.has("Dhcp6")));
        error = "";
      }
    } catch (KeaRefusedException e) {
      error = String.valueOf(e.getMessage());
    } catch (IOException | KeaFormatException e) {
      token = ""; // a change of permissions does not change the token
      error =
          e.getMessage()
              + (e instanceof NoSuchFileException ? ": no such file" : "")
              + (e instanceof AccessDeniedException ? ": permission denied" : "");
    }
  }

  /** Returns how many leases Kea has granted since its start; empty if it cannot be asked. */
  OptionalLong countGrants() {
    if (socket.isEmpty() || !socketError.isEmpty()) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(
          socket.get().fetchStatistic("cumulative-assigned-nas")
              + socket.get().fetchStatistic("cumulative-assigned-pds"));
    } catch (IOException e) {
      socketError = String.valueOf(e.getMessage());
      return OptionalLong.empty();
    }
  }
}
