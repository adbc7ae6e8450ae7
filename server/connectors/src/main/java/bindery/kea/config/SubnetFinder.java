package bindery.kea.config;

import bindery.base.PrefixTable;
import bindery.kea.syntax.KeaFormatException;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.wire.RelayHop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the ID of the subnet to which a lease belongs in a Kea configuration.
 *
 * <p>An address belongs to the subnet that contains it. Kea renews a prefix only under a subnet
 * that it selects for the client, and a reserved prefix can lie in any pool or in none. So for a
 * prefix, the relay counts more than the pool. The ID that the lease once had never decides alone,
 * because subnets can be renumbered. Immutable after construction.
 */
public final class SubnetFinder {
  private final PrefixTable<Long> byPrefix = new PrefixTable<>();
  private final PrefixTable<Long> byPool = new PrefixTable<>();
  private final Map<Ipv6Address, List<Long>> byRelay = new HashMap<>();
  private final Map<Bytes, List<Long>> byInterfaceId = new HashMap<>();
  private final Set<Long> requiringClass = new HashSet<>();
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
      List<Long> ids = addNetwork(network.subnets());
      ids.forEach(id -> addSelectors(network.selectors(), id));
      if (network.settings().requiresClass()) {
        requiringClass.addAll(ids);
      }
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
        if (subnet.settings().requiresClass()) {
          requiringClass.add(id);
        }
      }
    }
    return ids;
  }

  private void addSelectors(KeaConfig.Selectors selectors, long id) {
    for (Ipv6Address relay : selectors.relays()) {
      byRelay.computeIfAbsent(relay, key -> new ArrayList<>()).add(id);
    }
    for (Bytes interfaceId : selectors.interfaceIds()) {
      byInterfaceId.computeIfAbsent(interfaceId, key -> new ArrayList<>()).add(id);
    }
  }

  /**
   * Returns the subnet's ID; empty if no subnet matches.
   *
   * @param relays outermost first; empty if they are unknown
   * @param formerId the ID that the server last reported; 0 if none
   */
  public Optional<Long> find(LeaseKey lease, List<RelayHop> relays, long formerId) {
    List<Long> selectable = selectableFor(relays);
    List<Long> enclosing = containing(byPrefix, lease.prefix());
    List<Long> former = List.of(formerId);
    List<Long> matches;
    if (lease.kind() == LeaseKey.Kind.PREFIX) {
      List<Long> ofPool = containing(byPool, lease.prefix());
      matches =
          firstNonEmpty(
              List.of(
                  both(ofPool, selectable),
                  both(former, selectable),
                  both(former, ofPool), // a hook chose the subnet, or the relay data is outdated
                  selectable,
                  ofPool,
                  enclosing));
    } else {
      matches = firstNonEmpty(List.of(both(enclosing, selectable), enclosing));
    }
    return matches.contains(formerId) ? Optional.of(formerId) : matches.stream().findFirst();
  }

  /**
   * Returns the subnets that Kea could select for some client of these relays, with their shared
   * networks. Kea tries the innermost relay's interface-id, then the relay addresses, and then the
   * subnets' prefixes. It skips a subnet whose class the client lacks, and the cluster stores no
   * classes.
   */
  private List<Long> selectableFor(List<RelayHop> relays) {
    if (relays.isEmpty()) {
      return List.of();
    }
    List<List<Long>> steps = new ArrayList<>();
    relays
        .get(relays.size() - 1)
        .option(OptionCode.INTERFACE_ID)
        .ifPresent(option -> steps.add(byInterfaceId.getOrDefault(option.data(), List.of())));
    relays.stream()
        .map(RelayHop::linkAddress)
        .filter(link -> !link.isUnspecified() && !link.isLinkLocal())
        .reduce((outer, inner) -> inner)
        .ifPresent(
            link -> {
              steps.add(byRelay.getOrDefault(link, List.of()));
              steps.add(containing(byPrefix, LeaseKey.ofAddress(link).prefix()));
            });
    Set<Long> selectable = new LinkedHashSet<>();
    for (List<Long> step : steps) {
      for (long id : step) {
        if (!selectable.contains(id)) {
          selectable.addAll(networks.getOrDefault(id, List.of()));
        }
      }
      if (!requiringClass.containsAll(step)) {
        break;
      }
    }
    return List.copyOf(selectable);
  }

  private static List<Long> containing(PrefixTable<Long> table, Ipv6Prefix prefix) {
    List<Long> ids = new ArrayList<>();
    table.forEachContaining(prefix, (length, id) -> ids.add(id));
    return ids;
  }

  private static List<Long> both(List<Long> ids, List<Long> others) {
    return ids.stream().filter(others::contains).toList();
  }

  private static List<Long> firstNonEmpty(List<List<Long>> choices) {
    return choices.stream().filter(ids -> !ids.isEmpty()).findFirst().orElse(List.of());
  }
}
