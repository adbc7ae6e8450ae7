package bindery.leasequery.answer;

import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.model.LineLimit;
import bindery.query.AnswerFactory;
import bindery.query.CachedAnswers;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Holds the limits, services and counters that all connections of a leasequery server share.
 *
 * @param logLimiter rate-limits the log lines that requestors can trigger
 * @param nanos the monotonic clock of the connections' timeouts
 */
public record ServerContext(
    LeasequeryLimits limits,
    AnswerFactory answers,
    Supplier<StoreView> cacheOnlyViews,
    ScanExecutor scanExecutor,
    LeasequeryStats stats,
    AdmissionControl admission,
    LineLimit logLimiter,
    LongSupplier nanos) {
  public ConnectionRegistry connections() {
    return admission.connections();
  }

  /** Prepares to answer queries that were admitted at this read point from memory. */
  public CachedAnswers cachedAnswers(ReadPoint point) {
    return new CachedAnswers(answers, cacheOnlyViews, point);
  }
}
