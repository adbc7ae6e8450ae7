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
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.Source;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.LogEntryApplier;
import bindery.store.apply.TwoHosts;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.model.Guests;
import bindery.store.source.SourceActivity;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the state of a guest, and which clients count as moved. {@code StoriesTest} checks most of
 * what a guest and its owner may change.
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
  void guestsPrefix_isRefused_ifTheBindingsInsideItAreTooLargeToCheck(@TempDir Path directory) {
    EntryLimits fewBytes = new EntryLimits(1, 2_000, 4_000, 1_500, 3, 3, 6);
    try (ApplyFixture store =
        new ApplyFixture(directory, new LogEntryApplier(JobLimits.STANDARD, fewBytes))) {
      Feed first = store.feed(TwoHosts.session("a"));
      for (int client = 0; client < 8; client++) {
        first.send(put(client, NOW - 2_000)); // has expired
      }
      Feed second = store.feed(TwoHosts.session("guest").setGuestOf("a"));

      assertThat(second.send(at(TESTER, NOW).put(StoreSamples.prefix("3fff:1::/48"))).getOutcome())
          .isEqualTo(ItemResult.Outcome.STALE);
      assertThat(second.send(at(TESTER, NOW).put(lease(0))))
          .isEqualTo(ItemResult.getDefaultInstance());
    }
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
  void ownersClients_countAlsoIfTheGuestGivesThemOtherPrefixes() {
    guest.send(at(0, NOW).put(lease(1)));
    guest.send(at(1, NOW).put(lease(7)));
    guest.send(at(2, GRANTED - 50).put(lease(3)));
    guest.send(at(TESTER, NOW).put(lease(2)));

    assertThat(moved()).isEqualTo(2);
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
