package bindery.routes;

import bindery.base.PrefixTable;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ClientData;
import bindery.wire.DhcpOption;
import bindery.wire.QueryKey;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines which of a relay's links or relay-IDs a binding belongs to, for the subscription to
 * all bindings. Thread-safe.
 *
 * <p>A message does not name its link. So this uses what the server uses: the innermost
 * link-address, else a leased address. A link consists of the connected network around its address
 * (else its /64), and of every link-address that a bulk answer for the link contained. Only a bulk
 * query can place a client that has neither, such as one behind a layer 2 access node.
 */
final class ScopeFilter {
  static final int LEARNED_MAX = 65_536;

  private static final Logger LOG = LoggerFactory.getLogger(ScopeFilter.class);
  private static final int LINK_LENGTH = 64;

  private final Supplier<InterfaceSnapshot> interfaces;

  @GuardedBy("this") private final Map<Ipv6Address, QuerySubject> learned = new HashMap<>();

  @GuardedBy("this") private final Map<Bytes, QuerySubject> relays = new HashMap<>();

  @GuardedBy("this") private PrefixTable<QuerySubject> links = new PrefixTable<>();

  @GuardedBy("this") private Optional<QuerySubject> anyLink = Optional.empty();

  @GuardedBy("this") private boolean hasUnplacedChange;

  ScopeFilter(Supplier<InterfaceSnapshot> interfaces) {
    this.interfaces = interfaces;
  }

  synchronized void select(Set<QuerySubject> subjects) {
    InterfaceSnapshot host = interfaces.get();
    learned.values().retainAll(subjects);
    relays.clear();
    links = new PrefixTable<>();
    anyLink = subjects.stream().filter(QuerySubject::isLink).findFirst();
    for (QuerySubject subject : subjects) {
      if (subject.key() instanceof QueryKey.ByRelayId by) {
        relays.put(by.relay().octets(), subject);
      } else {
        Ipv6Prefix usual = new Ipv6Prefix(subject.link().masked(LINK_LENGTH), LINK_LENGTH);
        links.add(host.network(subject.link()).orElse(usual), subject);
      }
    }
  }

  /** Learns from a binding that a bulk answer contained. */
  synchronized void learn(QuerySubject subject, ClientData data) {
    Optional<RelayHop> nearest = data.relayData().flatMap(RelayData::nearest);
    if (!subject.isLink() || nearest.isEmpty()) {
      return;
    }
    Ipv6Address address = nearest.get().linkAddress();
    if (learned.size() < LEARNED_MAX || learned.containsKey(address)) {
      learned.put(address, subject);
    } else if (!links.longestMatch(address).values().contains(subject)) {
      LOG.warn(
          "event=too_many_link_addresses the clients of this relay have more than {} link-addresses;"
              + " a shared subscription can lose the routes for further ones, such as {}, until the"
              + " next bulk query; select the clients with --relay",
          LEARNED_MAX,
          address);
    }
  }

  /** Returns whether a binding has relay data in which no relay names the link. */
  static boolean lacksLinkAddress(ClientData data) {
    return data.relayData()
        .flatMap(RelayData::nearest)
        .filter(hop -> hop.linkAddress().isUnspecified())
        .isPresent();
  }

  /** Returns the {@link #subjectOf subject} of a change, and notes it if it cannot be placed. */
  synchronized Optional<QuerySubject> subjectOfChange(ClientData data) {
    Optional<QuerySubject> subject = subjectOf(data);
    // A relay whose clients all have a link-address need not query for other routers' clients.
    hasUnplacedChange |=
        subject.isEmpty()
            && anyLink.isPresent()
            && (learned.isEmpty() || learned.containsKey(Ipv6Address.UNSPECIFIED))
            && lacksLinkAddress(data);
    return subject;
  }

  /** Returns whether a change since the last call needs a bulk query to find its link. */
  synchronized boolean takeUnplacedChange() {
    boolean had = hasUnplacedChange;
    hasUnplacedChange = false;
    return had;
  }

  /** Returns the subject that a binding belongs to; empty if its data shows none. */
  synchronized Optional<QuerySubject> subjectOf(ClientData data) {
    Optional<RelayData> relay = data.relayData();
    if (relay.isPresent() && !relays.isEmpty()) {
      Map<Bytes, QuerySubject> own = relays;
      Optional<QuerySubject> byId =
          relay
              .get()
              .find(hop -> relayId(hop).filter(own::containsKey).isPresent())
              .flatMap(ScopeFilter::relayId)
              .map(own::get);
      if (byId.isPresent()) {
        return byId;
      }
    }
    Ipv6Address link =
        relay
            .flatMap(RelayData::nearest)
            .map(RelayHop::linkAddress)
            .orElse(Ipv6Address.UNSPECIFIED);
    PrefixTable<QuerySubject> networks = links;
    if (!link.isUnspecified()) {
      return Optional.ofNullable(learned.get(link))
          .or(() -> networks.longestMatch(link).values().stream().findFirst());
    }
    Optional<QuerySubject> byAddress =
        data.leases().stream()
            .filter(lease -> lease.key().kind() != LeaseKey.Kind.PREFIX)
            .flatMap(
                lease -> networks.longestMatch(lease.key().prefix().address()).values().stream())
            .findFirst();
    if (byAddress.isPresent() || relay.filter(this::isFromThisHost).isEmpty()) {
      return byAddress;
    }
    return learned.containsKey(link) ? Optional.of(learned.get(link)) : anyLink;
  }

  private boolean isFromThisHost(RelayData relay) {
    InterfaceSnapshot host = interfaces.get();
    return host.hasAddress(relay.source())
        || relay.find(hop -> host.hasAddress(hop.peerAddress())).isPresent();
  }

  private static Optional<Bytes> relayId(RelayHop hop) {
    return hop.option(OptionCode.RELAY_ID).map(DhcpOption::data);
  }
}
