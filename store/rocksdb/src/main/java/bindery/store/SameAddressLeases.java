package bindery.store;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowReader;
import bindery.store.scan.BindingDetails.LeaseDetails;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds leases that start at the same address, such as a held /48 and the first /56 inside it. */
public final class SameAddressLeases {
  private SameAddressLeases() {}

  /** Returns the other leases at this lease's address, including expired ones. */
  public static List<LeaseDetails> find(StoreView view, LeaseKey lease) {
    List<LeaseKey> keys = otherKeys(view, lease);
    List<LeaseDetails> found = new ArrayList<>();
    if (!keys.isEmpty()) {
      view.search(() -> {})
          .overlapping(
              LeaseKey.ofAddress(lease.prefix().address()).prefix(),
              (binding, other) -> {
                if (keys.contains(other.stored().key())) {
                  found.add(other);
                }
                return true;
              });
    }
    return found;
  }

  // Uses a point read for each prefix length. Nearly all of them find nothing, which the Bloom
  // filters answer cheaply.
  private static List<LeaseKey> otherKeys(StoreView view, LeaseKey lease) {
    Ipv6Address address = lease.prefix().address();
    PinnedSnapshot pinned = view.pin();
    try {
      RowReader reader = pinned.reader();
      Stream<LeaseKey> prefixes =
          reader.database().bounds().prefixLengths().stream()
              .filter(length -> address.masked(length).equals(address))
              .map(length -> LeaseKey.ofPrefix(new Ipv6Prefix(address, length)));
      return Stream.concat(prefixes, Stream.of(LeaseKey.ofAddress(address)))
          .filter(key -> !key.equals(lease) && reader.bindingOf(key) != null)
          .toList();
    } finally {
      pinned.release();
    }
  }
}
