package bindery.admin;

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
    metrics.gaugeByFamily("rows", "Rows of each column family; an estimate.", FamilyStats::rows);
    metrics.gaugeByFamily(
        "file_bytes", "Octets of each column family on disk.", FamilyStats::fileBytes);
    metrics.gauge("memtable_bytes", "Octets of rows not on disk yet.", RocksDbStats::memtableBytes);
    metrics.gauge(
        "memtable_pinned_bytes",
        "Octets of rows that are on disk, and in memory still since an answer reads them.",
        RocksDbStats::memtablePinnedBytes);
    metrics.gauge(
        "compaction_pending_bytes",
        "Octets that compaction has still to rewrite; an estimate.",
        RocksDbStats::compactionPendingBytes);
    metrics.gauge(
        "compactions_running", "Compactions at work now.", RocksDbStats::compactionsRunning);
    metrics.gauge(
        "write_stopped",
        "1 if the engine takes no writes until compaction has caught up, else 0.",
        current -> current.isWriteStopped() ? 1 : 0);
    metrics.gauge(
        "cache_used_bytes",
        "Octets of blocks, filters and indexes in the cache.",
        RocksDbStats::cacheUsedBytes);
    metrics.gauge(
        "cache_pinned_bytes",
        "Those of them that are in use and cannot fall out.",
        RocksDbStats::cachePinnedBytes);
    metrics.gauge("cache_bytes", "Octets that the cache may hold.", RocksDbStats::cacheBytes);
    metrics.counterByKind(
        "cache_hits",
        "Blocks that were looked for in the cache and found, since this node opened its rows.",
        CacheLookups::hits);
    metrics.counterByKind(
        "cache_misses",
        "Blocks that were looked for in the cache and had to be read from a file, since then.",
        CacheLookups::misses);
    metrics.counter(
        "compaction_read_bytes",
        "Octets that compaction read, since this node opened its rows.",
        RocksDbStats::compactionReadBytes);
    metrics.counter(
        "compaction_written_bytes",
        "Octets that compaction wrote, since this node opened its rows.",
        RocksDbStats::compactionWrittenBytes);
    metrics.counter(
        "flush_written_bytes",
        "Octets that flushes of memtables wrote, since this node opened its rows.",
        RocksDbStats::flushWrittenBytes);
    metrics.counter(
        "write_stall_seconds",
        "How long writes waited for flushes and compaction, since this node opened its rows.",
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
