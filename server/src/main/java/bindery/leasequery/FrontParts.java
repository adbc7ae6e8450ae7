package bindery.leasequery;

import bindery.model.LineLimit;
import bindery.query.Answers;
import java.util.Optional;

/**
 * What all connections of a front share.
 *
 * @param limits which they keep to
 * @param answers makes them
 * @param scans reads the store for them
 * @param stats counts
 * @param connections the open connections
 * @param slots decides which of them are answered
 * @param shares what each requestor has in work
 * @param notices keeps requestors from filling the log
 * @param active what active leasequery has; empty if it is not offered
 */
record FrontParts(
    LeasequeryLimits limits,
    Answers answers,
    ScanThreads scans,
    LeasequeryStats stats,
    Connections connections,
    SlotQueue slots,
    RequestorQueries shares,
    LineLimit notices,
    Optional<ActiveFront> active) {
  /** Creates the parts without active leasequery and without a reserved slot. */
  FrontParts(
      LeasequeryLimits limits,
      Answers answers,
      ScanThreads scans,
      LeasequeryStats stats,
      Connections connections,
      RequestorQueries shares,
      LineLimit notices) {
    this(
        limits,
        answers,
        scans,
        stats,
        connections,
        new SlotQueue(limits.maxConnections(), Connections.KeptFor.NOBODY, stats),
        shares,
        notices,
        Optional.empty());
  }
}
