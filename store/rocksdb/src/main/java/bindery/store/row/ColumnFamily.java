package bindery.store.row;

import java.nio.charset.StandardCharsets;

/** Lists the column families of the {@link Schema}. Their names are part of the disk format. */
public enum ColumnFamily {
  /** The primary data: one row per binding. */
  BINDING("binding", true),
  /** Index by relay-ID, with a copy of each binding's client data. */
  RELAY("relay", false),
  /** Index by remote-ID; keys only. */
  REMOTE("remote", false),
  /** Index by client; keys only. */
  CLIENT("client", false),
  /** The binding, or the tombstone, of each address and prefix. */
  LEASE("lease", true),
  /** Index by the time at which the purge must check a binding or tombstone; keys only. */
  EXPIRY("expiry", false),
  LINK("link", false),
  SOURCE("source", true),
  META("meta", true),
  /** Ended lease periods and former links by time, their index by lease, and the search index. */
  HISTORY("history", false);

  private final String label;
  private final boolean pointRead;

  ColumnFamily(String label, boolean pointRead) {
    this.label = label;
    this.pointRead = pointRead;
  }

  /** Returns the name in messages and metrics. */
  public String label() {
    return label;
  }

  /**
   * Returns the name on disk. History uses RocksDB's default family, which every store already has:
   * an older program cannot open a store with a new family, and that would prevent a rollback.
   */
  public byte[] diskName() {
    return (this == HISTORY ? "default" : label).getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns true if rows are read by exact key, so that a Bloom filter helps. */
  public boolean isPointRead() {
    return pointRead;
  }
}
