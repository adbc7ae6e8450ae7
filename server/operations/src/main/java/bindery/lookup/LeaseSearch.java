package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.history.LeaseTimeline;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.SubscriberTimelineReader;
import bindery.store.row.SearchTerm;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingDetails.LeaseDetails;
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
 * Finds the current and past leases for all interpretations of one value. It is immutable: each
 * read returns what it has matched.
 */
final class LeaseSearch {
  private static final int CLIENTS_MAX = 100_000;

  private final List<SearchKey> keys;
  private final boolean isIndexed;

  /**
   * Holds the periods that a search has found.
   *
   * @param matches what the stored leases and these periods have matched
   * @param omitsPeriodWithoutRelayData true if a matching client also had a period without a line
   *     during the time range, which did not match
   */
  record History(
      LeaseTimeline timeline, SearchMatches matches, boolean omitsPeriodWithoutRelayData) {}

  private LeaseSearch(List<SearchKey> keys, boolean isIndexed) {
    this.keys = keys;
    this.isIndexed = isIndexed;
  }

  static LeaseSearch ofAddress(Ipv6Prefix address) {
    return new LeaseSearch(List.of(new SearchKey.ByPrefix(address)), false);
  }

  /**
   * Plans a search. Without a search index, it avoids a scan for the DUID of a stored client.
   *
   * @param bindings a snapshot that may be older than those that the search reads
   * @param mayNarrow true if the caller has not said what kind of value it is
   */
  static LeaseSearch plan(List<SearchKey> keys, BindingSearch bindings, boolean mayNarrow) {
    boolean isIndexed = bindings.hasSearchIndex();
    return new LeaseSearch(
        mayNarrow && !isIndexed && isStoredClient(keys, bindings)
            ? keys.stream().filter(SearchKey.Indexed.class::isInstance).toList()
            : keys,
        isIndexed);
  }

  private static boolean isStoredClient(List<SearchKey> keys, BindingSearch bindings) {
    return keys.stream().noneMatch(SearchKey.ByHardwareAddress.class::isInstance)
        && keys.stream()
            .anyMatch(
                key ->
                    key instanceof SearchKey.ByClient client
                        && !client.search(bindings, (binding, lease) -> false));
  }

  /** Returns true if the search index was complete when the search was planned. */
  boolean isIndexed() {
    return isIndexed;
  }

  /** Returns the address or prefix, if the value is nothing else. */
  Optional<Ipv6Prefix> address() {
    return keys.size() == 1 && keys.get(0) instanceof SearchKey.ByPrefix key
        ? Optional.of(key.prefix())
        : Optional.empty();
  }

  /** Returns true if finding the current leases scans all bindings. */
  boolean needsScan() {
    return keys.stream().anyMatch(key -> needsScan(key, isIndexed));
  }

  private static boolean needsScan(SearchKey key, boolean hasSearchIndex) {
    return !(key instanceof SearchKey.Indexed)
        && !(hasSearchIndex && key instanceof SearchKey.WithTerm);
  }

  /** Returns true if reading the history scans its records. */
  boolean needsHistoryScan() {
    return !isIndexed && address().isEmpty();
  }

