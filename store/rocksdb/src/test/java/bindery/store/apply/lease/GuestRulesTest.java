package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Apply;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.TwoHosts;
import bindery.store.model.Guests;
import bindery.store.source.SourceActivity;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what a guest may change, what its owner may change of that, and which clients count as
 * moved.
 */
final class GuestRulesTest {
  private static final int TESTER = 99;
  private static final Item BEGIN_REPLAY =
      Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();

  private final TwoHosts hosts;
  private final Feed owner;
  private final Feed guest;

  GuestRulesTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory);
    owner = hosts.owner;
    guest = hosts.guest();
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  private int moved() {
    return Guests.movedClients(hosts.source(), hosts.source().getFeeders(1));
  }

  @Test
  void guest_addsRenewsAndReleases() {
    guest.send(put(4, NOW));
    guest.send(put(0, NOW));
    guest.send(at(1, GRANTED).end(lease(1), EndReason.RELEASED));

    assertThat(hosts.served()).containsExactly(0, 2, 3, 4);
    assertThat(hosts.granted(0)).isEqualTo(NOW);
  }

  @Test
  void guest_cannotWipeExpireDeclineShortenOrSweep() {
    guest.send(at(0, NOW).end(lease(0), EndReason.RELEASED).reasonAssumed());
    guest.send(at(1, NOW).end(lease(1), EndReason.EXPIRED));
    guest.send(at(TESTER, NOW).end(lease(2), EndReason.DECLINED));
    guest.send(put(3, GRANTED - 50));
    hosts.resync(guest);

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
    assertThat(hosts.granted(3)).isEqualTo(GRANTED);
    assertThat(hosts.store.jobs()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"3fff:1:0:100::/56", "3fff:1:0:100::/60", "3fff:1:0:1ff::/64", "3fff:1::/48"})
  void guest_overlapsAnotherClientsPrefixOnlyAfterItsExpiry(String text) {
    LeaseKey prefix = StoreSamples.prefix(text);

    guest.send(at(TESTER, NOW).put(prefix));
    assertThat(hosts.holds(TESTER, prefix)).isFalse();

    hosts.store.setNow(NOW + 2_000);
    guest.send(at(TESTER, NOW + 2_000).put(prefix));
    assertThat(hosts.holds(TESTER, prefix)).isTrue();
  }

  @Test
  void guest_doesNotCoverAGrantOfTheSameEntry() {
    LeaseKey outer = StoreSamples.prefix("3fff:2::/48");
    Item inner = at(5, NOW).put(StoreSamples.prefix("3fff:2:0:10::/60")).item();
    long next = hosts.source().getFeeders(0).getLastSequence() + 1;

    hosts.store.apply(
        Command.newBuilder()
            .setApply(
                Apply.newBuilder()
                    .addGroups(owner.group(next, inner))
                    .addGroups(guest.group(1, at(TESTER, NOW).put(outer).item()))));

    assertThat(hosts.holds(TESTER, outer)).isFalse();
  }

  @Test
  void oldFileOfAGuest_revivesNothing() {
    hosts.store.settings(Settings.newBuilder().setRetainEndedSeconds(300));
    hosts.resync(owner, 0, 1, 2);
    hosts.resync(owner, 0, 1, 2);

    guest.send(put(3, GRANTED));
    guest.send(put(4, NOW - 400));

    assertThat(hosts.served()).containsExactly(0, 1, 2);
  }

  @Test
  void oldFileOfAGuest_doesNotBeatAnOwnerWhoseClockIsAhead() {
    owner.sendWithClock(put(0, NOW + 7_200).item(), NOW + 7_200);

    guest.send(put(0, GRANTED));
    guest.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED));

    assertThat(hosts.granted(0)).isEqualTo(NOW + 7_200);
  }

  @Test
  void guest_givesTheSourceNoClockAndNoContact() {
    Source before = hosts.source();
    hosts.store.setNow(NOW + 20);

    guest.sendWithClock(put(4, NOW).item(), NOW + 7_200);
    guest.send(Item.newBuilder().setAlive(Alive.newBuilder().setMissingSince(1)).build());

    Source after = hosts.source();
    assertThat(after.toBuilder().removeFeeders(1).clearLastGuestExchange().build())
        .isEqualTo(before.toBuilder().removeFeeders(1).build());
    assertThat(after.getFeeders(1).hasClock()).isFalse();
    assertThat(after.getFeeders(1).hasCoverage()).isFalse();
    assertThat(SourceActivity.lastContactMillis(after)).isEqualTo(before.getLastItemMillis());
  }

  @Test
  void ownersResync_keepsWhatTheGuestWrote_untilTheGuestIsRemoved() {
    guest.send(put(4, NOW));
    guest.send(put(0, NOW));
    guest.send(at(1, GRANTED).end(lease(1), EndReason.RELEASED));
    hosts.store.setNow(NOW + 20);

    hosts.resync(owner, 0, 1, 2);
    assertThat(hosts.served()).containsExactly(0, 2, 4);
    assertThat(hosts.granted(0)).isEqualTo(NOW);
    assertThat(hosts.store.jobs()).isEmpty();

    hosts.removeFeeder("guest");
    assertThat(hosts.served()).contains(4);
    hosts.resync(owner, 0, 2);
    assertThat(hosts.onHold()).as("the guest has served clients").isEqualTo(2);

    hosts.acceptSweep();
    hosts.resync(owner, 0, 2);
    assertThat(hosts.served()).containsExactly(0, 2);
    assertThat(hosts.granted(0)).isEqualTo(GRANTED);
  }

  @Test
  void testLeasesOfARemovedGuest_needNoApproval() {
    guest.send(put(4, NOW));

    hosts.removeFeeder("guest");
    hosts.resync(owner, 0, 1, 2, 3);

    assertThat(hosts.served()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void ownersGrantThatArrivesLate_replacesATestClient() {
    guest.send(at(TESTER, NOW + 5).put(lease(4)).put(lease(5)));
    guest.send(at(TESTER, NOW + 5).end(lease(5), EndReason.RELEASED));

    owner.send(put(4, NOW + 5));
    owner.send(put(5, NOW + 1));

    assertThat(hosts.served()).contains(4, 5);
  }

  @Test
  void ownersOldGrant_doesNotReplaceTheNextClientAtTheGuest() {
    guest.send(at(0, GRANTED).end(lease(0), EndReason.RELEASED));
    guest.send(at(7, NOW).put(lease(0)));

    hosts.resync(owner, 0, 1, 2, 3);

    assertThat(hosts.holds(7, lease(0))).isTrue();
  }

  @Test
  void grantThatACopyDeliversFirst_isStillTheOwners() {
    guest.send(put(4, NOW));
    owner.send(put(4, NOW));

    guest.send(at(4, NOW).end(lease(4), EndReason.RELEASED).reasonAssumed());

    assertThat(hosts.served()).contains(4);
  }

  @Test
  void movedClients_areTheOwnersClients_eachOnce_sinceItsLastGrant() {
    for (int second = 0; second < 3; second++) {
      guest.send(put(0, NOW + second));
      guest.send(put(5, NOW + second));
    }
    guest.send(at(1, GRANTED).end(lease(1), EndReason.RELEASED));
    hosts.resync(owner, 0, 1, 2, 3);
    assertThat(moved()).isEqualTo(2);

    owner.send(put(2, NOW));
    assertThat(moved()).isZero();

    guest.send(put(0, NOW + 5));
    assertThat(moved()).isOne();
  }

  @Test
  void copiedRenewals_doNotCount_butTheNextLiveOnesDo() {
    guest.send(put(0, NOW).copy());
    guest.send(BEGIN_REPLAY);
    guest.send(put(1, NOW));
    guest.send(END_SYNC);
    guest.send(put(1, NOW));
    assertThat(moved()).isZero();

    guest.send(put(0, NOW + 1));
    guest.send(put(1, NOW + 1));
    assertThat(moved()).isEqualTo(2);
  }

  @Test
  void open_keepsGuestsAndOtherFeedersApart() {
    Command.Builder asGuest =
        Command.newBuilder().setOpenSession(TwoHosts.session("a").setEpoch(999).setGuestOf("b"));

    assertThat(hosts.store.open("kea", "guest", 999).getRefusal().getMessage())
        .contains("is a guest");
    assertThat(hosts.store.apply(asGuest).getRefusal().getMessage()).contains("is not a guest");
  }

  @Test
  void guest_cannotWipeALeaseThatItHasRenewed() {
    guest.send(put(0, NOW));

    guest.send(at(0, NOW).end(lease(0), EndReason.RELEASED).reasonAssumed());

    assertThat(hosts.served()).contains(0);
  }

  @Test
  void prefixThatTheGuestHasRenewed_passesToItsServersNextClient() {
    guest.send(put(0, NOW));
    // Without lease affinity, Kea reports a release as a deletion.
    guest.send(at(0, NOW).end(lease(0), EndReason.RELEASED).reasonAssumed());

    guest.send(at(7, NOW + 5).put(lease(0)));

    assertThat(hosts.holds(7, lease(0))).isTrue();
  }

  @Test
  void ownersClients_countAlsoIfTheGuestGivesThemOtherPrefixes() {
    guest.send(at(0, NOW).put(lease(1)));
    guest.send(at(1, NOW).put(lease(7)));
    guest.send(at(2, GRANTED - 50).put(lease(3)));
    guest.send(at(TESTER, NOW).put(lease(2)));

    assertThat(moved()).isEqualTo(2);
  }

  @Test
  void ownersNewGrant_endsATestPrefixInsideIt() {
    LeaseKey inner = StoreSamples.prefix("3fff:1:0:510::/60");
    guest.send(at(TESTER, NOW).put(inner));
    assertThat(hosts.holds(TESTER, inner)).isTrue();

    owner.send(put(4, NOW + 1));

    assertThat(hosts.holds(TESTER, inner)).isFalse();
  }

  @Test
  void ownersRenewalOnAnotherLine_keepsANestedPrefixThatHasMovedToTheGuest() {
    LeaseKey inner = StoreSamples.prefix("3fff:1:0:110::/60");
    owner.send(at(7, GRANTED).put(inner, 1_000, 1_000));
    guest.send(at(7, NOW).put(inner));

    owner.send(put(0, NOW + 1).line("port2", "fe80::2"));

    assertThat(hosts.holds(7, inner)).isTrue();
  }
}
