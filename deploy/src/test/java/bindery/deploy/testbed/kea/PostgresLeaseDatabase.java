package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs Debian's PostgreSQL on a tmpfs, with Kea's lease schema, for the servers on {@link
 * KeaHostNamespaces}.
 */
final class PostgresLeaseDatabase {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final String USER = "postgres";
  private static final Path RUN_DIRECTORY = Path.of("/run/postgresql");
  private static final Path DATA = RUN_DIRECTORY.resolve("data");
  private static final Path INSTALL_ROOT = Path.of("/usr/lib/postgresql");

  private PostgresLeaseDatabase() {}

  /**
   * Starts the server and creates the named databases.
   *
   * @param schemaScript Kea's schema script for {@code psql}
   */
  static void start(Testbed testbed, Path schemaScript, List<String> names) throws IOException {
    Path bin = findBinDirectory();
    Files.createDirectories(RUN_DIRECTORY);
    SystemCommands.run("mount -t tmpfs -o mode=755 tmpfs " + RUN_DIRECTORY);
    SystemCommands.run("chown " + USER + " " + RUN_DIRECTORY);
    // No authentication and no fsync: the network is private, and durability is not under test.
    SystemCommands.run(asPostgresUser(bin.resolve("initdb") + " -A trust -N -D " + DATA));
    Files.writeString(
        DATA.resolve("pg_hba.conf"),
        "host all all 10.78.0.0/16 trust\n",
        StandardOpenOption.APPEND);
    String command =
        bin.resolve("postgres")
            + " -F -D "
            + DATA
            + " -h "
            + KeaHostNamespaces.NODES_ADDRESS
            + " -k "
            + RUN_DIRECTORY;
    RestartableProcess server = testbed.startProcess("postgres", asPostgresUser(command));
    await()
        .atMost(START_TIMEOUT)
        .failFast(server::requireAlive)
        .until(() -> server.log().contains("ready to accept connections"));
    for (String name : names) {
      String connectionOptions = " -h " + RUN_DIRECTORY + " -U " + USER + " ";
      SystemCommands.run(bin.resolve("createdb") + connectionOptions + name);
      SystemCommands.run(
          bin.resolve("psql")
              + connectionOptions
              + "-q -v ON_ERROR_STOP=1 -f "
              + schemaScript
              + " "
              + name);
    }
  }

  private static Path findBinDirectory() throws IOException {
    if (Files.isDirectory(INSTALL_ROOT)) {
      try (Stream<Path> versions = Files.list(INSTALL_ROOT)) {
        for (Path version : versions.toList()) {
          if (Files.isExecutable(version.resolve("bin/postgres"))) {
            return version.resolve("bin");
          }
        }
      }
    }
    throw new IOException("no PostgreSQL in " + INSTALL_ROOT + " (apt-get install postgresql)");
  }

  // PostgreSQL refuses to run as root.
  private static List<String> asPostgresUser(String commandLine) {
    List<String> command =
        new ArrayList<>(List.of("setpriv", "--reuid", USER, "--regid", USER, "--clear-groups"));
    command.addAll(List.of(commandLine.split(" ")));
    return command;
  }

  /** Returns the content of Kea's {@code lease-database} setting for the named database. */
  static Map<String, String> keaSettings(String name) {
    return Map.of(
        "type",
        "postgresql",
        "host",
        KeaHostNamespaces.NODES_ADDRESS,
        "name",
        name,
        "user",
        USER,
        "password",
        "none");
  }
}
