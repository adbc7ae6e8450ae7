package bindery.admin.metrics;

import bindery.metric.CallbackMetrics;
import bindery.store.StoreView;
import bindery.store.model.RocksDbStats;
import bindery.store.model.RocksDbStats.CacheLookups;
import bindery.store.model.RocksDbStats.FamilyStats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Exports RocksDB statistics as Prometheus metrics, read at scrape time. */
final class RocksDbMetrics {

  private final CallbackMetrics callbacks;
  private final Supplier<StoreView> views;

  private RocksDbMetrics(PrometheusRegistry registry, Supplier<StoreView> views) {

    callbacks = new CallbackMetrics(registry, "bindery_store_");
    this.views = views;
  }

  /** Registers the metrics. Closes each view that it gets from {@code views}. */
  static void register(PrometheusRegistry registry, Supplier<StoreView> views) {
    RocksDbMetrics metrics = new RocksDbMetrics(registry, views);
    metrics.gaugeByFamily(
        "rows", "Estimated number of rows in each column family.", FamilyStats::rows);
    metrics.gaugeByFamily(
        "file_bytes", "Size of each column family on disk, in bytes.", FamilyStats::fileBytes);
    metrics.gauge(
        "memtable_bytes",
        "Size of the memtables that are not yet flushed to disk, in bytes.",
        RocksDbStats::memtableBytes);
    metrics.gauge(
        "memtable_pinned_bytes",
        "Size of flushed memtables that stay in memory because an answer is reading them, in"
            + " bytes.",
        RocksDbStats::memtablePinnedBytes);
    metrics.gauge(
        "compaction_pending_bytes",
        "Estimated bytes that compaction still has to rewrite.",
        RocksDbStats::compactionPendingBytes);
    metrics.gauge(
        "compactions_running", "Number of running compactions.", RocksDbStats::compactionsRunning);
    metrics.gauge(
        "write_stopped",
        "1 if RocksDB has stopped writes until compaction catches up, otherwise 0.",
        current -> current.isWriteStopped() ? 1 : 0);
    metrics.gauge(
        "cache_used_bytes",
        "Bytes of data blocks, filters and indexes in the block cache.",
        RocksDbStats::cacheUsedBytes);
    metrics.gauge(
        "cache_pinned_bytes",
        "Bytes in the block cache that are in use and cannot be evicted.",
        RocksDbStats::cachePinnedBytes);
    metrics.gauge(
        "cache_bytes", "Capacity of the block cache, in bytes.", RocksDbStats::cacheBytes);
    metrics.counterByKind(
        "cache_hits", "Block cache hits since this node opened its store.", CacheLookups::hits);
    metrics.counterByKind(
        "cache_misses",
        "Block cache misses since this node opened its store.",
        CacheLookups::misses);
    metrics.counter(
        "compaction_read_bytes",
        "Bytes read by compaction since this node opened its store.",
        RocksDbStats::compactionReadBytes);
    metrics.counter(
        "compaction_written_bytes",
        "Bytes written by compaction since this node opened its store.",
        RocksDbStats::compactionWrittenBytes);
    metrics.counter(
        "flush_written_bytes",
        "Bytes written by memtable flushes since this node opened its store.",
        RocksDbStats::flushWrittenBytes);
    metrics.counter(
        "write_stall_seconds",
        "Time that writes have waited for flushes and compaction since this node opened its store.",
        current -> current.stallMicros() / 1e6);
  }

  private RocksDbStats stats() {
    try (StoreView view = views.get()) {
      return view.stats();
    }
  }

  private void gauge(String name, String help, ToDoubleFunction<RocksDbStats> value) {
    callbacks.gauge(name, help, () -> value.applyAsDouble(stats()));
  }

  private void counter(String name, String help, ToDoubleFunction<RocksDbStats> value) {
    callbacks.counter(name, help, () -> value.applyAsDouble(stats()));
  }

  private void counterByKind(String name, String help, ToDoubleFunction<CacheLookups> value) {
    callbacks.counters(
        name,
        help,
        List.of("kind"),
        callback ->
            stats()
                .lookups()
                .forEach(lookup -> callback.call(value.applyAsDouble(lookup), lookup.kind())));
  }

  private void gaugeByFamily(String name, String help, ToDoubleFunction<FamilyStats> value) {
    callbacks.gauges(
        "family_" + name,
        help,
        List.of("family"),
        callback ->
            stats()
                .families()
                .forEach(family -> callback.call(value.applyAsDouble(family), family.name())));
  }
}
