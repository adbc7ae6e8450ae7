package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.EndReason;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which of two updates to a lease wins. {@code StoriesTest} has most of the ties. */
class UpdateOrderRulesTest {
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

  UpdateOrderRulesTest(@TempDir Path temp) {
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

  private long clt() {
    return store.lease(link, ALICE, LEASE).cltt();
  }

  // By CLT.

  @Test
  void put_newLease_isStoredWithItsLifetimes() {
    assertThat(feed.send(alice(10).put(LEASE, 300, 600))).isEqualTo(ACCEPTED);
    LeaseRecord stored = store.lease(link, ALICE, LEASE);
    assertThat(stored.granted()).isEqualTo(storeTime(10));
    assertThat(stored.preferredEnd()).isEqualTo(storeTime(310));
    assertThat(stored.validEnd()).isEqualTo(storeTime(610));
    assertThat(stored.cltt()).isEqualTo(storeTime(10));
    assertThat(stored.iaid()).isEqualTo(1);
    assertThat(stored.sequence()).isEqualTo(1);
  }

  @Test
  @DisplayName("3.6: an infinite lifetime never expires")
  void put_infiniteLifetime_neverEnds() {
    assertThat(feed.send(alice(10).put(LEASE, -1, -1))).isEqualTo(ACCEPTED);
    LeaseRecord stored = store.lease(link, ALICE, LEASE);
    assertThat(stored.preferredEnd()).isEqualTo(Long.MAX_VALUE);
    assertThat(stored.validEnd()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void put_newer_replacesStoredLease() {
    feed.send(alice(10).put(LEASE));
    assertThat(partner.send(alice(11).put(LEASE, 20, 30))).isEqualTo(ACCEPTED);
    assertThat(store.lease(link, ALICE, LEASE).validEnd()).isEqualTo(storeTime(41));
  }

  @Test
  void put_older_isStaleAndChangesNothing() {
    feed.send(alice(10).put(LEASE));
    BindingRecord before = store.binding(link, ALICE).orElseThrow();
    assertThat(feed.send(alice(9).put(LEASE, 20, 30))).isEqualTo(STALE);
    BindingRecord after = store.binding(link, ALICE).orElseThrow();
    assertThat(after.leases()).isEqualTo(before.leases());
    assertThat(after.cltt()).isEqualTo(storeTime(10));
  }

  @Test
  void put_someLeasesOlder_reportsTheirIndexesAndAppliesOthers() {
    feed.send(alice(20).put(LEASE));
    ItemResult result = feed.send(alice(10).put(OTHER).put(LEASE));
    assertThat(result.getOutcome()).isEqualTo(ItemResult.Outcome.STALE);
    assertThat(result.getStaleLeasesList()).containsExactly(1);
    assertThat(store.lease(link, ALICE, OTHER).cltt()).isEqualTo(storeTime(10));
    assertThat(clt()).isEqualTo(storeTime(20));
  }

  @Test
  void put_newerCopy_applies() {
    feed.send(alice(10).put(LEASE));
    assertThat(partner.send(alice(11).put(LEASE).copy())).isEqualTo(ACCEPTED);
    assertThat(clt()).isEqualTo(storeTime(11));
  }

  @Test
  void put_copyOfNewLease_applies() {
    assertThat(feed.send(alice(10).put(LEASE).copy())).isEqualTo(ACCEPTED);
    assertThat(clt()).isEqualTo(storeTime(10));
  }

  // At equal CLT.

  @Test
  void copy_equalTime_onlyAddsHolder() {
    ApplyFixture.Feed other = store.feed("isc", "c");
    feed.send(alice(10).put(LEASE, 300, 600));
    long changed = store.binding(link, ALICE).orElseThrow().lastChange();
    store.setNow(ApplyFixture.NOW + 50);
    assertThat(other.send(alice(10).put(LEASE, 20, 30).copy()).getOutcome())
        .isEqualTo(ItemResult.Outcome.STALE);
    LeaseRecord stored = store.lease(link, ALICE, LEASE);
    assertThat(stored.validEnd()).isEqualTo(storeTime(610));
    assertThat(stored.sources()).hasSize(2);
    assertThat(store.binding(link, ALICE).orElseThrow().lastChange()).isEqualTo(changed);
  }

  @Test
  void put_equalTimeOtherFeederAfterAnonymousEnd_isStale() {
    feed.send(ExchangeBuilder.withoutClient(10).end(LEASE, EndReason.DECLINED));
    assertThat(partner.send(alice(10).put(LEASE))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
  }

  // Ahead of cluster time.

  @Test
  void put_storedCltInFuture_appliesThoughOlder() {
    feed.send(alice(ApplyFixture.NOW + 500).put(LEASE));
    assertThat(feed.send(alice(ApplyFixture.NOW - 5).put(LEASE))).isEqualTo(ACCEPTED);
    assertThat(clt()).isEqualTo(storeTime(ApplyFixture.NOW - 5));
  }

  @Test
  void put_tombstoneCltInFuture_appliesThoughOlder() {
    feed.send(alice(ApplyFixture.NOW + 500).end(LEASE));
    assertThat(partner.send(bob(ApplyFixture.NOW - 5).put(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).contains(BOB);
  }

  @Test
  void copy_storedCltInFuture_isStillStale() {
    feed.send(alice(ApplyFixture.NOW + 500).put(LEASE));
    assertThat(partner.send(alice(ApplyFixture.NOW - 5).put(LEASE).copy()))
        .isEqualTo(
            STALE.toBuilder().setNewerCltt(ApplyFixture.START + ApplyFixture.NOW + 500).build());
    assertThat(clt()).isEqualTo(storeTime(ApplyFixture.NOW + 500));
  }

  // An end carries the CLT of its grant, and an HA pair can bring an old lease back.
  @Test
  void oldExchange_otherLeaseInFuture_keepsCltOfBinding() {
    feed.send(alice(ApplyFixture.NOW + 500).put(LEASE));
    assertThat(feed.send(alice(ApplyFixture.NOW - 60).put(OTHER))).isEqualTo(ACCEPTED);
    assertBindingClt(ApplyFixture.NOW + 500);
    assertThat(feed.send(alice(ApplyFixture.NOW - 60).end(OTHER))).isEqualTo(ACCEPTED);
    assertBindingClt(ApplyFixture.NOW + 500);
    feed.send(alice(ApplyFixture.NOW - 1).put(OTHER));
    assertBindingClt(ApplyFixture.NOW - 1);
  }

  @Test
  void oldExchange_withoutLeases_keepsCltOfBinding() {
    feed.send(alice(ApplyFixture.NOW + 500).put(LEASE));
    assertThat(feed.send(alice(ApplyFixture.NOW - 60).link("edge-1"))).isEqualTo(ACCEPTED);
    assertBindingClt(ApplyFixture.NOW + 500);
  }

  @Test
  void oldExchange_replacesLeaseInFuture_setsCltOfBindingBack() {
    feed.send(alice(ApplyFixture.NOW + 500).put(LEASE));
    feed.send(alice(ApplyFixture.NOW - 60).put(LEASE));
    assertBindingClt(ApplyFixture.NOW - 60);
  }

  private void assertBindingClt(long seconds) {
    assertThat(store.binding(link, ALICE).orElseThrow().cltt()).isEqualTo(storeTime(seconds));
  }

  @Test
  void copy_olderThanLeaseOfItsSource_reportsStoredClt() {
    feed.send(alice(20).put(LEASE));
    assertThat(partner.send(alice(10).put(LEASE).copy()).getNewerCltt())
        .isEqualTo(DhcpTime.toUnixSeconds(storeTime(20)));
    assertThat(partner.send(alice(20).put(LEASE).copy())).isEqualTo(STALE);
    assertThat(partner.send(alice(10).put(LEASE))).isEqualTo(STALE);
    assertThat(store.feed("other", "a").send(alice(10).put(LEASE).copy())).isEqualTo(STALE);
  }

  @Test
  void copy_withAnEarlierCltOrGrantButNotBoth_reportsNoStoredClt() {
    feed.send(alice(20).put(LEASE));

    assertThat(partner.send(copyGrantedAt(10, 20))).isEqualTo(STALE);
    assertThat(partner.send(copyGrantedAt(20, 10))).isEqualTo(STALE);
  }

  private static Item copyGrantedAt(long granted, long clt) {
    Item.Builder copy = alice(clt).put(LEASE).copy().item().toBuilder();
    copy.getExchangeBuilder().getLeasesBuilder(0).setGranted(ApplyFixture.START + granted);
    return copy.build();
  }

  // Clients.

  @Test
  @DisplayName("S-63: an address has one holder, even if several clients claim it")
  void put_newerOfAnotherClient_endsTheOldOwnersLeaseInTheSameWrite() {
    feed.send(alice(10).put(LEASE).put(OTHER));
    assertThat(feed.send(bob(11).put(LEASE))).isEqualTo(ACCEPTED);
    assertThat(store.holder("2001:db8:1::1")).contains(BOB);
    assertThat(store.binding(link, ALICE).orElseThrow().leases()).containsOnlyKeys(OTHER);
  }

  @Test
  void put_lastLeaseMovesToAnotherClient_deletesTheOldBinding() {
    feed.send(alice(10).put(LEASE));
    feed.send(bob(11).put(LEASE));
    assertThat(store.binding(link, ALICE)).isEmpty();
    assertThat(store.verify().bindings()).isEqualTo(1);
  }

  @Test
  void put_addressAndDelegatedPrefixOf128_areTwoLeases() {
    LeaseKey delegated = StoreSamples.prefix("2001:db8:1::1/128");
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(bob(9).put(delegated))).isEqualTo(ACCEPTED);
    assertThat(store.binding(link, ALICE).orElseThrow().leases()).containsOnlyKeys(LEASE);
    assertThat(store.binding(link, BOB).orElseThrow().leases()).containsOnlyKeys(delegated);
  }

  // Seen.

  @Test
  @DisplayName("3.6: an exchange that grants nothing updates the CLT but no lifetime")
  void seen_ownLease_advancesOnlyClt() {
    feed.send(alice(10).put(LEASE, 300, 600));
    assertThat(feed.send(alice(20).seen(LEASE))).isEqualTo(ACCEPTED);
    LeaseRecord stored = store.lease(link, ALICE, LEASE);
    assertThat(stored.granted()).isEqualTo(storeTime(10));
    assertThat(stored.validEnd()).isEqualTo(storeTime(610));
    assertThat(store.binding(link, ALICE).orElseThrow().cltt()).isEqualTo(storeTime(20));
  }

  @Test
  void seen_older_isStale() {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(alice(9).seen(LEASE))).isEqualTo(STALE);
  }

  @Test
  void seen_otherClientsLease_isStaleAndChangesNothing() {
    feed.send(alice(10).put(LEASE));
    assertThat(feed.send(bob(20).seen(LEASE))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
    assertThat(store.binding(link, BOB)).isEmpty();
  }

  @Test
  void seen_nothingHeld_isStaleAndGrantsNothing() {
    assertThat(feed.send(alice(10).seen(LEASE))).isEqualTo(STALE);
    assertThat(store.holder("2001:db8:1::1")).isEmpty();
    assertThat(store.verify().bindings()).isZero();
  }

  @Test
  void put_sourceClockAhead_keepsTheServersTimes_andExpiresByItsClock() {
    long serverTime = ApplyFixture.NOW + 5_000;
    feed.sendWithClock(alice(serverTime).put(LEASE, 50, 100).item(), serverTime);

    LeaseRecord stored = store.lease(link, ALICE, LEASE);
    assertThat(stored.validEnd()).isEqualTo(storeTime(serverTime + 100));
    try (StoreView view = store.view()) {
      assertThat(
              view.clocks().toClusterTime(store.bindingOf(LEASE).orElseThrow()).leases().values())
          .extracting(LeaseRecord::validEnd)
          .containsExactly(storeTime(ApplyFixture.NOW + 100));
    }
  }
}
