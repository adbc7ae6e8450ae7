package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.ItemResult;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how an exchange updates a binding's CLT, relay data, ids and options. */
class BindingAttributeRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final Duid NEW_RELAY = Duid.parse("00:02:00:00:ab:cd:02");
  private static final RemoteId NEW_REMOTE = RemoteId.parse("32473:7032");
  private static final LeaseKey LEASE = StoreSamples.address("2001:db8:1::1");
  private static final LeaseKey OTHER = StoreSamples.address("2001:db8:1::2");

  private final ApplyFixture store;
  private final int link;
  private final ApplyFixture.Feed feed;
  private final ApplyFixture.Feed partner;

  BindingAttributeRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    link = store.addLink("edge-1", "2001:db8:1::/64");
    feed = store.feed("kea", "a");
    partner = store.feed("kea", "b");
    feed.send(old(10).put(LEASE));
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static ExchangeBuilder old(long clt) {
    return ExchangeBuilder.of(ALICE, clt)
        .relayed("old")
        .relay(StoreSamples.RELAY)
        .remote(StoreSamples.REMOTE)
        .options("old");
  }

  private static ExchangeBuilder relayed(long clt) {
    return ExchangeBuilder.of(ALICE, clt)
        .relayed("new")
        .relay(NEW_RELAY)
        .remote(NEW_REMOTE)
        .options("new");
  }

  private static ExchangeBuilder sameLine(long clt) {
    return ExchangeBuilder.of(ALICE, clt)
        .relayed("old")
        .relay(StoreSamples.RELAY)
        .remote(StoreSamples.REMOTE)
        .options("new");
  }

  private void assertNewOptions(long clt) {
    assertThat(storedBinding().cltt()).isEqualTo(storeTime(clt));
    assertThat(storedBinding().options()).isEqualTo(option("new"));
  }

  private BindingRecord storedBinding() {
    return store.binding(link, ALICE).orElseThrow();
  }

  private static Bytes relayData(String text) {
    return Bytes.of(("peer address 16o" + text).getBytes(StandardCharsets.UTF_8));
  }

  private static Bytes option(String text) {
    return Bytes.wrap(ExchangeBuilder.option(text).toByteArray());
  }

  private void assertOld(long clt) {
    BindingRecord binding = storedBinding();
    assertThat(binding.cltt()).isEqualTo(storeTime(clt));
    assertThat(binding.relayData()).isEqualTo(relayData("old"));
    assertThat(binding.relayIds()).containsExactly(StoreSamples.RELAY);
    assertThat(binding.remoteIds()).containsExactly(StoreSamples.REMOTE);
    assertThat(binding.options()).isEqualTo(option("old"));
  }

  // The row keeps the line, and only answers omit it.
  private void assertDirect() {
    assertThat(storedBinding().relayData()).isEqualTo(relayData("old"));
    try (StoreView view = store.view();
        BindingCursor rows = view.scan(new BindingSelector.All(List.of()), false, 0)) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.row().relayDataSize()).isZero();
    }
  }

  private void assertNew(long clt) {
    BindingRecord binding = storedBinding();
    assertThat(binding.cltt()).isEqualTo(storeTime(clt));
    assertThat(binding.relayData()).isEqualTo(relayData("new"));
    assertThat(binding.relayIds()).containsExactly(NEW_RELAY);
    assertThat(binding.remoteIds()).containsExactly(NEW_REMOTE);
    assertThat(binding.options()).isEqualTo(option("new"));
  }

  @Test
  @DisplayName("S-55: relay data is kept as it was fed; S-68: so are the ids")
  void put_relayed_storesRelayDataAndIds() {
    assertOld(10);
  }

  @Test
  @DisplayName("3.8, S-70: the newest relayed exchange replaces the whole set")
  void put_newerRelayed_replacesDataAndIds() {
    feed.send(relayed(11).put(LEASE));
    assertNew(11);
    assertThat(store.find(new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of()))).isEmpty();
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of()))).isEmpty();
    assertThat(store.find(new BindingSelector.ByRemote(NEW_REMOTE, List.of())))
        .containsExactly(new BindingKey(link, ALICE));
    assertThat(store.find(new BindingSelector.ByRelay(NEW_RELAY, List.of())))
        .containsExactly(new BindingKey(link, ALICE));
  }

  @Test
  @DisplayName("3.8: every hop's id is indexed")
  void put_severalIds_areAllFound() {
    feed.send(relayed(11).relay(StoreSamples.RELAY).remote(StoreSamples.REMOTE).put(LEASE));
    assertThat(storedBinding().relayIds()).containsExactly(StoreSamples.RELAY, NEW_RELAY);
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of()))).hasSize(1);
    assertThat(store.find(new BindingSelector.ByRelay(NEW_RELAY, List.of()))).hasSize(1);
    assertThat(store.find(new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of()))).hasSize(1);
    assertThat(store.find(new BindingSelector.ByRemote(NEW_REMOTE, List.of()))).hasSize(1);
  }

  @Test
  void put_relayedWithoutIds_dropsThem() {
    feed.send(ExchangeBuilder.of(ALICE, 11).relayed("new").put(LEASE));
    assertThat(storedBinding().relayIds()).isEmpty();
    assertThat(storedBinding().remoteIds()).isEmpty();
    assertThat(storedBinding().relayData()).isEqualTo(relayData("new"));
  }

  @Test
  @DisplayName("3.8, S-54: a direct exchange drops relay data and keeps the ids")
  void put_newerDirect_dropsDataAndKeepsIds() {
    feed.send(ExchangeBuilder.of(ALICE, 11).put(LEASE).options("new"));
    BindingRecord binding = storedBinding();
    assertDirect();
    assertThat(binding.relayIds()).containsExactly(StoreSamples.RELAY);
    assertThat(binding.remoteIds()).containsExactly(StoreSamples.REMOTE);
    assertThat(binding.options()).isEqualTo(option("new"));
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of()))).hasSize(1);
  }

  @Test
  @DisplayName("3.6: any exchange updates the CLT")
  void seen_relayed_replacesDataAndIds() {
    feed.send(relayed(11).seen(LEASE));
    assertNew(11);
  }

  @Test
  void seen_direct_dropsDataAndKeepsIds() {
    feed.send(ExchangeBuilder.of(ALICE, 11).seen(LEASE));
    assertDirect();
    assertThat(storedBinding().relayIds()).containsExactly(StoreSamples.RELAY);
    assertThat(storedBinding().cltt()).isEqualTo(storeTime(11));
  }

  @Test
  void put_newLeaseInOlderExchange_keepsAttributes() {
    feed.send(sameLine(9).put(OTHER));
    assertOld(10);
    assertThat(storedBinding().leases()).containsOnlyKeys(LEASE, OTHER);
  }

  @Test
  void put_newLeaseAtSameTime_replacesAttributes() {
    partner.send(sameLine(10).put(OTHER));
    assertNewOptions(10);
  }

  @Test
  void copy_newLeaseAtSameTime_keepsAttributes() {
    partner.send(sameLine(10).put(OTHER).copy());
    assertOld(10);
    assertThat(storedBinding().leases()).containsOnlyKeys(LEASE, OTHER);
  }

  @Test
  void copy_newer_replacesAttributes() {
    partner.send(sameLine(11).put(OTHER).copy());
    assertNewOptions(11);
  }

  @Test
  void put_withEndOfLastLease_isComparedWithPreviousClt() {
    feed.send(old(20).seen(LEASE));
    feed.send(sameLine(15).end(LEASE).put(OTHER));
    assertOld(20);
    assertThat(storedBinding().leases()).containsOnlyKeys(OTHER);
  }

  @ParameterizedTest
  @CsvSource({"9, false, 10, old", "10, false, 10, new", "10, true, 10, old", "11, true, 11, new"})
  void put_newLeaseOnTheSameLine_takesAttributesOfTheNewestExchange(
      long clt, boolean isCopy, long expectedClt, String expectedOptions) {
    ExchangeBuilder exchange = old(clt).options("new").put(OTHER);
    partner.send(isCopy ? exchange.copy() : exchange);

    assertThat(storedBinding().leases()).containsOnlyKeys(LEASE, OTHER);
    assertThat(storedBinding().cltt()).isEqualTo(storeTime(expectedClt));
    assertThat(storedBinding().options()).isEqualTo(option(expectedOptions));
  }

  @ParameterizedTest
  @ValueSource(longs = {9, 10, 11})
  void put_newLeaseOnAnotherLine_getsItsOwnAttributes(long clt) {
    partner.send(relayed(clt).put(OTHER));

    assertOld(10);
    BindingRecord second = store.bindingOf(OTHER).orElseThrow();
    assertThat(second.cltt()).isEqualTo(storeTime(clt));
    assertThat(second.relayIds()).containsExactly(NEW_RELAY);
    assertThat(second.options()).isEqualTo(option("new"));
  }

  @Test
  void put_onTheSameLineWithEndOfLastLease_isComparedWithPreviousClt() {
    feed.send(old(20).seen(LEASE));
    feed.send(old(15).options("new").end(LEASE).put(OTHER));
    assertOld(20);
    assertThat(storedBinding().leases()).containsOnlyKeys(OTHER);
  }

  @Test
  void put_allLeasesStale_keepsAttributes() {
    feed.send(ExchangeBuilder.of(BOB, 30).put(OTHER));
    assertThat(feed.send(relayed(20).put(OTHER)).getOutcome()).isEqualTo(ItemResult.Outcome.STALE);
    assertOld(10);
  }

  @Test
  void exchange_withLinkNameAndNoLease_updatesAttributes() {
    assertThat(feed.send(relayed(11).link("edge-1"))).isEqualTo(ItemResult.getDefaultInstance());
    assertNew(11);
    assertThat(store.lease(link, ALICE, LEASE).granted()).isEqualTo(storeTime(10));
  }

  @Test
  void exchange_olderWithoutLease_isStaleAndChangesNothing() {
    ItemResult result = feed.send(relayed(9).link("edge-1"));
    assertThat(result.getOutcome()).isEqualTo(ItemResult.Outcome.STALE);
    assertThat(result.getStaleLeasesList()).isEmpty();
    assertOld(10);
  }

  @Test
  void exchange_withLinkAddressAndNoLease_updatesAttributes() {
    feed.send(relayed(11).linkAddress("2001:db8:1::ffff"));
    assertNew(11);
  }

  @Test
  void exchange_unknownClientWithoutLease_createsNoBinding() {
    feed.send(ExchangeBuilder.of(BOB, 11).relayed("x").relay(NEW_RELAY).link("edge-1"));
    assertThat(store.binding(link, BOB)).isEmpty();
    assertThat(store.find(new BindingSelector.ByRelay(NEW_RELAY, List.of()))).isEmpty();
  }

  @Test
  void put_leaseOnAnotherLink_keepsFirstBinding() {
    int far = store.addLink("edge-2", "2001:db8:2::/64");
    feed.send(relayed(11).put(StoreSamples.address("2001:db8:2::1")));
    assertOld(10);
    BindingRecord other = store.binding(far, ALICE).orElseThrow();
    assertThat(other.cltt()).isEqualTo(storeTime(11));
    assertThat(other.relayIds()).containsExactly(NEW_RELAY);
  }

  @Test
  @DisplayName("S-64: a client on two links has two bindings")
  void put_oneExchangeOnTwoLinks_changesBoth() {
    int far = store.addLink("edge-2", "2001:db8:2::/64");
    feed.send(relayed(11).put(LEASE).put(StoreSamples.address("2001:db8:2::1")));
    assertNew(11);
    assertThat(store.binding(far, ALICE).orElseThrow().relayIds()).containsExactly(NEW_RELAY);
    assertThat(store.find(new BindingSelector.ByClient(ALICE, List.of())))
        .containsExactly(new BindingKey(link, ALICE), new BindingKey(far, ALICE));
    assertThat(store.find(new BindingSelector.ByRelay(NEW_RELAY, List.of(far))))
        .containsExactly(new BindingKey(far, ALICE));
  }

  @Test
  void view_afterIdsWereCarried_reportsThem() {
    try (StoreView view = store.view()) {
      assertThat(view.hasCarriedRelayIds()).isTrue();
      assertThat(view.hasCarriedRemoteIds()).isTrue();
    }
  }
}
