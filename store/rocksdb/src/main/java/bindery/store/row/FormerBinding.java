package bindery.store.row;

import bindery.model.Duid;
import bindery.model.RemoteId;
import java.util.List;

/**
 * Records the link and ids of the binding that held an ended lease, so that a query for ended
 * leases can match it.
 *
 * <p>History has replaced this record. It is still written at level 3, because released programs of
 * that level write and hash it.
 *
 * @param link the link id; 0 if unknown
 * @param relayIds from the newest relayed exchange
 * @param remoteIds from the same exchange
 */
public record FormerBinding(int link, List<Duid> relayIds, List<RemoteId> remoteIds) {
  /** Used for a lease with no known holder. */
  public static final FormerBinding NONE = new FormerBinding(0, List.of(), List.of());

  public FormerBinding {
    relayIds = List.copyOf(relayIds);
    remoteIds = List.copyOf(remoteIds);
  }

  public static FormerBinding of(BindingRecord binding) {
    return new FormerBinding(
        binding.link(), List.copyOf(binding.relayIds()), List.copyOf(binding.remoteIds()));
  }
}
