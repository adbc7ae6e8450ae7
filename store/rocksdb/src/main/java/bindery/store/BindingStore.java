package bindery.store;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.model.DhcpTime;
import bindery.store.apply.LogEntryApplier;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.AppliedIndex;
import bindery.store.model.EntryLimits;
import bindery.store.model.RaftConfigurationRow;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.StoreCheckpoints;
import bindery.store.rocks.StoreChecksums;
import bindery.store.rocks.StoreDirectory;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.BindingChange;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import bindery.store.row.Schema;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores this node's replica of the cluster's bindings in RocksDB: applies Raft log entries and
 * serves snapshot reads.
 *
 * <p>One writer thread applies entries in order; any thread may read through {@link #view}. Each
 * entry is one atomic write that includes its term and index, or several writes if it is large. The
 * write-ahead log is off because the Raft log is the redo log: after a crash the store is at its
 * last flush, and {@link #applied} shows where replay starts.
 *
 * <p>{@link #install} replaces the current database; the old one stays open until its last view is
 * closed.
 *
 * <p>After a failed write all later writes fail: the node must exit and restart from what is on
 * disk.
 */
public final class BindingStore implements ChangeSource, AutoCloseable {
  /** The highest cluster level that this program supports, at which a new cluster starts. */
  public static final int LEVEL_SUPPORTED = Schema.LEVEL_SUPPORTED;

  /** The lowest cluster level that this program runs. {@code store.migrate} converts lower ones. */
  public static final int LEVEL_MIN = Schema.LEVEL_MIN;

  private static final Logger LOG = LoggerFactory.getLogger(BindingStore.class);
  private static final long CLOSE_SECONDS_MAX = 10;

  static {
    RocksDB.loadLibrary();
  }

  private final Path directory;
  private final StoreOptions options;
  private final StoreDirectory storeDirectory;
  private final Cache cache;

  // Guards everything the writer changes. Readers take no lock.
  private final Object writeLock = new Object();
  private volatile RocksDbHandle current;
  private volatile AppliedIndex applied;
  private volatile AppliedIndex flushed;
  private volatile Optional<RaftConfigurationRow> raftConfiguration;
  private volatile boolean closed;
  private final LogEntryApplier applier;

  @GuardedBy("writeLock") private RowBatch batch;

  @GuardedBy("writeLock") private AppliedIndex written;

  @GuardedBy("writeLock") private @Nullable Throwable failure;

  @GuardedBy("writeLock") private final List<ChangeListener> listeners = new ArrayList<>();

  private BindingStore(
      Path directory,
      StoreOptions options,
      LogEntryApplier applier,
      StoreDirectory storeDirectory,
      Cache cache,
      RocksDbHandle initial) {
    this.applier = applier;
    this.directory = directory;
    this.options = options;
    this.storeDirectory = storeDirectory;
    this.cache = cache;
    current = initial;
    batch = initial.newBatch();
    written = MetaRowCodec.readApplied(initial.reader());
    applied = written;
    flushed = written;
    raftConfiguration = readRaftConfiguration(initial);
  }

  private static Optional<RaftConfigurationRow> readRaftConfiguration(RocksDbHandle database) {
    return Optional.ofNullable(database.reader().get(MetaKey.RAFT_CONFIGURATION))
        .map(MetaRowCodec::parseRaftConfiguration);
  }

  /**
   * Opens the store, creating it if necessary.
   *
   * @throws StoreException if another process has it open, a file is corrupt, or its row format or
   *     level is too new for this program
   */
  public static BindingStore open(Path directory, StoreOptions options) {
    return open(directory, options, new LogEntryApplier(JobLimits.STANDARD, EntryLimits.STANDARD));
  }

  public static BindingStore open(Path directory, StoreOptions options, LogEntryApplier applier) {
    return open(directory, options, applier, false);
  }

  private static BindingStore open(
      Path directory, StoreOptions options, LogEntryApplier applier, boolean isDamaged) {
    StoreDirectory storeDirectory = StoreDirectory.open(directory);
    Cache cache = RocksDbOptions.newCache(options.cacheBytes());
    RocksDbHandle database = null;
    try {
      Path databasePath = StoreDirectory.currentDatabase(directory).orElse(null);
      if (databasePath == null) {
        databasePath = StoreDirectory.firstDatabase(directory);
        StoreDirectory.setCurrent(directory, databasePath);
      }
      storeDirectory.deleteDatabasesExcept(databasePath);
      database = RocksDbHandle.open(databasePath, cache, options, isDamaged);
      return new BindingStore(directory, options, applier, storeDirectory, cache, database);
    } catch (RuntimeException e) {
      if (database != null) {
        database.release();
      }
      cache.close();
      storeDirectory.close();
      throw e;
    }
  }

  /** Opens a store with known damage. It is not compacted before the next {@link #scrub}. */
  public static BindingStore openDamaged(Path directory, StoreOptions options) {
    return open(
        directory, options, new LogEntryApplier(JobLimits.STANDARD, EntryLimits.STANDARD), true);
  }

  /**
   * Reads the applied index of a closed store or checkpoint; {@link AppliedIndex#NONE} if there is
   * none. Throws {@link StoreException} if it is corrupt or incomplete.
   */
  public static AppliedIndex readAppliedIndex(Path directory) {
    return StoreCheckpoints.readAppliedIndex(directory);
  }

  /** Reads {@link #raftConfiguration} of a closed store. Throws like {@link #readAppliedIndex}. */
  public static Optional<RaftConfigurationRow> readRaftConfiguration(Path directory) {
    return Optional.ofNullable(StoreCheckpoints.readMeta(directory, MetaKey.RAFT_CONFIGURATION))
        .map(MetaRowCodec::parseRaftConfiguration)
        .filter(row -> row.isCurrentAt(readAppliedIndex(directory)));
  }

  /** Throws {@link StoreException} if any checksum of a closed store or checkpoint is wrong. */
  public static void verifyChecksums(Path directory) {
    StoreChecksums.verifyClosed(directory);
  }

  /**
   * Verifies all checksums of this store, and pauses the compaction of damaged column families.
   * Thread-safe.
   *
   * @param isCancelled polled before each file, and may block to limit the rate
   * @throws StoreException if it is damaged
   */
  public void scrub(BooleanSupplier isCancelled) {
    RocksDbHandle database = acquire();
    try {
      StoreChecksums.verifyOpen(database, isCancelled);
    } finally {
      database.release();
    }
  }

  /** Rewrites the file that names the current database, if it is damaged. Thread-safe. */
  public void repairPointer(Consumer<Path> onRewritten) throws IOException {
    synchronized (writeLock) {
      checkWritable();
      storeDirectory.repairPointer(current.directory(), onRewritten);
    }
  }

  /**
   * Returns the latest damaged file that a read or a compaction has met since the last call.
   * Thread-safe.
   */
  public Optional<StoreDamagedException> pollDamage() {
    return current.pollDamage();
  }

  public int levelSupported() {
    return options.levelSupported();
  }

  /** Returns the last applied entry. Thread-safe. */
  public AppliedIndex applied() {
    return applied;
  }

  /** Returns an applied entry that is durable, as are all entries before it. Thread-safe. */
  public AppliedIndex flushed() {
    return flushed;
  }

  /**
   * Applies one log entry and records its term and index. Writer thread only.
   *
   * <p>An entry that raises the cluster level, including the bootstrap entry, is flushed before
   * this method returns. After a crash, the entries to replay then all have one level, so a later
   * version that lacks the rules of the lower level can apply them.
   *
   * @return the result for the proposer
   * @throws StoreException if RocksDB fails or the entry's level is unsupported, in which case the
   *     node must exit; never for invalid content
   * @throws IllegalArgumentException if {@code index} is not above the applied index
   */
  public Result apply(long term, long index, Command command) {
    synchronized (writeLock) {
      checkWritable();
      checkAboveApplied(index);
      AppliedIndex position = new AppliedIndex(term, index);
      RocksDbHandle database = current;
      try {
        options.checkLevel("log entry " + index, command.getLevel());
        boolean raisesLevel = raisesLevel(database, command);
        batch.clear();
        RowBatch entryBatch = batch;
        Result result =
            applier.apply(
                database.reader(),
                entryBatch,
                position,
                command,
                () -> database.writeAndClear(entryBatch));
        if (batch.touches(ColumnFamily.LINK)) {
          batch.put(MetaKey.LINKS_CHANGED, index);
        }
        write(database, position);
        if (raisesLevel) {
          flush();
        }
        notifyListeners(database, position, result);
        return result;
      } catch (RuntimeException | Error e) {
        failure = e;
        throw e instanceof StoreException storeError
            ? storeError
            : new StoreException("cannot apply log entry " + index + " of term " + term, e);
      }
    }
  }

  private static boolean raisesLevel(RocksDbHandle database, Command command) {
    return command.hasSetCluster()
        && command.getSetCluster().getLevel()
            > MetaRowCodec.readNumber(database.reader(), MetaKey.LEVEL);
  }

  @GuardedBy("writeLock") private void notifyListeners(RocksDbHandle database, AppliedIndex position, Result result) {
    if (!listeners.isEmpty()) {
      long time = result.getClusterTimeMillis();
      List<BindingChange> changes = database.changeCollector().drain(DhcpTime.ofUnixMillis(time));
      listeners.forEach(listener -> notifyListener(listener, position.index(), time, changes));
    }
  }

  // The entry is already written, so a listener's exception must not fail the store.
  private static void notifyListener(
      ChangeListener listener, long index, long timeMillis, List<BindingChange> changes) {
    try {
      listener.onApplied(index, timeMillis, changes);
    } catch (RuntimeException e) {
      LOG.error(
          "event=change_untold cannot notify a subscriber of the changes in log entry {};"
              + " it will read them from the store instead; report this as a bug",
          index,
          e);
      listener.onReplaced(index);
    }
  }

  // Changes are collected only while there is a listener.
  @Override
  public void addListener(ChangeListener listener) {
    synchronized (writeLock) {
      listeners.add(listener);
      current.changeCollector().setEnabled(true);
    }
  }

  @Override
  public void removeListener(ChangeListener listener) {
    synchronized (writeLock) {
      listeners.remove(listener);
      current.changeCollector().setEnabled(!listeners.isEmpty());
    }
  }

  @GuardedBy("writeLock") private void write(RocksDbHandle database, AppliedIndex position) {
    batch.put(ColumnFamily.META, MetaKey.APPLIED.toBytes(), MetaRowCodec.encodeApplied(position));
    database.write(batch);
    written = position;
    applied = position;
  }

  private void checkAboveApplied(long index) {
    if (index <= applied.index()) {
      throw new IllegalArgumentException(
          "cannot apply log entry %s (expected an index above the applied index %s)"
              .formatted(index, applied.index()));
    }
  }

  @GuardedBy("writeLock") private void checkWritable() {
    if (closed) {
      throw new IllegalStateException("the store in " + directory + " is closed");
    }
    if (failure != null) {
      throw new StoreException(
          "the store in "
              + directory
              + " accepts no writes after an earlier failure; restart the node",
          failure);
    }
  }

  /**
   * Advances the applied index past an entry that does not change the store. It is persisted with
   * the next write or flush. Writer thread only.
   *
   * @throws IllegalArgumentException if {@code index} is not above the applied index
   */
  public void advanceApplied(long term, long index) {
    synchronized (writeLock) {
      checkWritable();
      checkAboveApplied(index);
      applied = new AppliedIndex(term, index);
    }
  }

  /** Returns the last applied Raft configuration, if the store has it. Thread-safe. */
  public Optional<RaftConfigurationRow> raftConfiguration() {
    return raftConfiguration.filter(row -> row.isCurrentAt(applied));
  }

  /**
   * Applies a Raft configuration, in one write with the applied index. Writer thread only.
   *
   * @throws IllegalArgumentException if its index is not above the applied index
   */
  public void applyRaftConfiguration(RaftConfigurationRow row) {
    synchronized (writeLock) {
      checkAboveApplied(row.position().index());
      writeRaftConfiguration(Optional.of(row), row.position());
    }
  }

  /**
   * Stores a committed Raft configuration whose entry this store has passed without recording it.
   * Does nothing unless it is newer than the stored one. Thread-safe.
   */
  public void offerRaftConfiguration(RaftConfigurationRow row) {
    if (isMissing(row)) { // usually not, and an entry that is being applied has the lock
      synchronized (writeLock) {
        if (isMissing(row)) {
          writeRaftConfiguration(Optional.of(row), applied);
        }
      }
    }
  }

  private boolean isMissing(RaftConfigurationRow row) {
    return row.isCurrentAt(applied)
        && raftConfiguration()
            .filter(stored -> stored.position().index() >= row.position().index())
            .isEmpty();
  }

  /** Deletes the Raft configuration, if there is one. Thread-safe. */
  public void deleteRaftConfiguration() {
    synchronized (writeLock) {
      if (raftConfiguration.isPresent()) {
        writeRaftConfiguration(Optional.empty(), applied);
      }
    }
  }

  @GuardedBy("writeLock") private void writeRaftConfiguration(Optional<RaftConfigurationRow> row, AppliedIndex position) {
    checkWritable();
    batch.clear();
    if (row.isPresent()) {
      batch.put(
          ColumnFamily.META,
          MetaKey.RAFT_CONFIGURATION.toBytes(),
          MetaRowCodec.encodeRaftConfiguration(row.get()));
    } else {
      batch.delete(MetaKey.RAFT_CONFIGURATION);
    }
    writeOrFail(position);
    raftConfiguration = row;
  }

  @GuardedBy("writeLock") private void writeOrFail(AppliedIndex position) {
    try {
      write(current, position);
    } catch (RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /**
   * Flushes the applied index and all memtables to disk, atomically across column families.
   * Thread-safe; entries may be applied concurrently.
   *
   * @return the entry that is now durable
   * @throws StoreException if RocksDB fails; the node must then exit
   */
  public AppliedIndex flush() {
    RocksDbHandle database;
    AppliedIndex position;
    synchronized (writeLock) {
      checkWritable();
      database = current;
      position = applied;
      if (!position.equals(written)) {
        batch.clear();
        writeOrFail(position);
      }
      if (!database.acquire()) {
        throw new IllegalStateException("the store in " + directory + " is closed");
      }
    }
    try {
      database.flush();
      synchronized (writeLock) {
        flushed = position.index() > flushed.index() ? position : flushed;
      }
      return position;
    } catch (RuntimeException | Error e) {
      synchronized (writeLock) {
        failure = e;
      }
      throw e;
    } finally {
      database.release();
    }
  }

  /**
   * Opens a snapshot, which the caller must close. Thread-safe.
   *
   * @throws IllegalStateException if the store is closed
   */
  public StoreView view() {
    return new StoreView(acquire());
  }

  /**
   * Opens a view for a thread that must not wait for the disk. It reads only the memtables and the
   * block cache, and each cursor returns only a few rows. Beyond that, this method and the view
   * throw {@code SlowReadException}.
   */
  public StoreView cacheOnlyView() {
    return new StoreView(new PinnedSnapshot(acquire(), /* isCacheOnly= */ true));
  }

  private RocksDbHandle acquire() {
    while (!closed) {
      RocksDbHandle database = current;
      if (database.acquire()) {
        return database;
      }
      Thread.onSpinWait(); // concurrently replaced by install, or closed
    }
    throw new IllegalStateException("the store in " + directory + " is closed");
  }

  /**
   * Creates a checkpoint with hard links, at or after the entry that is applied when the call
   * starts. Thread-safe. It has the same directory layout as the store; {@link #open}, {@link
   * #readAppliedIndex} and {@link #install} accept it as long as that layout is kept.
   *
   * @param target must not exist, and must be on the same file system
   * @return the checkpoint's applied index
   * @throws StoreException on failure; no files are left behind
   */
  public AppliedIndex checkpoint(Path target) {
    flush();
    RocksDbHandle database = acquire();
    try {
      return StoreCheckpoints.create(database, target);
    } finally {
      database.release();
    }
  }

  /**
   * Replaces the store's content with a checkpoint. Writer thread only, between entries. Open views
   * keep reading the old database, whose files are deleted when the last view closes.
   *
   * @param checkpoint a complete store on the same file system; it is moved
   * @throws StoreException if the checkpoint is older than the applied index or cannot be opened;
   *     the old database then stays in use
   */
  public void install(Path checkpoint) {
    synchronized (writeLock) {
      checkWritable();
      AppliedIndex checkpointIndex = readAppliedIndex(checkpoint);
      if (checkpointIndex.index() < applied.index()) {
        throw new StoreException(
            String.format(
                "cannot install the checkpoint in %s: it ends at log entry %s, but this node has"
                    + " already applied entry %s",
                checkpoint, checkpointIndex.index(), applied.index()));
      }
      Path from = StoreDirectory.requireDatabase(checkpoint);
      Path databasePath = storeDirectory.nextDatabase();
      StoreDirectory.move(from, databasePath);
      RocksDbHandle next = openAndActivate(databasePath, from);
      RocksDbHandle old = current;
      batch = next.newBatch();
      current = next;
      written = checkpointIndex;
      applied = checkpointIndex;
      flushed = checkpointIndex;
      raftConfiguration = readRaftConfiguration(next);
      next.changeCollector().setEnabled(!listeners.isEmpty());
      listeners.forEach(listener -> listener.onReplaced(checkpointIndex.index()));
      old.onClosed(() -> deleteQuietly(old.directory()));
      old.release();
      deleteQuietly(checkpoint);
    }
  }

  // Opens the moved database and durably makes it current. Moves it back on failure.
  private RocksDbHandle openAndActivate(Path databasePath, Path from) {
    RocksDbHandle next = null;
    try {
      next = RocksDbHandle.open(databasePath, cache, options, false);
      StoreDirectory.setCurrent(directory, databasePath);
      return next;
    } catch (RuntimeException e) {
      if (next != null) {
        next.release();
      }
      StoreDirectory.move(databasePath, from);
      throw e;
    }
  }

  // Runs on the thread of the last reader, which must not fail because of this cleanup.
  private static void deleteQuietly(Path databasePath) {
    try {
      StoreDirectory.delete(databasePath);
    } catch (StoreException e) {
      LOG.warn(
          "event=store-left cannot delete the unused store directory {}; delete it manually to free"
              + " disk space",
          databasePath,
          e);
    }
  }

  /** Returns the size on disk, including replaced databases that still have views. Thread-safe. */
  public long sizeBytes() {
    return StoreDirectory.sizeBytes(directory);
  }

  /**
   * Flushes and closes the store. Waits at most 10 s for open views; views that remain keep the
   * files open until they are closed.
   */
  @Override
  public void close() {
    synchronized (writeLock) {
      if (closed) {
        return;
      }
      try (storeDirectory; // the lock is released last
          cache) {
        flushAndRelease();
        if (!current.awaitClosed(CLOSE_SECONDS_MAX)) {
          LOG.warn(
              "event=store-views-open read snapshots of the store in {} are still open {} s"
                  + " after it was closed; its files stay open until they are released or the"
                  + " process exits; no action is needed",
              directory,
              CLOSE_SECONDS_MAX);
        }
      }
    }
  }

  @GuardedBy("writeLock") private void flushAndRelease() {
    try {
      if (failure == null) {
        flush();
      }
    } finally {
      closed = true;
      current.release();
    }
  }
}