  List<String> interpretations() {
    return keys.stream().map(SearchKey::description).toList();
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

  /** Visits each stored lease that matches, including expired ones, until the visitor stops. */
  SearchMatches visit(BindingSearch bindings, BindingSearch.Visitor visitor) {
    MatchCollector collector = new MatchCollector(visitor);
    List<SearchKey> scanned = new ArrayList<>();
    // This order does not depend on the search index, so neither does the list of matched keys.
    List<SearchKey> ordered = new ArrayList<>(keys);
    ordered.sort(Comparator.comparing(key -> !(key instanceof SearchKey.Indexed)));
    for (SearchKey key : ordered) {
      if (needsScan(key, bindings.hasSearchIndex())) {
        scanned.add(key);
      } else if (visitIndex(key, bindings, collector)) {
        collector.searched.add(key);
      } else {
        return collector.result();
      }
    }
    if (scanned.stream().anyMatch(key -> key.patterns().isEmpty())) {
      bindings.all(collector);
    } else if (!scanned.isEmpty()) {
      bindings.containing(patterns(scanned.stream()), collector);
    }
    return collector.result();
  }

  private static boolean visitIndex(
      SearchKey key, BindingSearch bindings, BindingSearch.Visitor visitor) {
    BindingSearch.Visitor matching =
        (binding, lease) -> !key.matches(binding, lease.stored()) || visitor.visit(binding, lease);
    if (key instanceof SearchKey.Indexed indexed) {
      return indexed.search(bindings, matching);
    }
    SearchKey.WithTerm value = (SearchKey.WithTerm) key;
    SearchKey.ByClient client = value.clientWithoutTerm().orElse(null);
    if (client == null) {
      return bindings.byTerm(value.term(), matching);
    }
    return client.search(bindings, matching)
        && bindings.byTerm(
            value.term(),
            (binding, lease) ->
                client.matches(binding, lease.stored()) || matching.visit(binding, lease));
  }

  /**
   * Reads the history. Times are seconds since 2000.
   *
   * @param current the stored leases that match in the same snapshot
   */
  History history(SearchMatches current, StoreView view, long from, long to, ScanPacer pacer) {
    if (address().isPresent()) {
      return new History(view.timeline(address().orElseThrow(), from, to), current, false);
    }
    Set<SearchKey> matched = new HashSet<>(current.matchedKeys());
    Set<Duid> matchedClients = new HashSet<>();
    Set<Duid> clientsWithoutRelayData = new HashSet<>();
    SubscriberTimelineReader reader =
        view.subscriberTimeline(
            period -> {
              Optional<SearchKey> key = firstMatch(period);
              Duid client = period.binding().client();
              if (key.isPresent()) {
                matched.add(key.get());
                addBounded(matchedClients, client);
              } else if (period.relayData().isEmpty()
                  && period.since() <= to
                  && period.until() >= from) {
                addBounded(clientsWithoutRelayData, client);
              }
              return key.isPresent();
            });
    current.stored().forEach(reader::add);
    if (view.hasSearchIndex()) {
      List<SearchTerm> terms =
          keysOf(SearchKey.WithTerm.class)
              .flatMap(key -> Stream.concat(Stream.of(key), key.clientWithoutTerm().stream()))
              .map(SearchKey.WithTerm::term)
              .toList();
      List<Ipv6Prefix> prefixes =
          keysOf(SearchKey.ByPrefix.class).map(SearchKey.ByPrefix::prefix).toList();
      reader.search(terms, prefixes, from, to, pacer::onRow);
    } else {
      reader.scan(patterns(keys.stream()), from, to, pacer::onRow);
    }
    LeaseTimeline timeline = reader.read(from, to);
    return new History(
        timeline,
        new SearchMatches(keys, matched, current.stored(), current.lastValidEnd()),
        Stream.concat(matchedClients.stream(), current.stored().values().stream())
            .anyMatch(clientsWithoutRelayData::contains));
  }

  private <T extends SearchKey> Stream<T> keysOf(Class<T> type) {
    return keys.stream().filter(type::isInstance).map(type::cast);
  }

  /**
   * Like {@link #history}, but finds no ended lease. Only the sources' unknown times are reliable.
   *
   * @param earlier the stored leases that matched in this snapshot or an earlier one
   */
  LeaseTimeline coverage(SearchMatches earlier, StoreView view, long from, long to) {
    SubscriberTimelineReader reader =
        view.subscriberTimeline(period -> firstMatch(period).isPresent());
    earlier.stored().forEach(reader::add);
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

  private static void addBounded(Set<Duid> clients, Duid client) {
    if (clients.size() < CLIENTS_MAX) {
      clients.add(client);
    }
  }

  private Optional<SearchKey> firstMatch(Period period) {
    return firstMatch(
        keys,
        bindingOf(period),
        new StoredLease(
            period.lease(), period.until(), period.until(), period.cltt(), period.description()));
  }

  /** Returns the binding as it was during a period, without its leases. */
  static BindingDetails bindingOf(Period period) {
    return new BindingDetails(
        period.binding(),
        period.hardwareAddress(),
        period.relayData(),
        period.relayIds(),
        period.remoteIds(),
        List.of());
  }

  private static Optional<SearchKey> firstMatch(
      List<SearchKey> candidates, BindingDetails binding, StoredLease lease) {
    return candidates.stream().filter(key -> key.matches(binding, lease)).findFirst();
  }

  /**
   * Passes each matching lease to a visitor once. A lease is reported for the first key that finds
   * it, so no set of results is needed.
   */
  private final class MatchCollector implements BindingSearch.Visitor {
    private final BindingSearch.Visitor visitor;
    private final List<SearchKey> searched = new ArrayList<>();
    private final Set<SearchKey> matched = new HashSet<>();
    private final Map<LeaseKey, Duid> stored = new LinkedHashMap<>();
    private long lastValidEnd = Long.MIN_VALUE;

    MatchCollector(BindingSearch.Visitor visitor) {
      this.visitor = visitor;
    }

    @Override
    public boolean visit(BindingDetails binding, LeaseDetails lease) {
      if (matches(searched, binding, lease.stored()) || !matches(keys, binding, lease.stored())) {
        return true;
      }
      // One more than a timeline reads is enough.
      if (stored.size() <= SubscriberTimelineReader.LEASES_MAX) {
        stored.put(lease.stored().key(), binding.key().client());
      }
      lastValidEnd = Math.max(lastValidEnd, lease.stored().validEnd());
      return visitor.visit(binding, lease);
    }

    private boolean matches(List<SearchKey> candidates, BindingDetails binding, StoredLease lease) {
      Optional<SearchKey> first = firstMatch(candidates, binding, lease);
      first.ifPresent(matched::add);
      return first.isPresent();
    }

    SearchMatches result() {
      return new SearchMatches(keys, matched, stored, lastValidEnd);
    }
  }
}
