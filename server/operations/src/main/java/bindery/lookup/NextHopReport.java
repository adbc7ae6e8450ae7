package bindery.lookup;

import bindery.base.NextHopRule;
import bindery.base.NextHopRule.LeasedAddress;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import bindery.v1.NextHop;
import bindery.v1.NextHop.Reason;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.List;

/**
 * Applies {@link NextHopRule} to what a leasequery answer would contain for a lease. It takes the
 * view of the relay on the client's link, because a node does not know a router's interfaces.
 */
final class NextHopReport {
  private NextHopReport() {}

  /** Returns the next hop of a lease in the snapshot, or why there is none. */
  static NextHop of(LookupSnapshot snapshot, BindingDetails binding, StoredLease lease) {
    long now = snapshot.now();
    if (lease.validEnd() <= now) {
      return none(Reason.EXPIRED, "the lease has expired");
    }
    if (binding.key().isRegistered()) {
      return none(Reason.REGISTERED, "leasequery omits addresses that a client registered");
    }
    Bytes relayData = snapshot.view().search(() -> {}).answeredRelayData(binding.key());
    List<RelayHop> hops = RelayData.hopsOf(relayData.toArray(), relayData.size());
    if (!hops.isEmpty()) {
      Ipv6Address peer = RelayData.nearest(hops, RelayHop::linkAddress).peerAddress();
      return NextHopRule.isValid(peer)
          ? via(peer, Reason.RELAY_DATA, "from the relay data")
          : none(Reason.INVALID_PEER, NextHopRule.describeInvalidPeer(peer));
    }
    return lease.key().kind() == LeaseKey.Kind.PREFIX
        ? byAddress(binding, lease, now, !relayData.equals(binding.relayData()))
        : none(Reason.ON_LINK, "an address without relay data is reached on its link");
  }

  private static NextHop byAddress(
      BindingDetails binding, StoredLease prefix, long now, boolean isDirect) {
    List<LeasedAddress> ranked =
        NextHopRule.rank(
            binding.leases().stream()
                .map(BindingDetails.LeaseDetails::stored)
                .filter(lease -> lease.key().kind() != LeaseKey.Kind.PREFIX)
                .map(lease -> new LeasedAddress(lease.key().prefix().address(), lease.validEnd())));
    List<LeasedAddress> usable = NextHopRule.usable(ranked, now);
    if (usable.isEmpty()) {
      return none(
          Reason.NO_RELAY_DATA,
          isDirect
              ? "the client's last message was not relayed, and it has no leased address"
              : NextHopRule.NO_ADDRESS);
    }
    NextHopRule.Choice choice = NextHopRule.choose(usable, prefix.validEnd());
    Ipv6Address address = choice.leased().address();
    return choice.isUncertain()
        ? via(address, Reason.UNCERTAIN_ADDRESS, NextHopRule.UNCERTAIN)
        : via(address, Reason.LEASED_ADDRESS, "the client's address, as there is no relay data");
  }

  private static NextHop via(Ipv6Address address, Reason reason, String description) {
    return none(reason, description).toBuilder().setAddress(address.toString()).build();
  }

  private static NextHop none(Reason reason, String description) {
    return NextHop.newBuilder().setReason(reason).setDescription(description).build();
  }
}
