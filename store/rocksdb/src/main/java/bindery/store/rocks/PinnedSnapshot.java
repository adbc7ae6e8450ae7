package bindery.store.rocks;

import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * Shares one RocksDB snapshot between a view and its cursors through a reference count. The last
 * {@link #release} releases the snapshot and its database.
 */
public final class PinnedSnapshot {
  private final RocksDbHandle database;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final AtomicInteger references = new AtomicInteger(1);

  /** Takes ownership of a database reference that the caller acquired. */
  public PinnedSnapshot(RocksDbHandle database) {
    this.database = database;
    snapshot = database.db().getSnapshot();
    options = new ReadOptions().setSnapshot(snapshot);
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
