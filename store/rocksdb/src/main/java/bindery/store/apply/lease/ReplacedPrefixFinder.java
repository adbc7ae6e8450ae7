package bindery.store.apply.lease;

import bindery.log.v1.Lease;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseOwnerRow;
import bindery.store.row.LeaseRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the prefixes that a put replaces at a server with one lease for each address: those of the
 * same source and address with another length. Such a server reports no end for them.
 *
 * <p>A new prefix costs one point read for each other length in use. A renewal costs none.
 */
final class ReplacedPrefixFinder {
  private ReplacedPrefixFinder() {}

  /** Sets what each put replaces, or makes the put stale if the other prefix is newer. */
  static void find(
      List<LeaseDecision> decisions,
      Overlay overlay,
      ConflictResolver resolver,
      ExchangeSizeCheck sizeCheck,
      Consumer<LeaseDecision> onStale)
      throws RejectedItemException {
    for (LeaseDecision decision : decisions) {
      if (decision.applies
          && decision.existing == null
          && decision.update.operation() == Lease.Operation.PUT
          && decision.update.key().kind() == LeaseKey.Kind.PREFIX) {
        List<LeaseDecision.Replaced> others =
            otherLengths(decision.update.key(), resolver.origin().source(), overlay, sizeCheck);
        decision.applies = others.stream().allMatch(other -> resolver.putReplaces(other.lease()));
        decision.replaced = others;
        if (!decision.applies) {
          onStale.accept(decision);
        }
      }
    }
  }

  /** Returns the source's stored prefixes that have this address and another length. */
  static List<LeaseDecision.Replaced> otherLengths(
      LeaseKey put, int source, Overlay overlay, ExchangeSizeCheck sizeCheck)
      throws RejectedItemException {
    List<LeaseDecision.Replaced> found = new ArrayList<>(0);
    Ipv6Address address = put.prefix().address();
    for (int length : overlay.prefixLengths()) {
      if (length == put.prefix().length() || !address.masked(length).equals(address)) {
        continue;
      }
      LeaseKey key = LeaseKey.ofPrefix(new Ipv6Prefix(address, length));
      LeaseOwnerRow row = overlay.lease(key);
      BindingKey owner = row == null ? null : row.owner();
      if (owner != null) {
        BindingRecord holder = overlay.binding(owner);
        sizeCheck.checkLoaded(holder);
        LeaseRecord lease = holder.leases().get(key);
        if (lease != null && lease.isHeldBy(source)) {
          found.add(new LeaseDecision.Replaced(holder, lease));
        }
      }
    }
    return found;
  }
}
