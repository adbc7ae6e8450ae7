package bindery.deploy.testbed.kea;

/** Lists the places where the servers of a Kea HA pair can store their leases. */
public enum KeaLeaseBackend {
  /** Each server has its own lease file. */
  FILE,

  /** Each server has its own database. */
  DATABASE,

  /** Both servers share one database and send no lease updates, as Kea's manual advises. */
  SHARED,

  /** All servers share one MariaDB database, and send lease updates to their backups. */
  MARIADB;

  /** Returns the content of a server's {@code lease-database} setting. */
  public String keaSettings(int host) {
    return switch (this) {
      case FILE -> KeaTestConfig.MEMFILE;
      case DATABASE, SHARED -> PostgresLeaseDatabase.keaSettings(databaseName(host));
      case MARIADB -> MariaDbLeaseDatabase.KEA_SETTINGS;
    };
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
}
