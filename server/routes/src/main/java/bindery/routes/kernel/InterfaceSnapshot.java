package bindery.routes.kernel;

import bindery.base.PrefixTable;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds an immutable snapshot of this host's network interfaces, and finds the interface for a
 * name, an index or a link-address.
 */
public final class InterfaceSnapshot {
  private final List<HostInterface> devices;
  private final Map<String, HostInterface> byName = new HashMap<>();
  private final Map<Integer, HostInterface> byIndex = new HashMap<>();
  private final Map<Ipv6Address, List<HostInterface>> owners = new HashMap<>();
  private final Map<Ipv6Address, HostInterface> byPeer = new HashMap<>();
  private final PrefixTable<HostInterface> networks = new PrefixTable<>();
  private final Set<Ipv6Address> shared = new HashSet<>();
  private final Map<Integer, Long> createdAfter = new HashMap<>();

  // The interfaces that changed while they had no carrier, and still have none. Other carriers are
  // not tracked, so that a flapping port does not cause all routes to be calculated again.
  private final Set<String> awaitingCarrier = new HashSet<>();

  public InterfaceSnapshot(List<HostInterface> devices) {
    this.devices = List.copyOf(devices);
    for (HostInterface device : devices) {
      byName.put(device.name(), device);
      byIndex.put(device.index(), device);
      if (device.isUp() && !device.peer().isUnspecified()) {
        byPeer.put(device.peer(), device);
      }
      for (HostInterface.Address address : device.addresses()) {
        List<HostInterface> others =
            owners.computeIfAbsent(address.address(), key -> new ArrayList<>(1));
        if (device.canRoute()) {
          others.add(device);
          networks.add(address.network(), device);
        }
        if (others.size() > 1) {
          shared.add(address.address());
        }
      }
    }
  }

  /**
   * Creates the snapshot that follows another.
   *
   * @param second when the previous snapshot was last known to be current
   */
  public InterfaceSnapshot(InterfaceListing listing, InterfaceSnapshot previous, long second) {
    this(listing.devices());
    previous.shared.stream().filter(owners::containsKey).forEach(shared::add);
    for (HostInterface device : devices) {
      createdAfter.put(
          device.index(),
          previous.byIndex.containsKey(device.index()) ? previous.createdAfter(device) : second);
      String name = device.name();
      if (listing.withoutCarrier().contains(name)
          && (previous.awaitingCarrier.contains(name)
              || !device.equals(previous.byName.get(name)))) {
        awaitingCarrier.add(name);
      }
    }
  }

  /** Returns whether a later listing has no change that can affect a route. */
  boolean isCurrent(InterfaceListing listing) {
    return listing.devices().equals(devices)
        && listing.withoutCarrier().containsAll(awaitingCarrier);
  }

  /**
   * Returns whether an interface may lack addresses only because it is down: it is administratively
   * down, or has had no carrier since its last change. Network managers remove the addresses of a
   * port that loses its carrier.
   */
  public boolean isDown(HostInterface device) {
    return !device.isUp() || awaitingCarrier.contains(device.name());
  }

  public List<HostInterface> devices() {
    return devices;
  }

  public boolean hasAddress(Ipv6Address address) {
    return owners.containsKey(address);
  }

  public boolean hasAddressIn(Ipv6Prefix network) {
    return owners.keySet().stream().anyMatch(network::contains);
  }

  /** Returns whether several interfaces have this address, or had it in an earlier snapshot. */
  public boolean isShared(Ipv6Address address) {
    return shared.contains(address);
  }

  /** Returns a time at which the interface did not exist yet; {@code Long.MIN_VALUE} if unknown. */
  public long createdAfter(HostInterface device) {
    return createdAfter.getOrDefault(device.index(), Long.MIN_VALUE);
  }

