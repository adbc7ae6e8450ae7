package bindery.leasequery;

import bindery.model.LineLimit;
import bindery.query.AnswerFactory;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Holds the limits, services and counters that all connections of a leasequery server share.
 *
 * @param logLimiter rate-limits the log lines that requestors can trigger
 * @param active empty if active leasequery is not offered
 * @param nanos the monotonic clock of the connections' timeouts
 */
record ServerContext(
    LeasequeryLimits limits,
    AnswerFactory answers,
    ScanExecutor scanExecutor,
    LeasequeryStats stats,
    ConnectionRegistry connections,
    SlotQueue slots,
    RequestorQueryLimiter queryLimiter,
    LineLimit logLimiter,
    Optional<ActiveQueryContext> active,
    LongSupplier nanos) {
  ServerContext(
      LeasequeryLimits limits,
      AnswerFactory answers,
      ScanExecutor scanExecutor,
      LeasequeryStats stats,
      ConnectionRegistry connections,
      RequestorQueryLimiter queryLimiter,
      LineLimit logLimiter) {
    this(
        limits,
        answers,
        scanExecutor,
        stats,
        connections,
        new SlotQueue(limits.maxConnections(), ConnectionRegistry.ReservedFor.NOBODY, stats),
        queryLimiter,
        logLimiter,
        Optional.empty(),
        System::nanoTime);
  }
}
