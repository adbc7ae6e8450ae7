package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.TwoHosts;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the holds after a takeover and an import, and that older versions do not overrule them. */
final class TakeoverRulesTest {
  private final TwoHosts hosts;

  TakeoverRulesTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory);
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  private Feed importer() {
    return hosts.store.feed(TwoHosts.session("import").setLongRunning(false).setAwaitsRepair(true));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -150})
  void firstResync_holdsWhatItOmitsOrHasInAnOlderVersion(int clockError) {
    Feed spare = hosts.takeOver();

    spare.sendWithClock(BEGIN_SYNC, NOW + clockError);
    spare.send(put(0, GRANTED));
    spare.send(put(1, GRANTED - 200));
    spare.send(at(2, GRANTED - 200).end(lease(2), EndReason.EXPIRED));
    assertThat(hosts.store.jobs()).isEmpty();
    spare.send(END_SYNC);
    hosts.store.stepAll();

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
    assertThat(hosts.granted(1)).isEqualTo(GRANTED);
    assertThat(hosts.onHold()).isEqualTo(3);
    hosts.acceptSweep();
    assertThat(hosts.served()).containsExactly(0, 1);
    assertThat(hosts.granted(1)).isEqualTo(GRANTED);

    spare.send(BEGIN_SYNC);
    spare.send(put(1, GRANTED - 200));
    assertThat(hosts.granted(1)).isEqualTo(GRANTED - 200);
  }

  @Test
  void approvedHold_removesALeaseWhoseOlderVersionHasEnded() {
    Feed spare = hosts.takeOver();
    spare.send(BEGIN_SYNC);
    spare.send(put(1, GRANTED - 200));
    spare.send(at(1, GRANTED - 200).end(lease(1), EndReason.REMOVED));
    spare.send(END_SYNC);
    hosts.store.stepAll();

    hosts.acceptSweep();

    assertThat(hosts.served()).isEmpty();
  }

  @Test
  void approvedHold_atLevel10_removesAnOlderVersionToo(@TempDir Path directory) {
    try (TwoHosts old = new TwoHosts(directory, 10)) {
      old.owner.send(put(1, NOW));
      old.resync(old.takeOver(), 0, 1);

      old.acceptSweep();

      assertThat(old.served()).containsExactly(0);
    }
  }

  @Test
  void olderFile_undoesADeletion_butNoRelease() {
    hosts.owner.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED));
    hosts.owner.send(at(1, GRANTED).end(lease(1), EndReason.RELEASED).reasonAssumed());
    hosts.store.setNow(NOW + 20);

    hosts.resync(hosts.takeOver(), 0, 1, 2, 3);

    assertThat(hosts.served()).containsExactly(1, 2, 3);
  }

  @Test
  void olderFileOfASingleServer_undoesARelease() {
    hosts.owner.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED));
    hosts.store.setNow(NOW + 20);

    hosts.resync(hosts.owner, 0, 1, 2, 3);

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void laterResync_sweepsAsUsual_butOverrulesNoLeaseOnHold() {
    hosts.owner.send(put(1, NOW));
    Feed spare = hosts.takeOver();
    hosts.resync(spare, 0, 1, 2, 3);

    hosts.resync(spare, 0, 1, 2);

    assertThat(hosts.served()).containsExactly(0, 1, 2);
    assertThat(hosts.granted(1)).isEqualTo(NOW);
    assertThat(hosts.onHold()).isOne();
  }

  @Test
  void hold_survivesARestartOfTheFeeder_andASecondResyncBeforeTheCount() {
    hosts.takeOver().send(BEGIN_SYNC);
    Feed restarted = hosts.store.feed(TwoHosts.session("a"));
    restarted.send(BEGIN_SYNC);
    restarted.send(END_SYNC);

    hosts.resync(restarted, 0, 1, 2);

    assertThat(hosts.onHold()).isOne();
  }

  @Test
  void approvedHold_sparesAnotherGuest() {
    hosts.store.feed(TwoHosts.session("third").setGuestOf("a")).send(put(4, NOW));
    hosts.guest().send(put(5, NOW));

    hosts.resync(hosts.takeOver(), 0, 1, 2, 3);
    assertThat(hosts.onHold()).isOne();
    hosts.acceptSweep();

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3, 4);
  }

  @Test
  void serverWhoseClockWasSetBack_renewsAndReassignsLeasesOnHold() {
    Feed spare = hosts.takeOver();
    hosts.resync(spare);

    spare.sendWithClock(put(0, NOW - 600).item(), NOW - 600);
    spare.send(at(7, NOW - 600).put(lease(1)));

    assertThat(hosts.granted(0)).isEqualTo(NOW - 600);
    assertThat(hosts.holds(7, lease(1))).isTrue();
  }

  @Test
  void endOfAnOlderGrant_endsOnlyAGrantInTheFuture_orByALaterRelease() {
    hosts.owner.send(put(1, NOW + 500));
    Item.Builder release = at(2, GRANTED - 50).end(lease(2), EndReason.RELEASED).item().toBuilder();
    release.getExchangeBuilder().getLeasesBuilder(0).setEndedAt(ApplyFixture.START + NOW);

    hosts.owner.send(at(0, GRANTED - 50).end(lease(0), EndReason.REMOVED));
    hosts.owner.send(at(1, GRANTED).end(lease(1), EndReason.REMOVED));
    hosts.owner.send(release.build());

    assertThat(hosts.served()).containsExactly(0, 3);
  }

  @Test
  void importBesideAFeeder_removesNothing_andTheRepairNeedsNoApproval() {
    hosts.resync(importer(), 0, 1, 5);
    hosts.resync(importer(), 0, 5);
    assertThat(hosts.onHold()).isEqualTo(3);

    hosts.resync(hosts.owner, 0, 1, 2);

    assertThat(hosts.served()).containsExactly(0, 1, 2);
    assertThat(hosts.store.jobs()).isEmpty();
  }

  @Test
  void repairOfAnImport_keepsAnEarlierHold() {
    Feed spare = hosts.takeOver();
    hosts.resync(spare, 0, 1, 2);
    hosts.resync(importer(), 0);

    hosts.resync(spare, 0, 1, 2);

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
    assertThat(hosts.onHold()).isOne();
  }

  @Test
  void earlierClient_getsItsPrefixBack_unlessItHasReleasedIt() {
    hosts.owner.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED));
    hosts.resync(hosts.owner, 2, 3);
    hosts.owner.send(at(7, NOW).put(lease(0)).put(lease(1)).put(lease(2)));

    hosts.resync(hosts.takeOver(), 0, 1, 2, 3);

    assertThat(hosts.served()).containsExactly(1, 2, 3);
    assertThat(hosts.holds(7, lease(0))).isTrue();
  }

  @Test
  void customers_getTheirPrefixesBack_afterACopyHasWipedOrExpiredThem() {
    hosts.owner.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED).reasonAssumed());
    hosts.owner.send(at(1, GRANTED).end(lease(1), EndReason.REMOVED));
    hosts.owner.send(at(2, GRANTED).end(lease(2), EndReason.EXPIRED));
    hosts.owner.send(at(7, NOW).put(lease(0)).put(lease(1)).put(lease(2)));

    hosts.resync(hosts.takeOver(), 0, 1, 2, 3);

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void releasedGrantOfAServerWhoseClockIsAhead_doesNotReturnWithAnOlderFile() {
    long lead = 300;
    long granted = NOW + 10 + lead;
    hosts.owner.sendWithClock(put(4, granted).item(), granted);
    hosts.store.setNow(NOW + 20);
    hosts.owner.sendWithClock(
        at(4, granted).end(lease(4), EndReason.RELEASED).item(), granted + 10);
    hosts.owner.sendWithClock(at(7, granted + 10).put(lease(4)).item(), granted + 10);
    hosts.store.setNow(NOW + 400);

    Feed spare = hosts.takeOver();
    spare.sendWithClock(BEGIN_SYNC, NOW + 400 + lead);
    spare.sendWithClock(put(4, granted).copy().item(), NOW + 400 + lead);

    assertThat(hosts.holds(7, lease(4))).isTrue();
  }

  @Test
  void oldFileOfAnotherSourceWhoseClockIsBehind_undoesNoRecentChange() {
    long clock = NOW + 10 - 180;
    long old = clock - 400;
    hosts.owner.send(at(2, GRANTED).end(lease(2), EndReason.RELEASED));
    Feed successor = hosts.otherSource();

    successor.sendWithClock(BEGIN_SYNC, clock);
    successor.send(put(0, old));
    successor.send(at(1, old).end(lease(1), EndReason.REMOVED));
    successor.send(put(2, old));

    assertThat(hosts.served()).containsExactly(0, 1, 3);
    assertThat(hosts.granted(0)).isEqualTo(GRANTED);
  }

  @Test
  void newGrantOfAnotherSourceWhoseClockIsBehind_wins() {
    long clock = NOW + 10 - 180;

    hosts.otherSource().sendWithClock(at(7, clock).put(lease(0)).item(), clock);

    assertThat(hosts.holds(7, lease(0))).isTrue();
  }

  @Test
  void replayAfterTheClockWasSetBack_endsWithTheLastRow() {
    hosts.owner.send(BEGIN_SYNC);
    hosts.owner.send(put(4, NOW));

    hosts.owner.send(at(4, NOW - 20).end(lease(4), EndReason.REMOVED));

    assertThat(hosts.served()).doesNotContain(4);
  }
}
