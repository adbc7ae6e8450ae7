package bindery.store;

import java.nio.charset.StandardCharsets;

/**
 * The column families of a store. Their names are part of the format on disk; {@link Schema} says
 * what each holds.
 */
enum Family {
  /** The truth: a row for each binding. */
  BINDING("binding", true),
  /** By relay-ID: the stream part of each binding again. */
  RELAY("relay", false),
  /** By remote-ID: keys alone. */
  REMOTE("remote", false),
  /** By client: keys alone. */
  CLIENT("client", false),
  /** The owner, or the tombstone, of each address and prefix. */
  LEASE("lease", true),
  /** By the instant at which the purge must look: keys alone. */
  EXPIRY("expiry", false),
  /** The topology. */
  LINK("link", false),
  /** Sources and their feeders. */
  SOURCE("source", true),
  /** What there is one of. */
  META("meta", true),
  /** Ended lease periods and former links by time, and an index by lease. */
  HISTORY("history", false);

  private final String label;
  private final boolean pointRead;

  Family(String label, boolean pointRead) {
    this.label = label;
    this.pointRead = pointRead;
  }

  /** Returns the name in messages and metrics. */
  String label() {
    return label;
  }

  /**
   * Returns the name on disk. History uses RocksDB's default family, which every store already has:
   * an older program cannot open a store with a new family, and that would prevent a rollback.
   */
  byte[] labelOctets() {
    return (this == HISTORY ? "default" : label).getBytes(StandardCharsets.US_ASCII);
  }

  /** Whether rows are got by their exact key, so that a Bloom filter pays. */
  boolean isPointRead() {
    return pointRead;
  }
}
