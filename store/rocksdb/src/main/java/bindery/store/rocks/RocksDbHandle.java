package bindery.store.rocks;

import bindery.base.FileShortage;
import bindery.store.model.RocksDbStats;
import bindery.store.model.SlowReadException;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TickerType;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Wraps one open RocksDB database with a reference count. The opener holds the first reference, and
 * every {@link #acquire} needs a {@link #release}. The last release closes all native objects, so
 * none is used after it is closed.
 */
public final class RocksDbHandle {
  private static final Pattern FAILED_READ =
      Pattern.compile("While (pread|reading)|(random read|stat a file).*Input/output error");

  private final Path directory;
  private final RocksDbOptions options;
  private final RocksDB db;
  private final Map<ColumnFamily, ColumnFamilyHandle> handles = new EnumMap<>(ColumnFamily.class);
  private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
  private final ReadOptions latestReadOptions = new ReadOptions();
  private final AtomicInteger references = new AtomicInteger(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final TopologyCache topologyCache = new TopologyCache();
  private final RowBounds bounds = new RowBounds();
  private final ChangeCollector changeCollector = new ChangeCollector();
  private final Map<Class<?>, Object> attachments = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable StoreDamagedException> damage = new AtomicReference<>();
  private final Set<ColumnFamily> pausedFamilies = EnumSet.noneOf(ColumnFamily.class);
  private volatile Runnable onClosed = () -> {};

  /** Opens or creates the database. Throws {@link StoreException} if it is in use or corrupt. */
  public RocksDbHandle(Path directory, Cache cache, StoreOptions options) {
    this(directory, cache, options, false);
  }

  private RocksDbHandle(Path directory, Cache cache, StoreOptions options, boolean isDamaged) {
    this.directory = directory;
    this.options = new RocksDbOptions(cache, options);
    if (isDamaged) {
      this.options
          .families()
          .forEach(family -> family.getOptions().setDisableAutoCompactions(true));
      pausedFamilies.addAll(EnumSet.allOf(ColumnFamily.class));
    }
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    try {
      db =
          RocksDB.open(
              this.options.dbOptions(), directory.toString(), this.options.families(), opened);
    } catch (RocksDBException e) {
      closeOptions();
      throw toStoreException("cannot open the store in " + directory, e);
    }
    int next = 0;
    for (ColumnFamily family : ColumnFamily.values()) {
      handles.put(family, opened.get(next++));
    }
    this.options.compactionGuard().onOpened(this);
  }

  /**
   * Opens a database for applying entries.
   *
   * @param isDamaged pauses all compactions until a scrub has located the damage
   * @throws StoreException also if its level is unsupported
   */
  public static RocksDbHandle open(
      Path directory, Cache cache, StoreOptions options, boolean isDamaged) {
    RocksDbHandle database = new RocksDbHandle(directory, cache, options, isDamaged);
    try {
      long level = MetaRowCodec.readNumber(database.reader(), MetaKey.LEVEL);
      options.checkLevel("the store in " + directory, level);
      database.bounds.load(database.reader());
      return database;
    } catch (RuntimeException e) {
      database.release();
      throw e;
    }
  }

  public Path directory() {
    return directory;
  }

  public TopologyCache topologyCache() {
    return topologyCache;
  }

  public ChangeCollector changeCollector() {
    return changeCollector;
  }

  /**
   * Returns the in-memory state of this type, creating it on first use. Higher layers attach state
   * here that must be discarded when a checkpoint replaces the database.
   */
  public <T> T attachment(Class<T> type, Supplier<T> factory) {
    return type.cast(attachments.computeIfAbsent(type, unused -> factory.get()));
  }

  public RowBounds bounds() {
    return bounds;
  }

  /** Returns the database. The caller must hold a reference. */
  public RocksDB db() {
    return db;
  }

  /** Returns a column family's handle. The caller must hold a reference. */
  public ColumnFamilyHandle handle(ColumnFamily family) {
    ColumnFamilyHandle handle = handles.get(family);
    if (handle == null) {
      throw new IllegalStateException("no column family " + family);
    }
    return handle;
  }

  /** Returns a reader of the latest state. The caller must hold a reference while using it. */
  public RowReader reader() {
    return new RowReader(this, latestReadOptions);
  }

  public RowBatch newBatch() {
    Map<ColumnFamily, Integer> ids = new EnumMap<>(ColumnFamily.class);
    handles.forEach((family, handle) -> ids.put(family, handle.getID()));
    return new RowBatch(ids, bounds);
  }

  /**
   * Writes a batch atomically to the memtables. It is durable after the next flush.
   *
   * @throws StoreException if RocksDB fails now or has failed in the background
   */
  public void write(RowBatch batch) {
    try (WriteBatch writeBatch = new WriteBatch(batch.serialized())) {
      db.write(writeOptions, writeBatch);
      // With the write-ahead log off, RocksDB does not notify listeners of a failed flush.
      if (db.getLongProperty("rocksdb.background-errors") != 0) {
        throw new StoreException(
            "a RocksDB background flush or compaction failed in "
                + directory
                + " (see the LOG file there); check the disk, then restart the node");
      }
    } catch (RocksDBException e) {
      throw toStoreException("cannot write to the store in " + directory, e);
    }
  }

  public void writeAndClear(RowBatch batch) {
    write(batch);
    batch.clear();
  }

  /** Flushes all column families atomically, or throws {@link StoreException}. */
  public void flush() {
    List<ColumnFamilyHandle> all = new ArrayList<>(handles.values());
    try (FlushOptions flushOptions = new FlushOptions().setWaitForFlush(true)) {
      db.flush(flushOptions, all);
    } catch (RocksDBException e) {
      throw toStoreException("cannot flush the store in " + directory, e);
    }
  }

  public long property(ColumnFamily family, String property) {
    try {
      return db.getLongProperty(handle(family), property);
    } catch (RocksDBException e) {
      throw toStoreException("cannot read " + property + " of the store in " + directory, e);
    }
  }

  /** Returns RocksDB's statistics. The caller must hold a reference. */
  public RocksDbStats stats() {
    List<RocksDbStats.FamilyStats> families = new ArrayList<>();
    long memtables = 0;
    long memtablesWithPinned = 0;
    long pending = 0;
    for (ColumnFamily family : ColumnFamily.values()) {
      families.add(
          new RocksDbStats.FamilyStats(
              family.label(),
              property(family, "rocksdb.estimate-num-keys"),
              property(family, "rocksdb.live-sst-files-size")));
      memtables += property(family, "rocksdb.cur-size-all-mem-tables");
      memtablesWithPinned += property(family, "rocksdb.size-all-mem-tables");
      pending += property(family, "rocksdb.estimate-pending-compaction-bytes");
    }
    // These properties are the same for every column family, since the cache is shared.
    return new RocksDbStats(
        families,
        memtables,
        Math.max(0, memtablesWithPinned - memtables), // the two are not read atomically
        pending,
        property(ColumnFamily.BINDING, "rocksdb.num-running-compactions"),
        property(ColumnFamily.BINDING, "rocksdb.is-write-stopped") != 0,
        property(ColumnFamily.BINDING, "rocksdb.block-cache-usage"),
        property(ColumnFamily.BINDING, "rocksdb.block-cache-pinned-usage"),
        property(ColumnFamily.BINDING, "rocksdb.block-cache-capacity"),
        List.of(
            lookups("data", TickerType.BLOCK_CACHE_DATA_HIT, TickerType.BLOCK_CACHE_DATA_MISS),
            lookups("index", TickerType.BLOCK_CACHE_INDEX_HIT, TickerType.BLOCK_CACHE_INDEX_MISS),
            lookups(
                "filter", TickerType.BLOCK_CACHE_FILTER_HIT, TickerType.BLOCK_CACHE_FILTER_MISS)),
        options.tickerCount(TickerType.COMPACT_READ_BYTES),
        options.tickerCount(TickerType.COMPACT_WRITE_BYTES),
        options.tickerCount(TickerType.FLUSH_WRITE_BYTES),
        options.tickerCount(TickerType.STALL_MICROS));
  }

  private RocksDbStats.CacheLookups lookups(String kind, TickerType hits, TickerType misses) {
    return new RocksDbStats.CacheLookups(
        kind, options.tickerCount(hits), options.tickerCount(misses));
  }

  /** Takes a reference, or returns false if the database is already closed. */
  public boolean acquire() {
    int count = references.get();
    while (count > 0) {
      if (references.compareAndSet(count, count + 1)) {
        return true;
      }
      count = references.get();
    }
    return false;
  }

  /** Sets the action that runs after the database is closed. The caller must hold a reference. */
  public void onClosed(Runnable action) {
    onClosed = action;
  }

  public void release() {
    if (references.decrementAndGet() == 0) {
      closeNative();
      closed.countDown();
      onClosed.run();
    }
  }

  public boolean awaitClosed(long seconds) {
    try {
      return closed.await(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  // Close handles before the database, and the database before its options.
  private void closeNative() {
    db.cancelAllBackgroundWork(true);
    handles.values().forEach(ColumnFamilyHandle::close);
    db.close();
    closeOptions();
  }

  private void closeOptions() {
    latestReadOptions.close();
    writeOptions.close();
    options.close();
  }

  /** Converts the error of a read, and keeps it for {@link #pollDamage} if it shows damage. */
  RuntimeException readFailure(ColumnFamily family, RocksDBException e) {
    // Only the read options of a cache-only snapshot cause this status.
    if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
      return new SlowReadException("a row is not in memory");
    }
    StoreException failure =
        toStoreException("cannot read from RocksDB column family " + family.label(), e);
    StoreDamagedException.find(failure).ifPresent(this::recordDamage);
    return failure;
  }

  void recordDamage(StoreDamagedException found) {
    damage.set(found);
  }

  /** Returns the latest damage that a read or a compaction has met since the last call. */
  public Optional<StoreDamagedException> pollDamage() {
    return Optional.ofNullable(damage.getAndSet(null));
  }

  /** Pauses or resumes compactions. One that reads a damaged file makes all later writes fail. */
  synchronized void setCompactionPaused(ColumnFamily family, boolean isPaused) {
    if (isPaused ? pausedFamilies.add(family) : pausedFamilies.remove(family)) {
      try {
        db.setOptions(
            handle(family),
            MutableColumnFamilyOptions.builder().setDisableAutoCompactions(isPaused).build());
      } catch (RocksDBException e) {
        throw toStoreException("cannot change the options of the store in " + directory, e);
      }
    }
  }

  public static StoreException toStoreException(String message, RocksDBException e) {
    String text = message + ": " + e.getMessage();
    return damageKind(e)
        .<StoreException>map(
            kind -> new StoreDamagedException(text + "; a file of the store is " + kind, e))
        .orElseGet(() -> new StoreException(text + advice(e), e));
  }

  // RocksDB has one status code for all system errors, and names the system call only in its text.
  // A failed write has damaged nothing, and EINVAL means that direct I/O is not supported.
  private static Optional<String> damageKind(RocksDBException e) {
    Status status = e.getStatus();
    String text = String.valueOf(e.getMessage());
    if (status != null && status.getCode() == Status.Code.Corruption) {
      return Optional.of("corrupt");
    }
    if (text.contains("No such file or directory")) {
      return Optional.of("missing");
    }
    return FAILED_READ.matcher(text).find() && !text.contains("Invalid argument")
        ? Optional.of("unreadable")
        : Optional.empty();
  }

  private static String advice(RocksDBException e) {
    Status status = e.getStatus();
    String text = String.valueOf(e.getMessage());
    if (status != null && status.getSubCode() == Status.SubCode.NoSpace) {
      return "; the disk is full: free some space, then restart the node";
    }
    if (FileShortage.isCauseOf(e)) {
      return "; " + FileShortage.REMEDY;
    }
    if (text.contains("lock file") || text.contains("lock hold")) {
      return "; another process has the store open: stop that process first";
    }
    return "";
  }
}
