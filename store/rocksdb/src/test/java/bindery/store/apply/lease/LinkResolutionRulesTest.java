package bindery.store.apply.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.ItemResult;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.row.BindingKey;
import bindery.store.scan.BindingSelector;
import bindery.v1.RejectReason;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which link a lease is assigned to. */
class LinkResolutionRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final LeaseKey LEASE = StoreSamples.address("2001:db8:1::1");
  private static final LeaseKey FAR = StoreSamples.address("2001:db8:2::1");
  private static final LeaseKey NOWHERE = StoreSamples.address("2001:db8:ffff::1");
  private static final LeaseKey DELEGATED = StoreSamples.prefix("2001:db8:f000::/56");
  private static final int NO_LINK = 0;

  private final ApplyFixture store;
  private final int one;
  private final int two;
  private final ApplyFixture.Feed feed;

  LinkResolutionRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    one =
        store
            .putLink(
                ApplyFixture.link("edge-1", "2001:db8:1::/64")
                    .addSubnets(ApplyFixture.subnet("kea", 17)))
            .getLink()
            .getLink()
            .getId();
    two =
        store
            .putLink(
                ApplyFixture.link("edge-2", "2001:db8:2::/64")
                    .addPools(ApplyFixture.prefix("2001:db8:f000::/40"))
                    .addAliases(ApplyFixture.toByteString("fe80::2"))
                    .addSubnets(ApplyFixture.subnet("kea", 18)))
            .getLink()
            .getLink()
            .getId();
    feed = store.feed("kea", "a");
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static ExchangeBuilder alice(long clt) {
    return ExchangeBuilder.of(ALICE, clt);
  }

  private void assertOn(int link, LeaseKey... leases) {
    assertThat(store.binding(link, ALICE).orElseThrow().leases()).containsOnlyKeys(leases);
  }

  @Test
  void put_linkName_winsOverOtherHints() {
    feed.send(alice(10).link("edge-2").subnet(17).linkAddress("2001:db8:1::9").put(LEASE));
    assertOn(two, LEASE);
    assertThat(store.binding(one, ALICE)).isEmpty();
  }

  @Test
  void put_unknownLinkName_isRejected() {
    ItemResult result = feed.send(alice(10).link("edge-9").put(LEASE));
    assertThat(result.getOutcome()).isEqualTo(ItemResult.Outcome.REJECTED);
    assertThat(result.getReason()).isEqualTo(RejectReason.UNKNOWN_LINK_VALUE);
    assertThat(result.getMessage()).contains("edge-9");
    assertThat(store.verify().bindings()).isZero();
  }

  @Test
  void put_rejectedItem_doesNotBlockOthers() {
    var group =
        store.group(
            feed.group(
                1,
                alice(10).link("edge-9").put(LEASE).item(),
                alice(10).link("edge-1").put(LEASE).item()));
    assertThat(group.getItemsList()).extracting(ItemResult::getIndex).containsExactly(0);
    assertThat(group.getLastSequence()).isEqualTo(2);
    assertOn(one, LEASE);
  }

  @Test
  void put_onlySubnetId_usesItsLink() {
    feed.send(alice(10).subnet(18).put(NOWHERE));
    assertOn(two, NOWHERE);
  }

  @Test
  @DisplayName("Servers renumber their subnets, and relays keep their addresses")
  void put_subnetConflictsWithLinkAddress_linkAddressWins() {
    feed.send(alice(10).subnet(18).linkAddress("2001:db8:1::9").put(NOWHERE));
    assertOn(one, NOWHERE);
  }

  @Test
  void put_subnetConflictsWithPrefix_prefixWins() {
    feed.send(alice(10).subnet(18).put(LEASE));
    assertOn(one, LEASE);
  }

  @Test
  void put_subnetConflictsWithAddressOfSameExchange_addressWins() {
    feed.send(alice(10).subnet(18).put(LEASE).put(NOWHERE));
    assertOn(one, LEASE, NOWHERE);
  }

  @Test
  void renewal_withAnotherSubnetId_staysOnRelayLink() {
    feed.send(alice(10).subnet(17).linkAddress("2001:db8:1::9").put(NOWHERE));
    feed.send(alice(20).subnet(18).linkAddress("2001:db8:1::9").put(NOWHERE));
    assertOn(one, NOWHERE);
  }

  @Test
  void put_subnetOfAnotherSource_isIgnored() {
    store.feed("isc", "c").send(alice(10).subnet(18).put(LEASE));
    assertOn(one, LEASE);
  }

  @Test
  @DisplayName("3.7.5: the innermost non-zero link-address decides")
  void put_linkAddress_usesContainingLink() {
    feed.send(alice(10).relayed("x").linkAddress("2001:db8:2::9").put(LEASE));
    assertOn(two, LEASE);
  }

  @Test
  @DisplayName("3.7.4: an alias resolves to its link")
  void put_linkAddressIsAnAlias_isOnItsLink() {
    feed.send(alice(10).linkAddress("fe80::2").put(NOWHERE));
    assertOn(two, NOWHERE);
  }

  @Test
  void put_linkAddressInTwoPrefixes_isOnTheLongest() {
    int wide = store.addLink("wide", "2001:db8::/32");
    feed.send(alice(10).linkAddress("2001:db8:2::9").put(NOWHERE));
    feed.send(alice(10).linkAddress("2001:db8:7::9").put(LEASE));
    assertOn(two, NOWHERE);
    assertOn(wide, LEASE);
  }

  @Test
  @DisplayName("3.7.3: a binding belongs to its link wherever its own prefix lies (S-69)")
  void put_delegatedPrefixWithLinkAddress_isFoundByThatLink() {
    feed.send(alice(10).linkAddress("2001:db8:1::9").put(DELEGATED));
    assertThat(store.find(new BindingSelector.ByLink(List.of(one))))
        .containsExactly(new BindingKey(one, ALICE));
  }

  @Test
  void renewal_withoutAnyHint_staysWhereTheLeaseIs() {
    feed.send(alice(10).link("edge-2").put(LEASE));
    feed.send(alice(20).put(LEASE));
    assertOn(two, LEASE);
    assertThat(store.binding(one, ALICE)).isEmpty();
  }

  @Test
  void renewal_withAHint_movesTheLeaseInTheSameWrite() {
    feed.send(alice(10).link("edge-2").put(LEASE).put(FAR));
    feed.send(alice(20).link("edge-1").put(LEASE));
    assertOn(one, LEASE);
    assertOn(two, FAR);
  }

  @Test
  void put_addressInLinkPrefix_usesThatLink() {
    feed.send(alice(10).put(LEASE).put(FAR));
    assertOn(one, LEASE);
    assertOn(two, FAR);
  }

  @Test
  void put_prefixInLinkPool_usesThatLink() {
    feed.send(alice(10).put(DELEGATED));
    assertOn(two, DELEGATED);
  }

  @Test
  void put_poolOfSeveralLinks_selectsNoLink() {
    store.putLink(
        ApplyFixture.link("edge-3", "2001:db8:3::/64")
            .addPools(ApplyFixture.prefix("2001:db8:f000::/40")));
    feed.send(alice(10).put(DELEGATED));
    assertOn(NO_LINK, DELEGATED);
  }

  @Test
  void put_withAddressInSameExchange_usesItsLink() {
    feed.send(alice(10).put(NOWHERE).put(LEASE));
    assertOn(one, LEASE, NOWHERE);
    assertThat(store.binding(NO_LINK, ALICE)).isEmpty();
  }

  @Test
  @DisplayName("S-64: a binding on no known link is still found by client")
  void put_nothingMatches_isOnNoLinkAndStillFound() {
    feed.send(alice(10).put(NOWHERE).relayed("x").relay(StoreSamples.RELAY));
    assertOn(NO_LINK, NOWHERE);
    BindingKey key = new BindingKey(NO_LINK, ALICE);
    assertThat(store.find(new BindingSelector.ByClient(ALICE, List.of()))).containsExactly(key);
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of())))
        .containsExactly(key);
    assertThat(store.holder("2001:db8:ffff::1")).contains(ALICE);
  }

  @Test
  @DisplayName("S-63: an address inside a delegated prefix belongs to the prefix's client")
  void put_delegatedPrefix_answersForAddressesInside() {
    feed.send(alice(10).put(DELEGATED));
    assertThat(store.holder("2001:db8:f000::1234")).contains(ALICE);
    assertThat(store.holder("2001:db8:f000:100::1")).isEmpty();
  }
}
