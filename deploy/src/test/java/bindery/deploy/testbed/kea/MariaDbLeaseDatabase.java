package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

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
  static final String KEA_SETTINGS =
      """
      "type": "mysql", "host": "%s", "name": "kea", "user": "kea", "password": "test"
      """
          .formatted(KeaHostNamespaces.NODES_ADDRESS);

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Path HOME = Path.of("/run/mysqld");

  private MariaDbLeaseDatabase() {}

  /**
   * Starts the server and creates the database.
   *
   * @param log the file for the server's output
   * @return the server, which the caller closes
   */
  static RestartableProcess start(Path log, Path schemaScript) throws IOException {
    Files.createDirectories(HOME);
    SystemCommands.run("mount -t tmpfs tmpfs " + HOME);
    String options =
        " --no-defaults --user=root --skip-name-resolve --datadir=" + HOME.resolve("data");
    String socket = " --socket=" + HOME.resolve("socket");
    SystemCommands.run("mariadb-install-db" + options);
    String command =
        "mariadbd" + options + socket + " --bind-address=" + KeaHostNamespaces.NODES_ADDRESS;
    RestartableProcess server =
        new RestartableProcess("mariadb", List.of(command.split(" ")), Map.of(), log);
    server.start();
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
    return server;
  }
}
