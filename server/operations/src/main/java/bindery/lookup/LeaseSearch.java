package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.history.LeaseTimeline;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.SubscriberTimelineReader;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingSearch;
import bindery.store.scan.BytePattern;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the current and past leases for all interpretations of one value, and remembers which of
 * them matched. Serves one lookup.
 */
final class LeaseSearch {
  private static final int CLIENTS_MAX = 100_000;

  private final List<SearchKey> keys;
  private final Set<SearchKey> matched = new HashSet<>();
  // The stored leases that matched, and their clients. One more than a timeline reads is enough.
  private final Map<LeaseKey, Duid> stored = new LinkedHashMap<>();
  private long lastValidEnd = Long.MIN_VALUE;

  // The clients of the timeline's leases that matched at any time, and those that held one of these
  // leases without relay data during the timeline's range.
  private final Set<Duid> matchedClients = new HashSet<>();
  private final Set<Duid> clientsWithoutRelayData = new HashSet<>();

  LeaseSearch(List<SearchKey> keys) {
    this.keys = keys;
  }

  /** Returns the address or prefix, if the value is nothing else. */
  Optional<Ipv6Prefix> address() {
    return keys.size() == 1 && keys.get(0) instanceof SearchKey.ByPrefix key
        ? Optional.of(key.prefix())
        : Optional.empty();
  }

  /** Returns true if finding the current leases scans all bindings. */
  boolean needsScan() {
    return keys.stream().anyMatch(SearchKey.Scanned.class::isInstance);
  }

  /** Returns a search without a scan if the value is the DUID of a stored client; else this one. */
  LeaseSearch narrowed(BindingSearch bindings) {
    boolean isClient =
        keys.stream().noneMatch(SearchKey.ByHardwareAddress.class::isInstance)
            && keys.stream()
                .anyMatch(
                    key ->
                        key instanceof SearchKey.ByClient client
                            && !client.search(bindings, (binding, lease) -> false));
    return isClient
        ? new LeaseSearch(keys.stream().filter(SearchKey.Indexed.class::isInstance).toList())
        : this;
  }

  List<String> interpretations() {
    return keys.stream().map(SearchKey::description).toList();
  }

  List<String> matched() {
    return keys.stream().filter(matched::contains).map(SearchKey::description).toList();
  }

  /** Returns true if the value may be a line or relay, and has matched nothing else. */
  boolean dependsOnRelayData() {
    return keys.stream().anyMatch(SearchKey::needsRelayData)
        && matched.stream().allMatch(SearchKey::needsRelayData);
  }

  /**
   * Lists the identifiers that find a lease without relay data, for advice. Omits what the user has
   * most likely just typed, which is the first interpretation of the value.
   */
  String otherIdentifiers() {
    SearchKey typed = keys.get(0);
    if (typed instanceof SearchKey.ByHardwareAddress) {
      return "address, DUID or host name";
    } else if (typed instanceof SearchKey.ByClient) {
      return "address, MAC address or host name";
    } else if (typed instanceof SearchKey.ByHostname) {
      return "address, DUID or MAC address";
    } else if (typed instanceof PartialValue) {
      return "address or DUID";
    }
    return "address, DUID, MAC address or host name";
  }

  /** Returns true if a {@link #visit} found a lease that is live at that second since 2000. */
  boolean hasFoundLiveLease(long now) {
    return lastValidEnd > now;
  }

  /** Returns true if the {@link #timeline} omits a period that a matching client had no line in. */
  boolean hasOmittedPeriodWithoutRelayData() {
    return Stream.concat(matchedClients.stream(), stored.values().stream())
        .anyMatch(clientsWithoutRelayData::contains);
  }

  /** Visits each stored lease that matches, including expired ones. */
  void visit(BindingSearch bindings, BindingSearch.Visitor visitor) {
    // A lease is reported for the first key that matches it, so no set of results is needed.
    List<SearchKey> searched = new ArrayList<>();
    BindingSearch.Visitor once =
        (binding, lease) -> {
          if (matches(searched, binding, lease.stored())
              || !matches(keys, binding, lease.stored())) {
            return true;
          }
          if (stored.size() <= SubscriberTimelineReader.LEASES_MAX) {
            stored.put(lease.stored().key(), binding.key().client());
          }
          lastValidEnd = Math.max(lastValidEnd, lease.stored().validEnd());
          return visitor.visit(binding, lease);
        };
    for (SearchKey key : keys) {
      if (key instanceof SearchKey.Indexed indexed) {
        if (!indexed.search(bindings, once)) {
          return;
        }
        searched.add(key);
      }
    }
    List<SearchKey> scanned = keys.stream().filter(SearchKey.Scanned.class::isInstance).toList();
    if (scanned.stream().anyMatch(key -> key.patterns().isEmpty())) {
      bindings.all(once);
    } else if (!scanned.isEmpty()) {
      bindings.containing(patterns(scanned.stream()), once);
    }
  }

  /**
   * Reads the timeline, after a {@link #visit} of the same snapshot unless this is an address.
   * Times are seconds since 2000.
   */
  LeaseTimeline timeline(StoreView view, long from, long to, ScanPacer pacer) {
    if (address().isPresent()) {
      return view.timeline(address().orElseThrow(), from, to);
    }
    SubscriberTimelineReader reader =
        view.subscriberTimeline(period -> matchesAndNote(period, from, to));
    stored.forEach(reader::add);
    reader.scan(patterns(keys.stream()), from, to, pacer::onRow);
    return reader.read(from, to);
  }

  /** Like {@link #timeline}, but without a scan. Only the sources' unknown times are reliable. */
  LeaseTimeline coverage(StoreView view, long from, long to) {
    SubscriberTimelineReader reader = view.subscriberTimeline(this::matches);
    stored.forEach(reader::add);
    return reader.read(from, to);
  }

  // Each pattern costs a scan of every row, and one that contains another adds no candidate.
  private static List<BytePattern> patterns(Stream<SearchKey> keys) {
    List<BytePattern> patterns = new ArrayList<>();
    for (Bytes sequence :
        keys.flatMap(key -> key.patterns().stream())
            .sorted(Comparator.comparingInt(Bytes::size))
            .toList()) {
      if (!BytePattern.anyOccursIn(patterns, sequence.toArray(), sequence.size())) {
        patterns.add(new BytePattern(sequence));
      }
    }
    return patterns;
  }

  private boolean matchesAndNote(Period period, long from, long to) {
    boolean isMatch = matches(period);
    Duid client = period.binding().client();
    if (isMatch) {
      addBounded(matchedClients, client);
    } else if (period.relayData().isEmpty() && period.since() <= to && period.until() >= from) {
      addBounded(clientsWithoutRelayData, client);
    }
    return isMatch;
  }

  private static void addBounded(Set<Duid> clients, Duid client) {
    if (clients.size() < CLIENTS_MAX) {
      clients.add(client);
    }
  }

  private boolean matches(Period period) {
    return matches(
        keys,
        new BindingDetails(
            period.binding(),
            period.hardwareAddress(),
            period.relayData(),
            period.relayIds(),
            period.remoteIds(),
            List.of()),
        new StoredLease(
            period.lease(), period.until(), period.until(), period.cltt(), period.description()));
  }

  private boolean matches(List<SearchKey> candidates, BindingDetails binding, StoredLease lease) {
    Optional<SearchKey> first =
        candidates.stream().filter(key -> key.matches(binding, lease)).findFirst();
    first.ifPresent(matched::add);
    return first.isPresent();
  }
}
