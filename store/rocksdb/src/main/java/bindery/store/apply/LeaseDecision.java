package bindery.store.apply;

import bindery.model.Duid;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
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
  boolean applies;
  boolean createsBinding;

  LeaseDecision(DecodedLease update) {
    this.update = update;
  }

  BindingRecord target(DecodedExchange exchange, Overlay overlay) {
    Duid client = exchange.client();
    if (client == null) {
      throw new IllegalStateException("bug: a lease put without a client was accepted");
    }
    return overlay.binding(new BindingKey(link, client));
  }
}
