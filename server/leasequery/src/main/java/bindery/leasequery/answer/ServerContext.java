package bindery.leasequery.answer;

import bindery.base.LocalUsers;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.query.AnswerFactory;
import bindery.query.CachedAnswers;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Holds the limits, services and counters that all connections of a leasequery server share.
 *
 * @param nanos the monotonic clock of the connections' timeouts
 */
public record ServerContext(
    LeasequeryLimits limits,
    AnswerFactory answers,
    Supplier<StoreView> cacheOnlyViews,
    ScanExecutor scanExecutor,
    LeasequeryStats stats,
    AdmissionControl admission,
    LongSupplier nanos,
    LocalUsers localUsers) {
  public ConnectionRegistry connections() {
    return admission.connections();
  }

  /**
   * Reports a local user's query, and returns its refusal. A failed lookup gets a status that
   * requestors retry.
   */
  public Status refuse(LocalUsers.Refusal refusal) {
    localUsers.report(refusal, /* canCostRoutes= */ true);
    return new Status(
        refusal.user().isPresent() ? StatusCode.NOT_ALLOWED : StatusCode.QUERY_TERMINATED,
        refusal.text());
  }

  /** Prepares to answer queries that were admitted at this read point from memory. */
  public CachedAnswers cachedAnswers(ReadPoint point) {
    return new CachedAnswers(answers, cacheOnlyViews, point);
  }
}
