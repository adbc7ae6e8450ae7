package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Guest;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.LeasePeriod;
import bindery.store.StoreView;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules for hosts, sweeps and clocks that level 12 changes, at both levels. */
final class LevelDifferencesTest {
  private static final Item HEARTBEAT =
      Item.newBuilder().setAlive(Alive.getDefaultInstance()).build();
  private static final int DAY = 86_400;
  private static final int INFINITE = -1;

  private final Path directory;

  LevelDifferencesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private TwoHosts atLevel(int level) {
    return new TwoHosts(ApplyFixture.atLevel(directory, level));
  }

  /** Adds a link, and grants leases on it to the clients from {@code first} on. */
  private static int addLink(TwoHosts hosts, int first, int renewing, int infinite) {
    int link = hosts.store.addLink("link-" + first, "2001:db8:%d::/64".formatted(first));
    hosts.store.stepAll();
    for (int i = 0; i < renewing + infinite; i++) {
      int lifetime = i < infinite ? INFINITE : 1_000;
      hosts.owner.send(
          TwoHosts.at(first + i, NOW)
              .put(lease(first + i), lifetime, lifetime)
              .linkAddress("2001:db8:%d::1".formatted(first)));
    }
    return link;
  }

  // A small link must stay among the unserved ones, because the history of its clients is in doubt.
  @ParameterizedTest(name = "level {0}, {1} clients that renew, {2} infinite leases")
  @CsvSource({"11,2,0,false", "12,2,0,true", "12,3,0,false", "12,2,20,true", "12,3,20,false"})
  void takeover_marksASmallLinkOnlyAtLevel12(
      int level, int renewing, int infinite, boolean isMarked) {
    try (TwoHosts hosts = atLevel(level)) {
      int link = addLink(hosts, 10, renewing, infinite);

      hosts.takeOver();

      Guest former = hosts.source().getFeeders(1).getGuest();
      assertThat(former.getUnservedLinksList()).contains(link);
      assertThat(former.getSmallLinksList().contains(link)).isEqualTo(isMarked);
    }
  }

  @ParameterizedTest
  @CsvSource({"11,true", "12,false"})
  void lateReleaseOfAnotherSource_disputesTheNextGrantOnlyAtLevel11(int level, boolean isDisputed) {
    try (TwoHosts hosts = atLevel(level)) {
      hosts.owner.send(put(0, NOW + 5));

      hosts.otherSource().send(TwoHosts.at(0, GRANTED).end(lease(0), EndReason.RELEASED));

      assertThat(
              hosts.store.bindingOf(lease(0)).orElseThrow().indexedLease(lease(0)).isEndDisputed())
          .isEqualTo(isDisputed);
    }
  }

  @ParameterizedTest
  @CsvSource({"11,0", "12,4"})
  void resyncWithoutAnyLease_isHeldFromLevel12(int level, int kept) {
    try (TwoHosts hosts = atLevel(level)) {
      hosts.resync(hosts.owner);

      assertThat(hosts.onHold()).isEqualTo(kept);
      assertThat(hosts.served()).hasSize(kept);
    }
  }

  @ParameterizedTest
  @CsvSource({"11,EXPIRED", "12,SWEPT"})
  void expiryBetweenAResyncAndItsSweep_isInDoubtFromLevel12(int level, LeasePeriod.Reason end) {
    try (TwoHosts hosts = atLevel(level)) {
      hosts.store.setNow(GRANTED + 995);
      hosts.owner.send(ApplyFixture.BEGIN_SYNC);
      hosts.owner.send(put(3, GRANTED + 995));
      hosts.owner.send(ApplyFixture.END_SYNC);
      hosts.store.setNow(GRANTED + 1_005);

      hosts.store.stepAll();

      try (StoreView view = hosts.store.view()) {
        assertThat(view.timeline(lease(0).prefix(), 0, view.clusterTime().second()).periods())
            .singleElement()
            .satisfies(period -> assertThat(period.end()).isEqualTo(end));
      }
    }
  }

  @Test
  void resyncWithOneLease_removesTheOthers() {
    try (TwoHosts hosts = atLevel(12)) {
      hosts.resync(hosts.owner, 3);

      assertThat(hosts.served()).containsExactly(3);
    }
  }

