package bindery.kea.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Locates the files of the Kea on this host, by its {@code Dhcp6} settings and Kea's environment
 * variables.
 */
public record KeaPaths(JsonNode global, Map<String, String> environment) {
  private static final String RUN_DIRECTORY = "/run/kea";

  public String dataDirectory() {
    return global
        .path("data-directory")
        .asText(environment.getOrDefault("KEA_DHCP_DATA_DIR", "/var/lib/kea"));
  }

  /**
   * Returns the UNIX domain socket in {@code control-socket}, or in Kea 3's {@code
   * control-sockets}.
   */
  Optional<Path> controlSocket() {
    List<JsonNode> sockets = new ArrayList<>(List.of(global.path("control-socket")));
    global.path("control-sockets").forEach(sockets::add);
    try {
      Path directory = socketDirectory();
      return sockets.stream()
          .filter(
              socket ->
                  socket.path("socket-type").asText().equals("unix") && socket.has("socket-name"))
          .findFirst()
          .map(socket -> directory.resolve(socket.path("socket-name").asText()));
    } catch (InvalidPathException e) {
      return Optional.empty(); // Kea cannot open that socket either
    }
  }

  /**
   * Returns the socket that the operator has named. Like Kea's {@code socket-name}, a bare name is
   * in Kea's directory for sockets, unless the working directory has such a file.
   */
  Path resolveSocket(Path given) {
    return given.getParent() == null && !Files.exists(given)
        ? socketDirectory().resolve(given)
        : given;
  }

  private Path socketDirectory() {
    return Path.of(environment.getOrDefault("KEA_CONTROL_SOCKET_DIR", RUN_DIRECTORY));
  }

  /**
   * Returns when Kea last loaded its configuration, as far as its files show, in milliseconds since
   * 1970; 0 if none is visible. Kea creates its PID file and its socket at each start, and also
   * rewrites its server ID at each reload.
   */
  long loadedMillis(Path configFile) {
    String stem = configFile.toFile().getName().replaceFirst("\\.[^.]*$", "");
    File pid =
        new File(
            environment.getOrDefault("KEA_PIDFILE_DIR", RUN_DIRECTORY), stem + ".kea-dhcp6.pid");
    return Stream.concat(
            Stream.of(pid, new File(dataDirectory(), "kea-dhcp6-serverid")),
            controlSocket().map(Path::toFile).stream())
        .mapToLong(File::lastModified)
        .max()
        .orElse(0);
  }
}
