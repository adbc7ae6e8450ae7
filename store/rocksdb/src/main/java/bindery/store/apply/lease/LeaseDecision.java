package bindery.store.apply.lease;

import bindery.log.v1.Lease.Operation;
import bindery.store.history.ClientLine;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the working state for one lease of an exchange: the update, the stored lease or tombstone,
 * the target link, and whether the update applies.
 */
public final class LeaseDecision {
  public final DecodedLease update;
  public @Nullable BindingRecord holder;
  public @Nullable LeaseRecord existing;
  @Nullable Tombstone tombstone;
  public int link;

  /** The binding that a put goes to; null for other updates, and for a put that does not apply. */
  @Nullable BindingRecord target;

  /** The line that a put has or assumes. Set from level 6 on. */
  ClientLine line = ClientLine.UNKNOWN;

  /** The stored prefixes of other lengths that a put ends. */
  List<Replaced> replaced = List.of();

  public boolean applies;

  /** True if the update applies only because it is the server's current state. */
  boolean overrules;

  /** True if the stored version decides whether the update applies; see {@link CorrectionRule}. */
  boolean isCorrection;

  boolean createsBinding;

  LeaseDecision(DecodedLease update) {
    this.update = update;
  }

  /**
   * Returns the CLT that ranks the stored result. An update that overrules ranks above what it
   * replaces, so that a replay of the server's journal does not bring that back. A copy comes from
   * no journal.
   */
  long rank(DecodedExchange exchange) {
    if (isCorrection && existing != null && update.operation() == Operation.END) {
      return Math.max(exchange.cltt(), existing.cltt()); // a copy of the ended lease must lose
    }
    if (!overrules || exchange.copy() || isCorrection) {
      return exchange.cltt();
    }
    long rank = exchange.cltt();
    for (Replaced other : replaced) {
      rank = Math.max(rank, other.lease().cltt() + 1);
    }
    return Math.max(
        rank,
        existing != null ? existing.cltt() + 1 : tombstone != null ? tombstone.cltt() + 1 : 0);
  }

  /** Returns the stored leases that a put would replace. */
  List<LeaseRecord> rivals() {
    return existing != null ? List.of(existing) : replaced.stream().map(Replaced::lease).toList();
  }

  record Replaced(BindingRecord holder, LeaseRecord lease) {}
}
