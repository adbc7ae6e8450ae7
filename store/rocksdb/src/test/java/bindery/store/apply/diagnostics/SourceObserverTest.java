package bindery.store.apply.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Source;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.model.EntryLimits;
import bindery.store.model.LeaseConflict;
import bindery.store.model.SourceObservation;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the diagnostics that a node collects about sources while it applies their updates. */
final class SourceObserverTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final Duid RELAY = StoreSamples.client(99);
  private static final LeaseKey LEASE = StoreSamples.address("2001:db8:1::1");
  private static final int DAY = 86_400;

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;
  private long clt = 10;

  SourceObserverTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    kea = store.feed("kea", "a");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private SourceObservation observed(String name) {
    try (StoreView view = store.view()) {
      return view.observation(source(view, name));
    }
  }

  private static Source source(StoreView view, String name) {
    return view.sources().stream()
        .filter(source -> source.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private List<LeaseConflict> conflicts() {
    try (StoreView view = store.view()) {
      return view.conflicts();
    }
  }

  private ExchangeBuilder put(Duid client) {
    return ExchangeBuilder.of(client, ++clt).put(LEASE);
  }

  private void putRepeatedly(int times) {
    for (int i = 0; i < times; i++) {
      kea.send(put(ALICE));
    }
  }

  @Test
  void relayed_noneOfFifty_isRare_oneInHundredIsNot() {
    putRepeatedly(49);
    assertThat(observed("kea").relayed().isRare()).isFalse();
    putRepeatedly(1);
    assertThat(observed("kea").relayed().isRare()).isTrue();
    assertThat(observed("kea").puts()).isEqualTo(50);

    kea.send(put(ALICE).relayed("r").relay(RELAY));
    putRepeatedly(49);
    assertThat(observed("kea").relayed()).isEqualTo(new SourceObservation.Ratio(1, 100));
    assertThat(observed("kea").relayed().isRare()).isFalse();
    putRepeatedly(1);
    assertThat(observed("kea").relayed().isRare()).isTrue();
    assertThat(observed("kea").relayedPuts()).isEqualTo(1);
  }

  @Test
  void relayed_olderThanWindow_isDropped() {
    RollingRatio ratio = new RollingRatio();
    for (int i = 0; i < RollingRatio.WINDOW; i++) {
      ratio.add(true);
    }
    for (int i = 0; i < RollingRatio.WINDOW; i++) {
      ratio.add(false);
    }
    assertThat(ratio.ratio()).isEqualTo(new SourceObservation.Ratio(1_000, 2_000));
    ratio.add(false);

    assertThat(ratio.ratio()).isEqualTo(new SourceObservation.Ratio(0, 1_001));
  }

  @Test
  void withRelayId_relaysWithoutOne_isRare() {
    for (int i = 0; i < 50; i++) {
      kea.send(put(ALICE).relayed("r"));
    }
    assertThat(observed("kea").relayed().isRare()).isFalse();
    assertThat(observed("kea").withRelayId().isRare()).isTrue();
    kea.send(put(ALICE).relayed("r").relay(RELAY));

    assertThat(observed("kea").withRelayId().isRare()).isFalse();
  }

  @Test
  void unlinked_matchingLinkAdded_clearsImmediately() {
    kea.send(put(ALICE).subnet(17).linkAddress("fe80::1"));
    kea.send(put(ALICE).copy());

    SourceObservation seen = observed("kea");
    assertThat(seen.unlinkedPuts()).isEqualTo(2);
    assertThat(seen.unlinked()).hasSize(2);
    SourceObservation.Unlinked unlinked =
        seen.unlinked().stream().filter(u -> u.subnetId().isPresent()).findFirst().orElseThrow();
    assertThat(unlinked.subnetId()).hasValue(17);
    assertThat(String.valueOf(unlinked.linkAddress())).isEqualTo("fe80::1");
    assertThat(unlinked.lease()).isEqualTo(LEASE);

    store.putLink(ApplyFixture.link("far").addSubnets(ApplyFixture.subnet("kea", 17)));
    assertThat(observed("kea").unlinked()).hasSize(1);
    store.addLink("edge", "2001:db8:1::/64");
    assertThat(observed("kea").unlinked()).isEmpty();
    kea.send(put(ALICE));

    assertThat(observed("kea").unlinkedPuts()).isEqualTo(2);
  }

  @Test
  void misplaced_subnetsRenumbered_namesBothLinks() {
    store.putLink(
        ApplyFixture.link("edge-1", "2001:db8:1::/64").addSubnets(ApplyFixture.subnet("kea", 1)));
    store.putLink(
        ApplyFixture.link("edge-2", "2001:db8:2::/64").addSubnets(ApplyFixture.subnet("kea", 2)));
    kea.send(put(ALICE).subnet(1));
    assertThat(observed("kea").misplaced()).isEmpty();

    kea.send(put(ALICE).subnet(2));
    assertThat(observed("kea").misplaced())
        .containsExactly(new SourceObservation.Misplaced(2, "edge-2", LEASE, "edge-1"));

    store.putLink(ApplyFixture.link("edge-2", "2001:db8:2::/64"));
    store.putLink(
        ApplyFixture.link("edge-1", "2001:db8:1::/64").addSubnets(ApplyFixture.subnet("kea", 2)));
    assertThat(observed("kea").misplaced()).isEmpty();
  }

  @Test
  void unlinked_notSeenForADay_expires() {
    kea.send(put(ALICE).subnet(17));
    store.setNow(ApplyFixture.NOW + DAY);
    store.addLink("elsewhere", "2001:db8:9::/64");
    assertThat(observed("kea").unlinked()).hasSize(1);
    store.setNow(ApplyFixture.NOW + DAY + 1);
    store.addLink("further", "2001:db8:8::/64");

    assertThat(observed("kea").unlinked()).isEmpty();
  }

  @Test
  void unlinked_manyHints_keepsTheLatest() {
    for (int subnet = 1; subnet <= 10; subnet++) {
      store.setNow(ApplyFixture.NOW + subnet);
      kea.send(put(ALICE).subnet(subnet));
    }

    assertThat(observed("kea").unlinked().stream().map(u -> u.subnetId().orElseThrow()))
        .containsExactly(10L, 9L, 8L, 7L, 6L, 5L, 4L, 3L);
  }

  @Test
  void conflicts_secondTakeover_isReportedUntilQuietPeriod() {
    ApplyFixture.Feed other = store.feed("other", "b");
    kea.send(put(ALICE));
    other.send(put(BOB));
    assertThat(observed("other").takeovers()).isEqualTo(1);
    assertThat(conflicts()).isEmpty();
    kea.send(put(ALICE));

    try (StoreView view = store.view()) {
      assertThat(view.conflicts())
          .containsExactly(
              new LeaseConflict(
                  LEASE, source(view, "other").getId(), source(view, "kea").getId(), 2));
    }
    store.setNow(ApplyFixture.NOW + 601);
    kea.send(put(ALICE));
    assertThat(conflicts()).isEmpty();
  }

  @Test
  void conflicts_takeoversFarApart_lastTwiceTheInterval() {
    ApplyFixture.Feed other = store.feed("other", "b");
    kea.send(put(ALICE));
    other.send(put(BOB));
    store.setNow(ApplyFixture.NOW + 7_200);
    kea.send(put(ALICE));
    store.setNow(ApplyFixture.NOW + 7_200 + 14_400);
    kea.send(put(ALICE));
    assertThat(conflicts()).hasSize(1);
    store.setNow(ApplyFixture.NOW + 7_200 + 14_401);
    kea.send(put(ALICE));

    assertThat(conflicts()).isEmpty();
  }

  @Test
  void takeovers_harmlessReassignments_areNotCounted() {
    ApplyFixture.Feed partner = store.feed("kea", "partner");
    ApplyFixture.Feed other = store.feed("other", "b");
    kea.send(put(ALICE));
    partner.send(put(BOB)); // same source
    other.send(put(BOB)); // the same client
    kea.send(put(ALICE)); // held by both
    kea.send(ExchangeBuilder.of(ALICE, ++clt).end(LEASE));
    other.send(put(BOB)); // not held
    kea.send(ExchangeBuilder.of(ALICE, 1).put(LEASE)); // stale
    other.send(ExchangeBuilder.of(BOB, ++clt).put(LEASE, 1, 1));
    kea.send(put(ALICE)); // expired

    assertThat(observed("kea").takeovers()).isZero();
    assertThat(observed("other").takeovers()).isZero();
  }

  @Test
  void takeovers_threeLeasesOfOnePair_areAConflictForAnHour() {
    LeaseConflictTracker takeovers = new LeaseConflictTracker();
    takeovers.add(StoreSamples.address("2001:db8::1"), 1, 2, 0);
    takeovers.add(StoreSamples.address("2001:db8::2"), 2, 1, 0);
    takeovers.add(StoreSamples.address("2001:db8::3"), 1, 3, 0);
    assertThat(takeovers.conflicts(0)).isEmpty();

    takeovers.add(StoreSamples.address("2001:db8::4"), 1, 2, 10);
    assertThat(takeovers.conflicts(3_600)).hasSize(3);
    assertThat(takeovers.conflicts(3_601)).isEmpty();
  }

  @Test
  void takeovers_manyLeases_areBounded() {
    LeaseConflictTracker takeovers = new LeaseConflictTracker();
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i <= LeaseConflictTracker.LEASES_MAX; i++) {
        takeovers.add(StoreSamples.address("2001:db8::%x".formatted(i + 1)), 1, 2, round);
      }
    }
    assertThat(takeovers.conflicts(1)).hasSize(LeaseConflictTracker.LEASES_MAX);
    takeovers.add(LEASE, 1, 2, DAY + 2);
    takeovers.add(LEASE, 1, 2, DAY + 3);

    assertThat(takeovers.conflicts(DAY + 3))
        .extracting(LeaseConflict::lease)
        .containsExactly(LEASE);
  }

  @Test
  void skew_delayedBatches_areNotMistakenForSlowClock() {
    assertThat(observed("kea").skewMillis()).isEmpty();
    sendWithSkew(1, -30_000);
    assertThat(observed("kea").skewMillis()).hasValue(-30_000);
    sendWithSkew(2, -20);
    sendWithSkew(3, -9_000);
    assertThat(observed("kea").skewMillis()).hasValue(-20);
    for (int sequence = 4; sequence <= 10; sequence++) {
      sendWithSkew(sequence, -9_000);
    }

    assertThat(observed("kea").skewMillis()).hasValue(-9_000);
  }

  private static Item alive(long missingSince, boolean isUnreported) {
    return Item.newBuilder()
        .setAlive(
            Alive.newBuilder().setMissingSince(missingSince).setUnreported(isUnreported).build())
        .build();
  }

  @Test
  void missingSince_lastsWhileLiveFeederReportsIt() {
    ApplyFixture.Feed partner = store.feed("kea", "partner");
    assertThat(observed("kea").missingSince()).isEmpty();
    kea.send(alive(1_800_000_000, false));
    partner.send(alive(1_800_000_100, true));
    assertThat(observed("kea").missingSince()).hasValue(1_800_000_000);
    assertThat(observed("kea").isUnreported()).isTrue();
    kea.send(alive(0, false));
    assertThat(observed("kea").missingSince()).hasValue(1_800_000_100);

    store.setNow(ApplyFixture.NOW + 2_000); // longer than source-silent-after
    kea.send(alive(0, false));
    assertThat(observed("kea").missingSince()).isEmpty();
    assertThat(observed("kea").isUnreported()).isFalse();
  }

  private void sendWithSkew(long sequence, long skewMillis) {
    Group.Builder group =
        kea.group(sequence, put(ALICE).item())
            .setSourceClockMillis((ApplyFixture.START + ApplyFixture.NOW) * 1_000 + skewMillis);
    assertThat(store.group(group).hasRefusal()).isFalse();
  }

  @Test
  void heartbeat_ofTheOldestOfAllFeeders_stillCounts() {
    kea.send(alive(0, true));
    for (int i = 1; i < EntryLimits.STANDARD.feeders(); i++) {
      store.feed("kea", "feeder" + i).send(alive(0, false));
    }

    assertThat(observed("kea").isUnreported()).isTrue();
  }
}
