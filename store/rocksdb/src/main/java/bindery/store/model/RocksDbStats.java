package bindery.store.model;

import java.util.List;

/**
 * Holds RocksDB's memory, cache and compaction statistics at one moment. Cumulative values count
 * from when the store was opened.
 *
 * @param memtableBytes data that is not yet flushed
 * @param memtablePinnedBytes flushed data that an iterator still keeps in memory
 * @param compactionPendingBytes an estimate of what compaction must still rewrite
 * @param isWriteStopped true if RocksDB blocks writes until compaction catches up
 * @param cacheUsedBytes data, filter and index blocks in the cache
 * @param cachePinnedBytes cached blocks that are in use and cannot be evicted
 * @param cacheBytes the cache's capacity
 * @param lookups cache lookups by kind of block
 * @param stallMicros total time that writes waited for flushes and compaction
 */
public record RocksDbStats(
    List<FamilyStats> families,
    long memtableBytes,
    long memtablePinnedBytes,
    long compactionPendingBytes,
    long compactionsRunning,
    boolean isWriteStopped,
    long cacheUsedBytes,
    long cachePinnedBytes,
    long cacheBytes,
    List<CacheLookups> lookups,
    long compactionReadBytes,
    long compactionWrittenBytes,
    long flushWrittenBytes,
    long stallMicros) {
  public RocksDbStats {
    families = List.copyOf(families);
    lookups = List.copyOf(lookups);
  }

  /** Holds a column family's size. The row count is exact only after a flush and compaction. */
  public record FamilyStats(String name, long rows, long fileBytes) {}

  /** Counts the block cache hits and misses for one kind of block: data, index or filter. */
  public record CacheLookups(String kind, long hits, long misses) {}
}
