package bindery.deploy.testbed.kea;

import bindery.deploy.testbed.Testbed;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;

/** Lists the places where Kea servers can store their leases. */
public enum KeaLeaseBackend {
  /** Each server has its own lease file. */
  FILE,

  /** Each server has its own database. */
  DATABASE,

  /** Both servers share one database and send no lease updates, as Kea's manual advises. */
  SHARED,

  /** All servers share one MariaDB database, and send lease updates to their backups. */
  MARIADB;

  /** Returns a server's {@code lease-database} setting. It has no meaning for {@link #FILE}. */
  public Map<String, String> keaSettings(int host) {
    return this == MARIADB
        ? MariaDbLeaseDatabase.KEA_SETTINGS
        : PostgresLeaseDatabase.keaSettings(databaseName(host));
  }

  /** Returns Kea's name for the database system. It has no meaning for {@link #FILE}. */
  public String driver() {
    return this == MARIADB ? "mysql" : "pgsql";
  }

  /** Returns the name of a server's database. It has no meaning for {@link #FILE}. */
  public String databaseName(int host) {
    return this == SHARED ? "kea" : "kea" + host;
  }

  /** Returns true if the servers send lease updates to each other and to their backups. */
  public boolean sendsLeaseUpdates() {
    return this != SHARED;
  }

  /** Starts the database server, if there is one, with the schema of this version. */
  public void start(Testbed testbed, KeaVersion version) throws IOException {
    switch (this) {
      case FILE -> {}
      case MARIADB -> MariaDbLeaseDatabase.start(testbed, version.schemaScript(driver()));
      case DATABASE, SHARED ->
          PostgresLeaseDatabase.start(
              testbed,
              version.schemaScript(driver()),
              Stream.of(1, 2).map(this::databaseName).distinct().toList());
    }
  }
}
