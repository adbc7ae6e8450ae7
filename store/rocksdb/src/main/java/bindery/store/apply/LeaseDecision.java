package bindery.store.apply;

import bindery.store.history.ClientLine;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the working state for one lease of an exchange: the update, the stored lease or tombstone,
 * the target link, and whether the update applies.
 */
final class LeaseDecision {
  final DecodedLease update;
  @Nullable BindingRecord holder;
  @Nullable LeaseRecord existing;
  @Nullable Tombstone tombstone;
  int link;

  /** The binding that a put goes to; null for other updates, and for a put that does not apply. */
  @Nullable BindingRecord target;

  /** The line that a put has or assumes. Set from level 6 on, except for a renewal in place. */
  ClientLine line = ClientLine.UNKNOWN;

  /** The stored prefixes of other lengths that a put ends. */
  List<Replaced> replaced = List.of();

  boolean applies;
  boolean createsBinding;

  LeaseDecision(DecodedLease update) {
    this.update = update;
  }

  record Replaced(BindingRecord holder, LeaseRecord lease) {}
}
