package bindery.store;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds who holds an address: as an address, else as the longest delegated prefix around it.
 *
 * <p>One point read for each length that a delegated prefix has, see {@link RowBounds}: an iterator
 * that looks for the next shorter one would walk over all prefixes that were deleted between.
 */
final class AddressSearch {
  private final RowReader rows;
  private final long now;

  /**
   * Searches a snapshot that the caller holds.
   *
   * @param now seconds since 2000: a lease that has ended then holds nothing
   */
  AddressSearch(PinnedSnapshot pinned, long now) {
    this.rows = pinned.reader();
    this.now = now;
  }

  /** The binding that holds the address in the global space; null if none does. */
  @Nullable BindingKey holder(Ipv6Address address) {
    return leasesAround(address)
        .map(this::holder)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Returns every binding with a lease that contains the address, longest match first. */
  List<BindingKey> holders(Ipv6Address address) {
    return leasesAround(address).map(this::holder).filter(Objects::nonNull).distinct().toList();
  }

  private Stream<LeaseKey> leasesAround(Ipv6Address address) {
    return Stream.concat(
        Stream.of(LeaseKey.ofAddress(address)),
        rows.generation().bounds().prefixLengths().stream()
            .map(length -> LeaseKey.ofPrefix(new Ipv6Prefix(address.masked(length), length))));
  }

  // The owner, if there is one and the lease has not ended.
  private @Nullable BindingKey holder(LeaseKey lease) {
    byte[] row = rows.get(Family.LEASE, Keys.lease(Keys.GLOBAL_SPACE, lease));
    BindingKey owner = row == null ? null : OwnerRow.decode(row).owner();
    if (owner == null) {
      return null;
    }
    byte[] binding = rows.get(Family.BINDING, owner.octets());
    if (binding == null) {
      throw Keys.corrupt("lease index: " + lease + " owned by", owner.octets(), "a row in binding");
    }
    StreamPart part = new StreamPart();
    part.wrap(binding, 0, binding.length);
    return part.isLive(lease, now) ? owner : null;
  }
}
