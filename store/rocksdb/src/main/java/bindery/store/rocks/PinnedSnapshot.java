package bindery.store.rocks;

import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.Snapshot;

/**
 * Shares one RocksDB snapshot between a view and its cursors through a reference count. The last
 * {@link #release} releases the snapshot and its database.
 */
public final class PinnedSnapshot {
  // Limits the deleted and overwritten rows that a cache-only iterator steps over.
  private static final long SKIPPED_ROWS_MAX = 1_000;

  private final RocksDbHandle database;
  private final boolean isCacheOnly;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final AtomicInteger references = new AtomicInteger(1);

  /**
   * Takes ownership of a database reference that the caller acquired.
   *
   * @param isCacheOnly makes reads that need the disk throw {@code SlowReadException}
   */
  public PinnedSnapshot(RocksDbHandle database, boolean isCacheOnly) {
    this.database = database;
    this.isCacheOnly = isCacheOnly;
    snapshot = database.db().getSnapshot();
    options = new ReadOptions().setSnapshot(snapshot);
    if (isCacheOnly) {
      // Closing an iterator would otherwise delete the files that only it still used.
      options
          .setReadTier(ReadTier.BLOCK_CACHE_TIER)
          .setMaxSkippableInternalKeys(SKIPPED_ROWS_MAX)
          .setBackgroundPurgeOnIteratorCleanup(true);
    }
  }

  public boolean isCacheOnly() {
    return isCacheOnly;
  }

  RocksDbHandle database() {
    return database;
  }

  /** Returns a number that is equal for two snapshots of a database with no write between them. */
  public long sequenceNumber() {
    return snapshot.getSequenceNumber();
  }

  /** Returns read options for the snapshot. They are closed with it. */
  ReadOptions options() {
    return options;
  }

  /** Returns a reader that is valid while the snapshot is held. */
  public RowReader reader() {
    return new RowReader(database, options);
  }

  /** Takes another reference. The caller must already hold one. */
  public void retain() {
    references.incrementAndGet();
  }

  public void release() {
    if (references.decrementAndGet() == 0) {
      options.close();
      database.db().releaseSnapshot(snapshot);
      snapshot.close();
      database.release();
    }
  }
}
