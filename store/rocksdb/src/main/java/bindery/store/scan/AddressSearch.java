package bindery.store.scan;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowReader;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.Keys;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the binding that holds an address, either as an address lease or in the longest delegated
 * prefix that contains it. Registered addresses are ignored.
 *
 * <p>Uses one point read for each prefix length in use (see {@code RowBounds}), because an iterator
 * that looks for the next shorter prefix would step over all deleted prefixes in between.
 */
public final class AddressSearch {
  /** A binding's key and its stored row. */
  static final class Holder {
    final BindingKey key;
    final byte[] row;

    private Holder(BindingKey key, byte[] row) {
      this.key = key;
      this.row = row;
    }
  }

  private final RowReader reader;
  private final long now;
  private final RowTimeConverter converter;

  /** Searches a snapshot that the caller holds, for live and expired leases. */
  public AddressSearch(PinnedSnapshot pinned) {
    this(pinned, Long.MIN_VALUE, new RowTimeConverter(pinned.reader(), AnswerClocks.NONE));
  }

  /** Searches the caller's snapshot for leases live at {@code now}, in seconds since 2000. */
  AddressSearch(PinnedSnapshot pinned, long now, RowTimeConverter converter) {
    this.converter = converter;
    this.reader = pinned.reader();
    this.now = now;
  }

  /** Returns the binding that holds the address in the global space, or null. */
  @Nullable Holder findHolder(Ipv6Address address) {
    Holder holder = findHolder(LeaseKey.ofAddress(address));
    return holder != null
        ? holder
        : candidatePrefixes(address)
            .map(this::findHolder)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  /** Returns every binding with a lease that contains the address, longest match first. */
  public List<BindingKey> findHolders(Ipv6Address address) {
    return Stream.concat(Stream.of(LeaseKey.ofAddress(address)), candidatePrefixes(address))
        .map(this::findHolder)
        .filter(Objects::nonNull)
        .map(holder -> holder.key)
        .distinct()
        .toList();
  }

  private Stream<LeaseKey> candidatePrefixes(Ipv6Address address) {
    return reader.database().bounds().prefixLengths().stream()
        .map(length -> LeaseKey.ofPrefix(new Ipv6Prefix(address.masked(length), length)));
  }

  // Returns null if the lease is in no binding or has expired.
  private @Nullable Holder findHolder(LeaseKey lease) {
    BindingKey bindingKey = reader.bindingOf(lease);
    if (bindingKey == null || bindingKey.isRegistered()) {
      return null;
    }
    byte[] binding = reader.get(ColumnFamily.BINDING, bindingKey.toBytes());
    if (binding == null) {
      throw Keys.corrupt(
          "lease index: " + lease + " points to the missing binding",
          bindingKey.toBytes(),
          "a row in column family binding");
    }
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(binding.clone(), 0, binding.length); // the conversion changes the row
    converter.convert(clientData, () -> bindingKey);
    return clientData.isLive(lease, now) ? new Holder(bindingKey, binding) : null;
  }
}
