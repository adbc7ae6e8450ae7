/**
 * Records which client held a lease, and where, after the lease has moved or ended.
 *
 * <p>History has one record per change of location. The change that ends a period writes a record
 * in the same batch ({@code HistoryWriter}). A plain renewal writes none. Records are keyed by
 * cluster time, for catch-up, and indexed by lease. The cost is that each release or move keeps a
 * record and an index row for {@code retain-history}, and that each catch-up reads all records
 * since its start time.
 *
 * <p>A changed or deleted link also leaves a record, which shows whether a query still selects the
 * same links. If the history of a time is incomplete ({@code HistoryCoverage}), the answer is
 * DataMissing. An expired lease needs no record until the purge removes it. That record is keyed by
 * the expiry time, so that retention counts from then.
 *
 * <p>The reader removes replays from history ({@code ReplayDetector}). A replayed grant must win if
 * it may be a second grant in the same second, or a customer could lose a route. Its replayed end
 * then records a period that is too long. Recognizing such periods in a lookup changes no
 * replicated rule, and corrects stored records too. The cost is that a lookup reads some records
 * before its range. It is truncated after 200,000 records, or 20,000 ends of one lease.
 *
 * <p>The doubt of a hold belongs to the lease ({@code HoldDoubts}). Feeders keep confirming during
 * a hold, so that one missing client does not hide the history of all others. When a lease returns,
 * a separate record stores its doubt, because a new period would count as a later grant and end
 * nested prefixes. The cost is one record for each lease that returns. After a server has lost its
 * leases, each client is only the last known holder between two renewals.
 */
@NullMarked
package bindery.store.history;

import org.jspecify.annotations.NullMarked;
