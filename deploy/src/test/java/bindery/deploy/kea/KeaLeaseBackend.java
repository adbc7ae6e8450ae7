package bindery.deploy.kea;

/** Lists the places where the servers of a Kea HA pair can store their leases. */
enum KeaLeaseBackend {
  /** Each server has its own lease file. */
  FILE,

  /** Each server has its own database. */
  DATABASE,

  /** Both servers share one database and send no lease updates, as Kea's manual advises. */
  SHARED;

  /** Returns the content of a server's {@code lease-database} setting. */
  String keaSettings(int host) {
    return this == FILE
        ? KeaTestConfig.MEMFILE
        : PostgresLeaseDatabase.keaSettings(databaseName(host));
  }

  /** Returns the name of a server's database. It has no meaning for {@link #FILE}. */
  String databaseName(int host) {
    return this == SHARED ? "kea" : "kea" + host;
  }

  /** Returns true if the servers send lease updates to each other and to their backups. */
  boolean sendsLeaseUpdates() {
    return this != SHARED;
  }
}
