package bindery.routes;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.OptionCode;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Defines which bindings a relay queries: those of its relay-IDs or its links.
 *
 * @param requestor the DUID that it queries with
 * @param relays the relay-IDs that it sends; most relays on Linux send none
 * @param links an address on each link to query; if this and the relay-IDs are empty, the current
 *     links of this host are queried
 */
public record RelayScope(Duid requestor, List<Duid> relays, List<Ipv6Address> links) {
  private static final Set<Integer> OPTIONS =
      Set.of(OptionCode.LQ_RELAY_DATA, OptionCode.LQ_BASE_TIME);

  public RelayScope {
    relays = List.copyOf(relays);
    links = List.copyOf(links);
  }

  /**
   * Returns the subjects to query, in order.
   *
   * @param device the interface of all clients; empty if there are several
   */
  Set<QuerySubject> subjects(InterfaceSnapshot host, Optional<String> device) {
    Set<QuerySubject> subjects = new LinkedHashSet<>();
    relays.forEach(relay -> subjects.add(QuerySubject.ofRelay(relay)));
    (relays.isEmpty() && links.isEmpty() ? host.links(device) : links)
        .forEach(link -> subjects.add(QuerySubject.ofLink(link)));
    return subjects;
  }

  LeaseQuery query(QuerySubject subject, boolean wantsBaseTime) {
    return (subject.isLink()
            ? LeaseQuery.byLink(0, requestor, subject.link())
            : LeaseQuery.of(0, requestor, subject.key()))
        .requesting(wantsBaseTime ? OPTIONS : Set.of(OptionCode.LQ_RELAY_DATA));
  }

  /** Returns the query for the client that holds a prefix, on any link. */
  LeaseQuery holderQuery(Ipv6Prefix prefix) {
    return LeaseQuery.of(0, requestor, new QueryKey.ByAddress(prefix.address()))
        .requesting(OPTIONS);
  }

  /** Returns the query for one customer's bindings, on any link. */
  LeaseQuery lookup(QueryKey key) {
    return LeaseQuery.of(0, requestor, key).requesting(Set.of(OptionCode.LQ_RELAY_DATA));
  }

  /** Returns the subscription to one subject, or to all bindings if there is none. */
  ActiveQuery subscription(Optional<QuerySubject> subject) {
    return subject
        .map(one -> ActiveQuery.of(query(one, true)))
        .orElseGet(() -> ActiveQuery.ofAll(0, requestor).requesting(OPTIONS));
  }
}
