package bindery.routes;

import bindery.base.NextHopRule;
import bindery.base.NextHopRule.LeasedAddress;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.routes.kernel.Expiry;
import bindery.wire.ClientData;
import bindery.wire.DhcpOption;
import bindery.wire.MalformedMessageException;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parts of a binding that locate its client: the relay path or the leased addresses. It
 * is independent of this host's interfaces, so routes can be recomputed when those change.
 *
 * @param hops the relays, the one nearest to the server first; empty without readable relay data
 * @param addresses the client's leased addresses, the one that expires last first; only kept if no
 *     hop has a link-address
 * @param lastExchange the second of the client's last exchange, on the caller's clock
 */
record ClientLocation(List<Hop> hops, List<LeasedAddress> addresses, long lastExchange) {
  // An Interface-ID that is longer than any interface name is cut to this size.
  private static final int INTERFACE_ID_SIZE_MAX = 16;

  /**
   * One relay on the path.
   *
   * @param sender the source address of this relay's own message, as the next receiver saw it
   * @param interfaceId null if the relay sent none
   * @param hasOwnRelayId whether it carries a relay-ID of this host
   */
  record Hop(
      Ipv6Address sender,
      Ipv6Address link,
      Ipv6Address peer,
      @Nullable Bytes interfaceId,
      boolean hasOwnRelayId) {
    // The sender does not count, because Kea does not store it.
    private boolean isSameAs(Hop other) {
      return link.equals(other.link)
          && peer.equals(other.peer)
          && Objects.equals(interfaceId, other.interfaceId)
          && hasOwnRelayId == other.hasOwnRelayId;
    }
  }

  /** Extracts the location, given the relay-IDs of this host. */
  static ClientLocation of(ClientData data, List<Duid> relayIds, long now) {
    List<Hop> hops = data.relayData().map(relay -> hops(relay, relayIds)).orElse(List.of());
    return new ClientLocation(
        hops, hasLinkAddress(hops) ? List.of() : addresses(data, now), now - data.cltAge());
  }

  private static boolean hasLinkAddress(List<Hop> hops) {
    return !hops.isEmpty() && !RelayData.nearest(hops, Hop::link).link().isUnspecified();
  }

  /** Returns whether there are relays, but none names the link, as with a layer 2 access node. */
  boolean lacksLinkAddress() {
    return !hops.isEmpty() && !hasLinkAddress(hops);
  }

  private static List<LeasedAddress> addresses(ClientData data, long now) {
    return NextHopRule.rank(
        data.leases().stream()
            .filter(
                lease -> lease.key().kind() != LeaseKey.Kind.PREFIX && lease.validLifetime() > 0)
            .map(
                lease ->
                    new LeasedAddress(
                        lease.key().prefix().address(), Expiry.of(lease.validLifetime(), now))));
  }

  private static List<Hop> hops(RelayData relay, List<Duid> relayIds) {
    List<Hop> hops = new ArrayList<>();
    Ipv6Address sender = relay.source();
    try {
      for (RelayHop hop : relay.hops()) {
        Optional<Bytes> relayId = hop.option(OptionCode.RELAY_ID).map(DhcpOption::data);
        hops.add(
            new Hop(
                sender,
                hop.linkAddress(),
                hop.peerAddress(),
                hop.option(OptionCode.INTERFACE_ID).map(ClientLocation::interfaceId).orElse(null),
                relayId.isPresent()
                    && relayIds.stream().anyMatch(own -> own.octets().equals(relayId.get()))));
        sender = hop.peerAddress();
      }
    } catch (MalformedMessageException e) {
      return List.of();
    }
    return List.copyOf(hops);
  }

  private static Bytes interfaceId(DhcpOption option) {
    byte[] bytes = option.data().toArray();
    return Bytes.of(Arrays.copyOf(bytes, Math.min(bytes.length, INTERFACE_ID_SIZE_MAX)));
  }

  /** Returns whether both locations have the same relays, ports and peers. */
  boolean hasSamePath(ClientLocation other) {
    return hops.size() == other.hops.size()
        && IntStream.range(0, hops.size()).allMatch(i -> hops.get(i).isSameAs(other.hops.get(i)));
  }

  /** Returns the innermost hop with a link-address (RFC 8415 13.1), else the innermost hop. */
  Hop nearest() {
    return RelayData.nearest(hops, Hop::link);
  }
}
