package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.RemoteId;
import bindery.store.row.IndexedField;
import bindery.store.row.SearchTerm;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingSearch;
import bindery.store.scan.BindingSearch.Visitor;
import bindery.wire.RelayHop;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Represents one interpretation of a searched value, and specifies how to find its leases. */
interface SearchKey {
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

  /** A key whose stored leases are found without the search index, through another one. */
  interface Indexed extends SearchKey {
    /**
     * Visits each matching lease once, and possibly others. Returns false if the visitor stopped
     * the search.
     */
    boolean search(BindingSearch search, Visitor visitor);
  }

  /**
   * A key whose history records are in the search index. So are its bindings, unless it is also
   * {@link Indexed}. A key that is neither always needs a scan.
   */
  interface WithTerm extends SearchKey {
    SearchTerm term();

    /** Returns a client that may match, although its rows lack the term. */
    default Optional<ByClient> clientWithoutTerm() {
      return Optional.empty();
    }
  }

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

  record ByClient(Duid client) implements Indexed, WithTerm {
    @Override
    public SearchTerm term() {
      return IndexedField.CLIENT.term(client.octets());
    }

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

  record ByRemoteId(RemoteId id) implements Indexed, WithTerm {
    @Override
    public SearchTerm term() {
      return IndexedField.REMOTE_ID.term(id.octets());
    }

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
  record ByBareRemoteId(Bytes id) implements Indexed, WithTerm {
    @Override
    public SearchTerm term() {
      return IndexedField.REMOTE_ID.termOfMainPart(id);
    }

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
      return binding.remoteIds().stream()
          .anyMatch(remote -> IdentifierText.withoutEnterprise(remote).equals(id));
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(id);
    }

    @Override
    public boolean search(BindingSearch search, Visitor visitor) {
      return search.byBareRemoteId(id, visitor);
    }
  }

  record ByHardwareAddress(Bytes address) implements WithTerm {
    static final int MAC_SIZE = 6;

    @Override
    public SearchTerm term() {
      return IndexedField.HARDWARE_ADDRESS.term(address);
    }

    @Override
    public Optional<ByClient> clientWithoutTerm() {
      return Optional.of(new ByClient(IndexedField.ethernetDuid(address)));
    }

    @Override
    public String description() {
      return (address.size() == MAC_SIZE ? "MAC address " : "hardware address ")
          + IdentifierText.formatHardwareAddress(address);
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      return IndexedField.HARDWARE_ADDRESS.valuesOf(binding.identifiers()).contains(address);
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
  record ByRelayOption(String name, IndexedField field, Bytes data) implements WithTerm {
    @Override
    public SearchTerm term() {
      return field.term(data);
    }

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
      return field.valuesOf(binding.identifiers(lease)).contains(data);
    }

    // With the option's length, even a one-octet ID selects few rows.
    @Override
    public List<Bytes> patterns() {
      ByteBuffer option = ByteBuffer.allocate(Short.BYTES + data.size());
      option.putShort((short) data.size()).put(data.toArray());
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

  /** Matches the link-address of any of the client's relays. "::" matches if none has set one. */
  record ByLinkAddress(Ipv6Address address) implements SearchKey {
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
      List<RelayHop> hops = binding.identifiers().hops();
      Predicate<RelayHop> isSame = hop -> hop.linkAddress().equals(address);
      return address.isUnspecified()
          ? !hops.isEmpty() && hops.stream().allMatch(isSame)
          : hops.stream().anyMatch(isSame);
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(Bytes.wrap(address.toArray()));
    }
  }

  /** Matches a host name, or its first label if the given name has no dot. */
  record ByHostname(String name) implements WithTerm {
    public ByHostname {
      name = IndexedField.normalizeHostname(name);
    }

    private boolean isFirstLabel() {
      return name.indexOf('.') < 0;
    }

    private Bytes octets() {
      return Bytes.wrap(name.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public SearchTerm term() {
      IndexedField field = IndexedField.HOSTNAME;
      return isFirstLabel() ? field.termOfMainPart(octets()) : field.term(octets());
    }

    @Override
    public String description() {
      return "host name " + name;
    }

    @Override
    public boolean matches(BindingDetails binding, StoredLease lease) {
      String stored = IndexedField.normalizeHostname(lease.description().hostname());
      return stored.equals(name) || (isFirstLabel() && stored.startsWith(name + "."));
    }

    @Override
    public List<Bytes> patterns() {
      return List.of(octets());
    }
  }
}
