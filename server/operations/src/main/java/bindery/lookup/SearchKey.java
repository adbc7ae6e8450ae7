package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.RemoteId;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingSearch;
import bindery.store.scan.BindingSearch.Visitor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Represents one interpretation of a searched value, and specifies how to find its leases. */
sealed interface SearchKey {
  /** Describes the key for the user, such as "address 2001:db8::1". */
  String description();

  boolean matches(BindingDetails binding, StoredLease lease);

  /**
   * Every matching binding row and history record contains one of these, ignoring ASCII case. Empty
   * if any row may match, which only a key that never searches the history may return.
   */
  List<Bytes> patterns();

  /** Returns true if the key names a line or relay, and so misses leases without relay data. */
  default boolean needsRelayData() {
    return false;
  }

  /** A key whose leases are found through an index. */
  sealed interface Indexed extends SearchKey {
    /** Visits each matching lease once; returns false if the visitor stopped the search. */
    boolean search(BindingSearch search, Visitor visitor);
  }

  /** A key that needs a scan of all bindings. */
  sealed interface Scanned extends SearchKey
      permits ByHardwareAddress, ByRelayOption, ByLinkAddress, ByHostname, PartialValue {}

  /** Matches the leases that contain a prefix or are part of it. An address has length 128. */
  record ByPrefix(Ipv6Prefix prefix) implements Indexed {
    @Override
    public String description() {
      return prefix.length() == 128 ? "address " + prefix.address() : "prefix " + prefix;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return prefix.contains(lease.key().prefix()) || lease.key().prefix().contains(prefix);
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      return search.overlapping(prefix, visitor);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(Bytes.of(prefix.address().toArray(), 0, 1));
    }
  }

  record ByClient(Duid client) implements Indexed {
    @Override
    public String description() {
      return "DUID " + client;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return binding.key().client().equals(client);
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      return search.byClient(client, visitor);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(client.octets());
    }
  }

  record ByRemoteId(RemoteId id) implements Indexed {
    @Override
    public boolean needsRelayData() {
      return true;
    }

    @Override
    public String description() {
      return "remote-ID " + IdentifierText.format(id);
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return binding.remoteIds().contains(id);
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      return search.byRemoteId(id, visitor);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(id.octets());
    }
  }

  /** Matches a remote-ID with any enterprise number. */
  record ByBareRemoteId(Bytes id) implements Indexed {
    @Override
    public boolean needsRelayData() {
      return true;
    }

    @Override
    public String description() {
      return "remote-ID *:" + IdentifierText.format(id);
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return firstMatch(binding).isPresent();
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(id);
    }

    private Optional<RemoteId> firstMatch(BindingDetails binding) {
      return binding.remoteIds().stream()
          .filter(remote -> IdentifierText.withoutEnterprise(remote).equals(id))
          .findFirst();
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      for (RemoteId remote : search.withEachEnterprise(id)) {
        // A binding may have the same ID under several enterprise numbers.
        Visitor once =
            (binding, lease) ->
                !firstMatch(binding).equals(Optional.of(remote)) || visitor.visit(binding, lease);
        if (!search.byRemoteId(remote, once)) {
          return false;
        }
      }
      return true;
    }
  }

  record ByHardwareAddress(Bytes address) implements Scanned {
    static final int MAC_SIZE = 6;

    @Override
    public String description() {
      return (address.size() == MAC_SIZE ? "MAC address " : "hardware address ")
          + IdentifierText.formatHardwareAddress(address);
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return ClientIdentifiers.of(binding).anyHardwareAddress(address::equals);
    }

    @Override
    public List<Bytes> patterns() {
      if (address.size() != MAC_SIZE) {
        return List.of(address);
      }
      byte[] mac = address.toArray();
      byte[] inLinkLocal = {mac[1], mac[2], (byte) 0xff, (byte) 0xfe, mac[3], mac[4], mac[5]};
      return List.of(address, Bytes.wrap(inLinkLocal));
    }
  }

  /** Matches an option of any of the client's relays. */
  record ByRelayOption(String name, int code, Bytes data) implements Scanned {
    @Override
    public boolean needsRelayData() {
      return true;
    }

    @Override
    public String description() {
      return name + " " + IdentifierText.format(data);
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return ClientIdentifiers.of(binding).relayOptions(code).contains(data);
    }

    // With the option header, even a one-octet ID selects few rows.
    @Override
    public List<Bytes> patterns() {
      ByteBuffer option = ByteBuffer.allocate(2 * Short.BYTES + data.size());
      option.putShort((short) code).putShort((short) data.size()).put(data.toArray());
      return List.of(Bytes.wrap(option.array()));
    }
  }

  record ByRelayId(Duid relay) implements Indexed {
    @Override
    public boolean needsRelayData() {
      return true;
    }

    @Override
    public String description() {
      return "relay-ID " + relay;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return binding.relayIds().contains(relay);
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      return search.byRelayId(relay, visitor);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(relay.octets());
    }
  }

  /** Matches the link-address of any of the client's relays. */
  record ByLinkAddress(Ipv6Address address) implements Scanned {
    @Override
    public boolean needsRelayData() {
      return true;
    }

    @Override
    public String description() {
      return "link-address " + address;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return ClientIdentifiers.of(binding).hasLinkAddress(address);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(Bytes.wrap(address.toArray()));
    }
  }

  /** Matches a host name, or its first label if the given name has no dot. */
  record ByHostname(String name) implements Scanned {
    public ByHostname {
      name = normalize(name);
    }

    // Only ASCII letters have case in the DNS (RFC 4343).
    private static String normalize(String name) {
      char[] chars =
          (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toCharArray();
      for (int i = 0; i < chars.length; i++) {
        chars[i] = chars[i] <= 'Z' ? Character.toLowerCase(chars[i]) : chars[i];
      }
      return new String(chars);
    }

    @Override
    public String description() {
      return "host name " + name;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      String stored = normalize(lease.description().hostname());
      return stored.equals(name) || (name.indexOf('.') < 0 && stored.startsWith(name + "."));
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(Bytes.wrap(name.getBytes(StandardCharsets.UTF_8)));
    }
  }
}