  @Test
  void resyncWithoutAnyLease_removesExpiredAndInfiniteLeases() {
    try (TwoHosts hosts = atLevel(12)) {
      hosts.owner.send(TwoHosts.at(4, NOW).put(lease(4), INFINITE, INFINITE));
      hosts.store.setNow(GRANTED + 1_001);

      hosts.resync(hosts.owner);

      assertThat(hosts.served()).isEmpty();
    }
  }

  @Test
  void resyncWithoutAnyLease_isNotHeldIfAnotherSourceHasThemAll() {
    try (TwoHosts hosts = atLevel(12)) {
      hosts.resync(hosts.otherSource(), 0, 1, 2, 3);

      hosts.resync(hosts.owner);

      assertThat(hosts.onHold()).isZero();
      assertThat(hosts.served()).hasSize(4);
    }
  }

  /** Moves cluster time to {@code now}, and sends an item with a clock that has this offset. */
  private static void report(TwoHosts hosts, long now, long offset, Item item) {
    hosts.store.setNow(now);
    hosts.owner.sendWithClock(item, now + offset);
  }

  private static boolean hasRoute(TwoHosts hosts, int client) {
    return hosts.store.holder(lease(client).prefix().address().toString()).isPresent();
  }

  private static boolean usesSlowerClock(TwoHosts hosts) {
    try (StoreView view = hosts.store.view()) {
      return view.clocks().earliestServerTime(0) < 0;
    }
  }

  @ParameterizedTest
  @CsvSource({"11,false", "12,true"})
  void forwardStep_keepsEarlierGrantsFromLevel12(int level, boolean isKept) {
    try (TwoHosts hosts = atLevel(level)) {
      report(hosts, NOW + 10, 0, HEARTBEAT);

      report(hosts, NOW + 20, 3_600, put(4, NOW + 3_620).item());

      assertThat(hasRoute(hosts, 0)).isEqualTo(isKept);
      for (long now = NOW + 50; now < GRANTED + 1_030; now += 30) {
        report(hosts, now, 3_600, HEARTBEAT);
      }
      assertThat(hasRoute(hosts, 0)).isFalse();
      assertThat(hasRoute(hosts, 4)).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"11,false", "12,true"})
  void correctedSlowClock_losesNoGrantToAnExpiryOrThePurgeFromLevel12(int level, boolean isKept) {
    try (TwoHosts hosts = atLevel(level)) {
      report(hosts, NOW + 10, -30 * DAY, put(4, NOW + 10 - 30 * DAY).item());
      report(hosts, NOW + 20, -30 * DAY, put(5, NOW + 20 - 30 * DAY).item());

      report(
          hosts,
          NOW + 30,
          0,
          TwoHosts.at(4, NOW + 10 - 30 * DAY).end(lease(4), EndReason.EXPIRED).item());
      hosts.store.purge();

      assertThat(List.of(hasRoute(hosts, 4), hasRoute(hosts, 5))).containsOnly(isKept);
    }
  }

  @Test
  void delayedBatches_areNoSlowClock() {
    try (TwoHosts hosts = atLevel(12)) {
      report(hosts, NOW + 10, 0, HEARTBEAT);
      report(hosts, NOW + 40, -100, HEARTBEAT);
      report(hosts, NOW + 41, -100, HEARTBEAT);

      report(hosts, NOW + 42, 0, HEARTBEAT);

      assertThat(usesSlowerClock(hosts)).isFalse();
    }
  }

  @Test
  void formerOffsets_areLimitedInNumberAndTime() {
    try (TwoHosts hosts = atLevel(12)) {
      for (int step = 1; step <= 7; step++) {
        report(hosts, NOW + 10L * step, 100L * (step - 7), HEARTBEAT);
        report(hosts, NOW + 10L * step + 5, 100L * (step - 7), HEARTBEAT);
      }
      assertThat(hosts.source().getFeeders(0).getClock().getFormerOffsetsCount()).isEqualTo(4);

      report(hosts, NOW + DAY, 0, HEARTBEAT);
      assertThat(usesSlowerClock(hosts)).isTrue();

      report(hosts, NOW + DAY + 200, 0, HEARTBEAT);
      assertThat(usesSlowerClock(hosts)).isFalse();
      assertThat(hosts.source().getFeeders(0).getClock().getFormerOffsetsList()).isEmpty();
    }
  }
}
