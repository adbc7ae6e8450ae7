package bindery.store.rocks;

import bindery.store.row.ColumnFamily;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HistogramType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TickerType;

/**
 * Builds and owns the native options with which RocksDB is opened. Close it after the database.
 *
 * <p>Table format, compression, checksum and column families are set explicitly instead of left to
 * RocksDB's defaults: they are part of the cluster level, so that every program of that level can
 * open a checkpoint.
 *
 * <p>Filter and index blocks have high cache priority, because the cost of an update depends on
 * their staying cached.
 *
 * <p>The block cache is the only cache: there is no row cache, and no write buffer in front of
 * RocksDB. The cost is a point read for each renewal. The block cache is also the part of a node's
 * memory that grows with the data, so a smaller Java heap saves little.
 */
public final class RocksDbOptions implements AutoCloseable {
  private static final int TABLE_FORMAT = 6;
  // Blocks of 4 or 8 KiB take 7 to 14 % more disk and save no CPU time. Blocks of 32 KiB, or a hash
  // index in each block, gain nothing measurable.
  private static final int BLOCK_BYTES = 16 << 10;
  private static final int FILTER_BITS_PER_KEY = 10;
  private static final double MEMTABLE_FILTER_SHARE = 0.03;
  private static final double HIGH_PRIORITY_SHARE = 0.5;
  private static final long SHARD_BYTES_MIN = 64L << 20;
  private static final long SHARDS_MAX = 16;
  // Each flush and compaction appends to the MANIFEST, which every start reads and every checkpoint
  // copies. By default RocksDB rewrites it only at 1 GiB. It raises this limit by itself if the
  // list of live files needs more.
  private static final long MANIFEST_BYTES_MAX = 1L << 20;

  // Counters only: without histograms RocksDB does not read the clock for statistics.
  private final Statistics statistics = new Statistics(EnumSet.allOf(HistogramType.class));
  private final CompactionGuard compactionGuard = new CompactionGuard();
  private final DBOptions dbOptions;
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
  private final List<ColumnFamilyOptions> familyOptions = new ArrayList<>();
  private final List<ColumnFamilyDescriptor> families = new ArrayList<>();

  /** Creates the options. The caller keeps ownership of the block cache. */
  RocksDbOptions(Cache cache, StoreOptions options) {
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    dbOptions =
        new DBOptions()
            .setStatistics(statistics)
            // Statistics are exported as metrics, so RocksDB need not log them every ten minutes.
            .setStatsDumpPeriodSec(0)
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            .setParanoidChecks(true)
            .setListeners(List.of(compactionGuard))
            // Only explicit flushes decide what is on disk, after a crash and after a clean
            // shutdown.
            .setAvoidFlushDuringShutdown(true)
            .setDbWriteBufferSize(options.memtableBytes())
            // There is only one writer, so concurrency control would be wasted.
            .setAllowConcurrentMemtableWrite(false)
            .setMaxBackgroundJobs(2)
            .setBytesPerSync(1 << 20)
            .setMaxOpenFiles(-1)
            .setMaxManifestFileSize(MANIFEST_BYTES_MAX)
            .setInfoLogLevel(InfoLogLevel.INFO_LEVEL)
            .setMaxLogFileSize(8 << 20)
            .setKeepLogFileNum(4);
    for (ColumnFamily family : ColumnFamily.values()) {
      addFamily(family.diskName(), family.isPointRead(), cache, options);
    }
  }

  /**
   * Creates a block cache, which the caller must close.
   *
   * <p>By default RocksDB splits the cache into up to 64 shards to reduce contention, and does not
   * keep a block that is larger than a shard. A file's filter is one block, about 8 MiB for a full
   * file of leases. It would be read from disk on every lookup, which is too slow above 9 million
   * leases.
   */
  public static Cache newCache(long bytes) {
    RocksDB.loadLibrary(); // unlike other RocksDB classes, the cache does not load it
    return new LRUCache(bytes, shardBits(bytes), false, HIGH_PRIORITY_SHARE);
  }

  static int shardBits(long bytes) {
    int shards = (int) Math.max(1, Math.min(SHARDS_MAX, bytes / SHARD_BYTES_MIN));
    return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(shards);
  }

  private void addFamily(byte[] name, boolean pointRead, Cache cache, StoreOptions options) {
    BlockBasedTableConfig table =
        new BlockBasedTableConfig()
            .setFormatVersion(TABLE_FORMAT)
            .setChecksumType(ChecksumType.kXXH3)
            .setBlockSize(BLOCK_BYTES)
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    if (pointRead) {
      table.setFilterPolicy(filter).setWholeKeyFiltering(true);
    }
    // Flushes are atomic anyway, so no single memtable needs to fill before the shared budget.
    ColumnFamilyOptions family =
        new ColumnFamilyOptions()
            .setTableFormatConfig(table)
            // Without compression, scans are 8 % faster but need four times the disk.
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            // The level-0 trigger stays at four files. Eight would save 3 to 10 % of the CPU time
            // of an update, but each answer would read more files.
            .setLevelCompactionDynamicLevelBytes(true)
            .setWriteBufferSize(options.memtableBytes())
            .setArenaBlockSize(
                Math.max(16L << 10, Math.min(options.memtableBytes() / 64, 1L << 20)))
            .setMaxWriteBufferNumber(3);
    if (pointRead) {
      // Most lookups are for rows that are not in the memtable.
      family
          .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
          .setMemtableWholeKeyFiltering(true);
    }
    familyOptions.add(family);
    families.add(new ColumnFamilyDescriptor(name, family));
  }

  DBOptions dbOptions() {
    return dbOptions;
  }

  CompactionGuard compactionGuard() {
    return compactionGuard;
  }

  long tickerCount(TickerType ticker) {
    return statistics.getTickerCount(ticker);
  }

  /** Returns the column families in the order of {@link ColumnFamily}. */
  List<ColumnFamilyDescriptor> families() {
    return families;
  }

  @Override
  public void close() {
    familyOptions.forEach(ColumnFamilyOptions::close);
    dbOptions.close();
    compactionGuard.close();
    statistics.close();
    filter.close();
  }
}
