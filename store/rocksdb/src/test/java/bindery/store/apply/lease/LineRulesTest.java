package bindery.store.apply.lease;

import static bindery.store.StoreSamples.address;
import static bindery.store.StoreSamples.client;
import static bindery.store.StoreSamples.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease;
import bindery.log.v1.LeasePeriod;
import bindery.log.v1.Link;
import bindery.log.v1.SourceInterfaceId;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.history.LeaseTimeline;
import bindery.store.row.AccessLine;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules for lines, prefix lengths, registered addresses and interface-ids. */
final class LineRulesTest {
  private static final Duid A = client(1);
  private static final Duid B = client(2);
  private static final LeaseKey ADDRESS = address("2001:db8:1::5");
  private static final LeaseKey FIRST = prefix("3fff:1:0:100::/56");
  private static final LeaseKey SECOND = prefix("3fff:1:0:200::/56");
  private static final LeaseKey LONGER = prefix("3fff:1:0:100::/60");

  private ApplyFixture store;
  private ApplyFixture.Feed kea;
  private int link;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    link =
        store
            .putLink(
                ApplyFixture.link("one", "2001:db8:1::/64")
                    .addPools(ApplyFixture.prefix("3fff:1::/32")))
            .getLink()
            .getLink()
            .getId();
    kea = store.feed("kea", "tail");
  }

  @AfterEach
  void verify() {
    try (ApplyFixture closed = store) {
      assertThat(closed.verify().errors()).isEmpty();
    }
  }

  private static ExchangeBuilder on(String line, Duid client, long clt) {
    return direct(client, clt).line(line, "fe80::1").linkAddress("2001:db8:1::1").fromKea();
  }

  private static ExchangeBuilder direct(Duid client, long clt) {
    return ExchangeBuilder.of(client, clt).subnet(1);
  }

  private BindingRecord bindingOf(LeaseKey lease) {
    try (StoreView view = store.view()) {
      return ApplyFixture.binding(view, view.bindingOf(lease).orElseThrow()).orElseThrow();
    }
  }

  private String lineOf(LeaseKey lease) {
    return AccessLine.of(bindingOf(lease).relayData())
        .map(line -> new String(line.interfaceId().toArray(), StandardCharsets.US_ASCII))
        .orElse("");
  }

  private List<BindingKey> bindingsOf(Duid client) {
    return store.find(new BindingSelector.ByClient(client, List.of(link)));
  }

  private List<LeasePeriod.Reason> ends(LeaseKey lease) {
    try (StoreView view = store.view()) {
      return view.timeline(lease.prefix(), 0, Long.MAX_VALUE).periods().stream()
          .filter(period -> period.lease().equals(lease))
          .map(LeaseTimeline.Period::end)
          .filter(end -> end != LeasePeriod.Reason.REASON_UNSPECIFIED)
          .toList();
    }
  }

  @Test
  void put_onASecondLine_leavesTheFirstLeaseOnItsLine() {
    for (long time = 99_000; time < 99_004; time += 2) {
      kea.send(on("a", A, time).relay(StoreSamples.RELAY).put(FIRST));
      kea.send(on("b", A, time + 1).remote(StoreSamples.REMOTE).put(SECOND));
    }

    assertThat(List.of(lineOf(FIRST), lineOf(SECOND))).containsExactly("a", "b");
    assertThat(bindingsOf(A)).hasSize(2);
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of())))
        .containsExactly(bindingOf(FIRST).key());
    assertThat(store.find(new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of())))
        .containsExactly(bindingOf(SECOND).key());
    assertThat(ends(FIRST)).isEmpty();
    assertThat(ends(SECOND)).isEmpty();
  }

  @Test
  void move_oneLeaseAtATime_endsInThePrimaryBinding() {
    kea.send(on("a", A, 99_000).put(ADDRESS).put(FIRST));
    kea.send(on("b", A, 99_010).put(ADDRESS));
    kea.send(on("b", A, 99_010).put(FIRST));

    assertThat(bindingsOf(A)).containsExactly(new BindingKey(link, A));
    assertThat(List.of(lineOf(ADDRESS), lineOf(FIRST))).containsOnly("b");
    assertThat(ends(ADDRESS)).containsExactly(LeasePeriod.Reason.MOVED);
    assertThat(ends(FIRST)).containsExactly(LeasePeriod.Reason.MOVED);
  }

  @Test
  void put_fromAnotherPeerAddress_getsItsOwnRouteButIsNoMove() {
    kea.send(on("a", A, 99_000).put(FIRST).put(SECOND));
    kea.send(on("a", A, 99_010).line("a", "fe80::2").put(SECOND));

    assertThat(bindingsOf(A)).hasSize(2);
    assertThat(ends(SECOND)).isEmpty();
  }

  @Test
  void seen_fromAnotherFeederInTheSameSecond_movesTheLease() {
    ApplyFixture.Feed partner = store.feed("kea", "partner");
    kea.send(on("a", A, 99_000).put(FIRST));
    partner.send(on("b", A, 99_000).put(FIRST));
    assertThat(lineOf(FIRST)).isEqualTo("a");

    partner.send(on("b", A, 99_000).seen(FIRST));
    kea.send(on("a", A, 98_999).seen(FIRST));

    assertThat(lineOf(FIRST)).isEqualTo("b");
  }

  @Test
  void seen_oldAndMovingALeaseInTheFuture_keepsCltOfBinding() {
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(on("b", A, ApplyFixture.NOW + 500).put(SECOND));
    kea.send(on("c", A, 99_000).seen(SECOND));

    assertThat(lineOf(SECOND)).isEqualTo("c");
    assertThat(bindingOf(SECOND).cltt()).isEqualTo(ApplyFixture.storeTime(ApplyFixture.NOW + 500));
  }

  @Test
  void endOrSeen_fromTheOtherLine_movesNoLease() {
    kea.send(on("a", A, 99_000).put(ADDRESS).put(FIRST));
    kea.send(on("b", A, 99_001).put(SECOND));
    kea.send(on("b", A, 99_002).seen(FIRST));
    kea.send(on("b", A, 99_003));
    kea.send(on("c", A, 99_004).end(ADDRESS));

    assertThat(List.of(lineOf(FIRST), lineOf(SECOND))).containsExactly("a", "b");
    assertThat(bindingOf(SECOND).cltt()).isEqualTo(ApplyFixture.storeTime(99_003));
  }

  @ParameterizedTest
  @ValueSource(strings = {"RELEASED", "EXPIRED"})
  void put_withUnknownRelaysAfterAnEnd_getsTheLastLineBack(String reason) {
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(on("b", A, 99_000).relay(StoreSamples.RELAY).put(SECOND));
    kea.send(direct(A, 99_000).fromKea().end(FIRST).end(SECOND, Lease.EndReason.valueOf(reason)));
    store.restart();
    kea.send(direct(A, 99_090).fromKea().put(FIRST).put(SECOND));
    kea.send(direct(A, 99_095).fromKea().put(FIRST).put(SECOND));

    assertThat(List.of(lineOf(FIRST), lineOf(SECOND))).containsExactly("a", "b");
    assertThat(bindingOf(SECOND).isDirect()).isFalse();
    assertThat(bindingOf(SECOND).relayIds()).containsExactly(StoreSamples.RELAY);
    assertThat(Objects.requireNonNull(bindingOf(SECOND).leases().get(SECOND)).isLineAssumed())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 17_000})
  void put_afterAnEnd_isStored_andGetsRelayDataBackUpToTheLimit(int bytes) {
    kea.send(direct(A, 99_000).relayed("x".repeat(bytes)).put(FIRST));
    assertThat(bindingOf(FIRST).relayData().size()).isGreaterThan(bytes);
    kea.send(direct(A, 99_000).fromKea().end(FIRST));
    kea.send(direct(A, 99_090).fromKea().put(FIRST));

    assertThat(bindingOf(FIRST).relayData().isEmpty()).isEqualTo(bytes > 16 << 10);
  }

  @Test
  void put_ofAnotherClientOrDirectAfterAnEnd_getsNoLine() {
    kea.send(on("a", A, 99_000).put(FIRST).put(SECOND));
    kea.send(on("a", A, 99_001).end(FIRST).end(SECOND));
    kea.send(direct(B, 99_002).fromKea().put(FIRST));
    kea.send(direct(A, 99_002).put(SECOND));

    assertThat(List.of(lineOf(FIRST), lineOf(SECOND))).containsOnly("");
  }

  @Test
  void put_afterAnEndWhoseGrantWasMissed_getsNoLineOfTheFormerClient() {
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(on("a", A, 99_010).end(FIRST));
    kea.send(direct(B, 99_030).fromKea().end(FIRST));
    kea.send(direct(B, 99_090).fromKea().put(FIRST));

    assertThat(lineOf(FIRST)).isEmpty();
  }

  @Test
  void put_direct_hidesTheRelayDataFromAnswersButKeepsTheLine() {
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(direct(A, 99_001).put(FIRST));

    assertThat(lineOf(FIRST)).isEqualTo("a");
    try (StoreView view = store.view();
        BindingCursor rows = view.scan(new BindingSelector.All(List.of()), false, 0)) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.row().relayDataSize()).isZero();
    }
    kea.send(on("b", A, 99_002).put(FIRST));
    assertThat(ends(FIRST)).containsExactly(LeasePeriod.Reason.MOVED);
  }

  @Test
  void put_withAnotherLength_replacesThePrefixInAnyOrder() {
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(on("b", B, 99_060).put(LONGER));
    assertThat(kea.send(on("a", A, 99_000).put(FIRST)).getOutcome())
        .isEqualTo(ItemResult.Outcome.STALE);
    assertThat(kea.send(on("a", A, 99_030).put(prefix("3fff:1:0:100::/58"))).getOutcome())
        .isEqualTo(ItemResult.Outcome.STALE);

    assertThat(bindingsOf(A)).isEmpty();
    assertThat(bindingOf(LONGER).client()).isEqualTo(B);
    assertThat(ends(FIRST)).containsExactly(LeasePeriod.Reason.REASSIGNED);
  }

  @Test
  void put_withAnotherLengthInTheSameEntry_replacesThePrefix() {
    store.group(
        kea.group(
            1, on("a", A, 99_000).put(FIRST).item(), on("a", A, 99_000).put(LONGER).copy().item()));

    assertThat(bindingOf(LONGER).leases()).containsOnlyKeys(LONGER);
  }

  @Test
  void put_withAnotherLengthFromAnotherSourceOrServerKind_keepsBoth() {
    kea.send(on("a", A, 99_000).put(FIRST));
    store.feed("other", "tail").send(on("a", A, 99_001).put(LONGER));
    kea.send(direct(A, 99_002).put(prefix("3fff:1:0:100::/58")));

    assertThat(bindingOf(FIRST).leases()).hasSize(3);
  }

  @Test
  void register_isStoredButHiddenFromAnswers() {
    LeaseKey inside = address("3fff:1:0:100::7");
    kea.send(on("a", A, 99_000).put(FIRST));
    kea.send(on("a", B, 99_000).register(ADDRESS).register(inside));

    assertThat(bindingOf(ADDRESS).key().isRegistered()).isTrue();
    assertThat(bindingsOf(B)).isEmpty();
    assertThat(store.holder("2001:db8:1::5")).isEmpty();
    assertThat(store.holder("3fff:1:0:100::7")).contains(A);
    kea.send(on("a", B, 99_001).put(ADDRESS));
    assertThat(store.holder("2001:db8:1::5")).contains(B);
  }

  private static Link.Builder vlan(long subnet) {
    return ApplyFixture.link("vlan", "2001:db8:5::/64")
        .addPools(ApplyFixture.prefix("3fff:5::/32"))
        .addSubnets(ApplyFixture.subnet("kea", subnet))
        .addInterfaceIds(
            SourceInterfaceId.newBuilder()
                .setSource("kea")
                .setInterfaceId(ByteString.copyFromUtf8("v5")));
  }

  @Test
  void interfaceId_selectsTheLink_alsoAfterRenumbering() {
    int vlan = store.putLink(vlan(5)).getLink().getLink().getId();
    LeaseKey pooled = prefix("3fff:5:0:100::/56");
    LeaseKey reserved = prefix("3fff:ee::/48");
    kea.send(on("v5", A, 99_000).subnet(5).put(pooled).put(reserved));

    assertThat(List.of(bindingOf(pooled).link(), bindingOf(reserved).link())).containsOnly(vlan);
    store.putLink(vlan(6));
    kea.send(direct(A, 99_001).subnet(5).put(reserved));
    assertThat(List.of(bindingOf(pooled).link(), bindingOf(reserved).link())).containsOnly(vlan);
  }

  @Test
  void interfaceId_whereTheServerChoseAnotherSubnet_doesNotSelectTheLink() {
    store.putLink(vlan(5));
    kea.send(on("v5", A, 99_000).put(FIRST));
    store.feed("other", "tail").send(on("v5", B, 99_000).subnet(5).put(prefix("3fff:ee::/48")));

    assertThat(List.of(bindingsOf(A), bindingsOf(B))).allMatch(keys -> keys.size() == 1);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, GeneratedCases.count(3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomExchanges_leaveEachLeaseOnItsLastLine(int seed) {
    Random random = new Random(seed);
    List<LeaseKey> leases = List.of(ADDRESS, FIRST, SECOND, prefix("3fff:1:0:300::/56"));
    Map<LeaseKey, String> expected = new HashMap<>();
    for (int step = 0; step < 300; step++) {
      String line = "l" + random.nextInt(3);
      ExchangeBuilder exchange = on(line, A, 99_000 + step);
      for (LeaseKey lease : leases) {
        int choice = random.nextInt(8);
        if (choice < 2) {
          exchange.put(lease);
          expected.put(lease, line);
        } else if (choice == 2) {
          exchange.end(lease);
          expected.remove(lease);
        }
      }
      if (exchange.build().getLeasesCount() > 0) {
        kea.send(exchange);
      }
      if (random.nextInt(40) == 0) { // moves every binding away and back
        store.putLink(ApplyFixture.link("narrow", "2001:db8:1::/80"));
        store.deleteLink("narrow");
      }
      List<LeaseKey> stored = new ArrayList<>();
      bindingsOf(A).forEach(key -> stored.addAll(leasesOf(key)));
      assertThat(stored).containsExactlyInAnyOrderElementsOf(expected.keySet());
      expected.forEach((lease, name) -> assertThat(lineOf(lease)).isEqualTo(name));
    }
  }

  private List<LeaseKey> leasesOf(BindingKey key) {
    try (StoreView view = store.view()) {
      return List.copyOf(view.binding(key).orElseThrow().state().leaseKeys());
    }
  }
}
