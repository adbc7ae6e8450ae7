package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.EndReason;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.row.BindingRecord;
import bindery.store.row.Tombstone;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how leases end and which tombstones they leave. */
class LeaseEndRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final LeaseKey LEASE = StoreSamples.address("2001:db8:1::1");
  private static final LeaseKey OTHER = StoreSamples.address("2001:db8:1::2");
  private static final ItemResult ACCEPTED = ItemResult.getDefaultInstance();
  private static final ItemResult STALE =
      ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE).addStaleLeases(0).build();

  private final ApplyFixture store;
  private final int link;
  private final ApplyFixture.Feed feed;
  private final ApplyFixture.Feed partner;

  LeaseEndRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    link = store.addLink("edge-1", "2001:db8:1::/64");
    feed = store.feed("kea", "a");
    partner = store.feed("kea", "b");
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static ExchangeBuilder alice(long clt) {
    return ExchangeBuilder.of(ALICE, clt);
  }

  private static ExchangeBuilder bob(long clt) {
    return ExchangeBuilder.of(BOB, clt);
  }

  @ParameterizedTest
  @EnumSource(names = {"RELEASED", "DECLINED", "EXPIRED", "REMOVED"})
  @DisplayName("3.6: a released, declined, expired or removed lease does not count")
  void end_lastLease_leavesATombstoneAndNoBinding(EndReason reason) {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(alice(11).end(LEASE, reason))).isEqualTo(ACCEPTED);
    assertThat(store.binding(link, ALICE)).isEmpty();
    Tombstone tombstone = store.tombstone(LEASE).orElseThrow();
    assertThat(tombstone.client()).isEqualTo(ALICE);
    assertThat(tombstone.cltt()).isEqualTo(storeTime(11));
    assertThat(tombstone.sequence()).isEqualTo(2);
    assertThat(tombstone.end()).isEqualTo(storeTime(ApplyFixture.NOW));
  }

  @Test
  @DisplayName("S-51: the client's other leases stay")
  void end_oneOfTwo_keepsTheOther() {
    feed.send(alice(10).put(LEASE).put(OTHER));
    feed.send(alice(11).end(LEASE));
    assertThat(store.binding(link, ALICE).orElseThrow().leases()).containsOnlyKeys(OTHER);
  }

  @Test
  void end_lastLease_leavesNoIndexRow() {
    feed.send(
        alice(10).put(LEASE).relayed("x").relay(StoreSamples.RELAY).remote(StoreSamples.REMOTE));
    feed.send(alice(11).end(LEASE));
    assertThat(store.find(new BindingSelector.ByLink(List.of(link)))).isEmpty();
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of()))).isEmpty();
    assertThat(store.find(new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of()))).isEmpty();
    assertThat(store.find(new BindingSelector.ByClient(ALICE, List.of()))).isEmpty();
    assertThat(
            store.find(
                new BindingSelector.ByAddress(Ipv6Address.parse("2001:db8:1::1"), List.of())))
        .isEmpty();
  }

  @Test
  void end_nothingHeld_leavesATombstoneAndIsAccepted() {
    assertThat(feed.send(alice(10).end(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.tombstone(LEASE).orElseThrow().client()).isEqualTo(ALICE);
    assertThat(feed.send(alice(9).put(LEASE))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
  }

  @Test
  void put_newerThanTheTombstone_applies() {
    feed.send(alice(10).end(LEASE));
    assertThat(partner.send(alice(11).put(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
    assertThat(store.tombstone(LEASE)).isEmpty();
  }

  @Test
  void end_newerThanTheTombstone_replacesIt() {
    feed.send(alice(10).end(LEASE));
    assertThat(partner.send(alice(12).end(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.tombstone(LEASE).orElseThrow().cltt()).isEqualTo(storeTime(12));
    assertThat(feed.send(alice(11).put(LEASE))).isEqualTo(STALE);
  }

  @Test
  void end_notNewerThanTheTombstone_isStale() {
    feed.send(alice(10).end(LEASE));
    assertThat(feed.send(alice(10).end(LEASE))).isEqualTo(STALE);
    assertThat(partner.send(alice(9).end(LEASE))).isEqualTo(STALE);
    assertThat(store.tombstone(LEASE).orElseThrow().cltt()).isEqualTo(storeTime(10));
  }

  @ParameterizedTest
  @EnumSource(names = {"RELEASED", "EXPIRED", "REMOVED"})
  void end_byAClientThatDoesNotHoldIt_isStaleEvenIfNewer(EndReason reason) {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(bob(20).end(LEASE, reason))).isEqualTo(STALE);
    assertThat(partner.send(bob(10).end(LEASE, reason))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
  }

  @Test
  void decline_byAnotherClient_endsLease() {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(bob(20).end(LEASE, EndReason.DECLINED))).isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
    assertThat(store.binding(link, BOB)).isEmpty();
  }

  @Test
  void decline_withoutClient_endsLease() {
    feed.send(alice(10).put(LEASE));
    assertThat(partner.send(ExchangeBuilder.withoutClient(20).end(LEASE, EndReason.DECLINED)))
        .isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
  }

  @Test
  void decline_withoutClientAtEqualTimeByAnotherFeeder_ends() {
    feed.send(alice(10).put(LEASE));
    assertThat(partner.send(ExchangeBuilder.withoutClient(10).end(LEASE, EndReason.DECLINED)))
        .isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
  }

  @Test
  void decline_byAnotherClientAtEqualTimeAndFeeder_leavesThePut() {
    feed.send(alice(10).put(LEASE));
    assertThat(partner.send(bob(10).end(LEASE, EndReason.DECLINED))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
  }

  @Test
  void decline_older_isStale() {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(ExchangeBuilder.withoutClient(9).end(LEASE, EndReason.DECLINED)))
        .isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
  }

  @Test
  @DisplayName("3.6: an expiry does not update the CLT")
  void expiry_oneOfTwo_keepsBindingClt() {
    feed.send(alice(10).put(LEASE).put(OTHER).relayed("x").options("held"));
    feed.send(alice(20).end(LEASE, EndReason.EXPIRED).options("later"));
    BindingRecord binding = store.binding(link, ALICE).orElseThrow();
    assertThat(binding.cltt()).isEqualTo(storeTime(10));
    assertThat(binding.relayData().isEmpty()).isFalse();
    assertThat(binding.options().hex())
        .isEqualTo(bindery.model.Bytes.wrap(ExchangeBuilder.option("held").toByteArray()).hex());
  }

  @Test
  void removal_oneOfTwo_keepsBindingClt() {
    feed.send(alice(10).put(LEASE).put(OTHER));
    feed.send(alice(20).end(LEASE, EndReason.REMOVED));
    assertThat(store.binding(link, ALICE).orElseThrow().cltt()).isEqualTo(storeTime(10));
  }

  @Test
  @DisplayName("3.6: a release is an exchange and updates the CLT")
  void release_oneOfTwo_advancesBindingClt() {
    feed.send(alice(10).put(LEASE).put(OTHER));
    feed.send(alice(20).end(LEASE, EndReason.RELEASED));
    assertThat(store.binding(link, ALICE).orElseThrow().cltt()).isEqualTo(storeTime(20));
  }

  @Test
  @DisplayName("S-74: a change sets the last-change time to the cluster time")
  void end_oneOfTwo_isAChangeAtClusterTime() {
    feed.send(alice(10).put(LEASE).put(OTHER));
    store.setNow(ApplyFixture.NOW + 70);
    feed.send(alice(20).end(LEASE, EndReason.EXPIRED));
    assertThat(store.binding(link, ALICE).orElseThrow().lastChange())
        .isEqualTo(storeTime(ApplyFixture.NOW + 70));
  }

  @Test
  void put_afterLeaseExpired_takesItOver() {
    feed.send(alice(10).put(LEASE, 20, 30));
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
    assertThat(feed.send(bob(50).put(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).contains(BOB);
    assertThat(store.binding(link, ALICE)).isEmpty();
  }
}
