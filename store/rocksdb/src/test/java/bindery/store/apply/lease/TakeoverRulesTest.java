package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.TwoHosts;
import bindery.store.model.Guests;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the holds after a takeover and an import, and that older versions do not overrule them.
 * {@code StoriesTest} has the common cases.
 */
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
  void refusalThatAnOldVersionRecorded_counts_unlessItWasATestLongBeforeTheMove() {
    Feed guest = hosts.guest();
    long refused = ApplyFixture.START + NOW + 10;
    hosts.store.editSource(
        "kea", source -> source.getFeedersBuilder(1).getGuestBuilder().setFirstRefusal(refused));
    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 60))
        .hasValue(refused);
    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 86_400))
        .isEmpty();

    guest.send(put(1, NOW));

    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 86_400))
        .hasValue(refused);
  }
}