  /**
   * Returns the interfaces that have this address, else those on the smallest network with it. If
   * they all share one link, as a port and its macvlans do, returns only the port.
   */
  public List<HostInterface> onLink(Ipv6Address address) {
    List<HostInterface> own = owners.get(address);
    List<HostInterface> found =
        own == null ? networks.longestMatch(address).values().stream().distinct().toList() : own;
    if (found.size() < 2) {
      return found;
    }
    HostInterface port = portOf(found.get(0));
    return found.stream().allMatch(device -> portOf(device).index() == port.index())
        ? List.of(port)
        : found;
  }

  /** Returns the port to which connected routes send an address; empty unless there is just one. */
  public Optional<HostInterface> connectedPort(Ipv6Address address) {
    List<HostInterface> found = networks.longestMatch(address).values();
    return found.stream()
        .findFirst()
        .map(this::portOf)
        .filter(port -> found.stream().allMatch(device -> portOf(device).index() == port.index()));
  }

  /** Returns the ports on the smallest network with this address, whichever has the address. */
  public List<HostInterface> portsOnNetwork(Ipv6Address address) {
    return networks.longestMatch(address).values().stream().map(this::portOf).distinct().toList();
  }

  /** Returns a PPP session whose other end has this link-local address. */
  public Optional<HostInterface> findByPeer(Ipv6Address address) {
    return Optional.ofNullable(byPeer.get(address));
  }

  /** Returns the parent of a macvlan or ipvlan, and any other interface itself. */
  public HostInterface portOf(HostInterface device) {
    return findByName(device.parent())
        .filter(parent -> parent.canRoute() && parent.table() == device.table())
        .orElse(device);
  }

  /** Returns the smallest connected network that contains the address. */
  public Optional<Ipv6Prefix> network(Ipv6Address address) {
    int length = networks.longestMatch(address).length();
    return length < 0
        ? Optional.empty()
        : Optional.of(new Ipv6Prefix(address.masked(length), length));
  }

  public Optional<HostInterface> findByName(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * Returns the word for an interface in a line for {@code ip -batch}. No interface has index 0, so
   * ip refuses the line if the interface has disappeared.
   */
  String batchName(String name) {
    return HostInterface.batchName(name, findByName(name).map(HostInterface::index).orElse(0));
  }

  /** Returns the routing table of an interface; the main table if there is no such interface. */
  public long table(String name) {
    return findByName(name).map(HostInterface::table).orElse(Route.MAIN_TABLE);
  }

  /** Returns the interface whose name or else whose index is this Interface-ID. */
  public Optional<HostInterface> findById(@Nullable Bytes interfaceId) {
    return interfaceId == null
        ? Optional.empty()
        : findByNameId(interfaceId).or(() -> findByIndexId(interfaceId));
  }

  /** Returns the interface whose name is this Interface-ID. */
  public Optional<HostInterface> findByNameId(Bytes interfaceId) {
    return findByName(new String(interfaceId.toArray(), StandardCharsets.UTF_8));
  }

  /** Returns the interface whose index is this Interface-ID, in host byte order. */
  private Optional<HostInterface> findByIndexId(Bytes interfaceId) {
    if (interfaceId.size() != Integer.BYTES) {
      return Optional.empty();
    }
    int index = ByteBuffer.wrap(interfaceId.toArray()).order(ByteOrder.nativeOrder()).getInt();
    return Optional.ofNullable(byIndex.get(index));
  }

  /**
   * Returns one address of each connected network, by which its link can be queried.
   *
   * @param only restricts the result to this interface; empty for all interfaces
   */
  public List<Ipv6Address> links(Optional<String> only) {
    Set<Ipv6Prefix> seen = new HashSet<>();
    return devices.stream()
        .filter(device -> device.isUp() && device.kind() != HostInterface.Kind.LOOPBACK)
        .filter(device -> only.map(device.name()::equals).orElse(true))
        .flatMap(device -> device.addresses().stream())
        .filter(address -> seen.add(address.network()))
        .map(HostInterface.Address::address)
        .toList();
  }
}
