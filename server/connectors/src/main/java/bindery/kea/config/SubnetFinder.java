package bindery.kea.config;

import bindery.base.PrefixTable;
import bindery.kea.syntax.KeaFormatException;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the ID of the subnet to which a lease belongs in a Kea configuration.
 *
 * <p>An address belongs to the subnet that contains it, and a prefix to the subnet of its pool. A
 * prefix outside all pools, such as a reserved one, belongs to the subnet that Kea selects for its
 * relay, or else to the one that contains it. The ID that the lease once had only decides between
 * equal matches, because subnets can be renumbered. Immutable after construction.
 */
public final class SubnetFinder {
  private final PrefixTable<Long> byPrefix = new PrefixTable<>();
  private final PrefixTable<Long> byPool = new PrefixTable<>();
  private final Map<Ipv6Address, Long> byRelay = new HashMap<>();
  private final Map<Bytes, Long> byInterfaceId = new HashMap<>();
  // For each subnet, all subnets of its shared network, or only itself.
  private final Map<Long, List<Long>> networks = new HashMap<>();
  private final List<String> problems;
  private long nextId = 1;

  private SubnetFinder(KeaConfig config, String source) {
    KeaConfigLinks links = KeaConfigReader.read(config, source);
    problems = new ArrayList<>(links.problems());
    if (links.hasConfigBackend()) {
      problems.add(config.origin() + " " + KeaConfigLinks.CONFIG_BACKEND_WARNING);
    }
    // Kea numbers the subnets without an ID in this order.
    for (KeaConfig.Network network : config.networks()) {
      addNetwork(network.subnets()).stream()
          .findFirst()
          .ifPresent(id -> addSelectors(network.selectors(), id));
    }
    config.subnets().forEach(subnet -> addNetwork(List.of(subnet)));
  }

  /** Reads the configuration file, or a saved response to config-get, of the named source. */
  public static SubnetFinder read(Path file, String source) throws IOException, KeaFormatException {
    return new SubnetFinder(
        KeaConfigParser.parseFile(file, included -> {}, KeaConfigParser.SUBNETS_MAX), source);
  }

  /** Returns one message for each part of the configuration that is invalid or was not read. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  private List<Long> addNetwork(List<KeaConfig.Subnet> subnets) {
    List<Long> ids = new ArrayList<>();
    for (KeaConfig.Subnet subnet : subnets) {
      long id = subnet.id() == 0 ? nextId++ : subnet.id();
      var written = subnet.prefix();
      if (id != KeaConfig.Subnet.INVALID_ID
          && written != null
          && networks.putIfAbsent(id, ids) == null) {
        ids.add(id);
        byPrefix.add(written.prefix(), id);
        subnet.pools().forEach(pool -> byPool.add(pool, id));
        addSelectors(subnet.selectors(), id);
      }
    }
    return ids;
  }

  private void addSelectors(KeaConfig.Selectors selectors, long id) {
    selectors.relays().forEach(relay -> byRelay.putIfAbsent(relay, id));
    selectors.interfaceIds().forEach(interfaceId -> byInterfaceId.putIfAbsent(interfaceId, id));
  }

  /**
   * Returns the subnet's ID; empty if no subnet matches.
   *
   * @param relays outermost first; empty if they are unknown
   * @param formerId the ID that the server last reported; 0 if none
   */
  public Optional<Long> find(LeaseKey lease, List<RelayHop> relays, long formerId) {
    List<Long> ofRelay = selectedBy(relays).map(networks::get).orElse(List.of());
    List<Long> matches = List.of();
    if (lease.kind() == LeaseKey.Kind.PREFIX) {
      matches = orElse(containing(byPool, lease.prefix()), ofRelay);
    }
    matches = orElse(matches, containing(byPrefix, lease.prefix()));
    matches = orElse(matches.stream().filter(ofRelay::contains).toList(), matches);
    return matches.contains(formerId) ? Optional.of(formerId) : matches.stream().findFirst();
  }

  // Kea tries the interface-id nearest to the client, and then the link-address.
  private Optional<Long> selectedBy(List<RelayHop> relays) {
    if (relays.isEmpty()) {
      return Optional.empty();
    }
    Ipv6Address link = RelayData.nearest(relays, RelayHop::linkAddress).linkAddress();
    return relays.stream()
        .flatMap(hop -> hop.option(OptionCode.INTERFACE_ID).stream())
        .reduce((outer, inner) -> inner)
        .map(option -> byInterfaceId.get(option.data()))
        .or(() -> Optional.ofNullable(byRelay.get(link)))
        .or(() -> byPrefix.longestMatch(link).values().stream().findFirst());
  }

  private static List<Long> containing(PrefixTable<Long> table, Ipv6Prefix prefix) {
    List<Long> ids = new ArrayList<>();
    table.forEachContaining(prefix, (length, id) -> ids.add(id));
    return ids;
  }

  private static List<Long> orElse(List<Long> preferred, List<Long> fallback) {
    return preferred.isEmpty() ? fallback : preferred;
  }
}
