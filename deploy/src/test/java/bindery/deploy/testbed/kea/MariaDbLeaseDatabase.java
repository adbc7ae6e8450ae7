package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs Debian's MariaDB on a tmpfs, with Kea's lease schema, for the servers on {@link
 * KeaHostNamespaces}.
 */
final class MariaDbLeaseDatabase {
  /** The content of Kea's {@code lease-database} setting. */
  static final Map<String, String> KEA_SETTINGS =
      Map.of(
          "type",
          "mysql",
          "host",
          KeaHostNamespaces.NODES_ADDRESS,
          "name",
          "kea",
          "user",
          "kea",
          "password",
          "test");

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Path HOME = Path.of("/run/mysqld");

  private MariaDbLeaseDatabase() {}

  /** Starts the server and creates the database. */
  static void start(Testbed testbed, Path schemaScript) throws IOException {
    Files.createDirectories(HOME);
    SystemCommands.run("mount -t tmpfs tmpfs " + HOME);
    String options =
        " --no-defaults --user=root --skip-name-resolve --datadir=" + HOME.resolve("data");
    String socket = " --socket=" + HOME.resolve("socket");
    SystemCommands.run("mariadb-install-db" + options);
    String command =
        "mariadbd" + options + socket + " --bind-address=" + KeaHostNamespaces.NODES_ADDRESS;
    RestartableProcess server = testbed.startProcess("mariadb", List.of(command.split(" ")));
    await()
        .atMost(START_TIMEOUT)
        .failFast(server::requireAlive)
        .until(() -> server.log().contains("ready for connections"));
    String client = "mariadb --no-defaults" + socket;
    String setup = "CREATE DATABASE kea; GRANT ALL ON kea.* TO kea IDENTIFIED BY 'test'";
    SystemCommands.run(
        List.of(
            "sh",
            "-c",
            "%1$s -e \"%2$s\" && %1$s kea <%3$s".formatted(client, setup, schemaScript)));
  }
}
