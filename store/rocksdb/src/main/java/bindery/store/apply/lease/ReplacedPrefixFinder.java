package bindery.store.apply.lease;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the prefixes that a put replaces at a server with one lease for each address: those of the
 * same source and address with another length. Such a server reports no end for them.
 *
 * <p>A new prefix costs one point read for each other length in use. A renewal costs none.
 */
final class ReplacedPrefixFinder {
  private ReplacedPrefixFinder() {}

  /** Returns the source's stored prefixes that have this address and another length. */
  static List<LeaseCandidate.OtherLength> otherLengths(
      LeaseKey put, int source, Overlay overlay, ExchangeSizeCheck sizeCheck)
      throws RejectedItemException {
    List<LeaseCandidate.OtherLength> found = new ArrayList<>(0);
    Ipv6Address address = put.prefix().address();
    for (int length : overlay.prefixLengths()) {
      if (length == put.prefix().length() || !address.masked(length).equals(address)) {
        continue;
      }
      LeaseKey key = LeaseKey.ofPrefix(new Ipv6Prefix(address, length));
      LeaseRow row = overlay.lease(key);
      BindingKey bindingKey = row == null ? null : row.binding();
      if (bindingKey != null) {
        BindingRecord binding = overlay.binding(bindingKey);
        sizeCheck.checkLoaded(binding);
        LeaseRecord lease = binding.leases().get(key);
        // Do not replace a shorter prefix that is on hold. The server has lost that lease instead
        // of replacing it, and its client still uses the addresses outside the new prefix.
        if (lease != null
            && lease.hasSource(source)
            && !(length < put.prefix().length() && overlay.holds().isKeptOnlyByHold(lease))) {
          found.add(new LeaseCandidate.OtherLength(binding, lease));
        }
      }
    }
    return found;
  }
}
