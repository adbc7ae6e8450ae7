package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.TwoHosts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests guests whose clocks differ from the owner's. Cluster time is {@code NOW + 10}. */
final class GuestClockRulesTest {
  private static final long TIME = NOW + 10;

  private final TwoHosts hosts;
  private final Feed guest;

  GuestClockRulesTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory);
    guest = hosts.guest();
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, -10, 0, 3, 60, 3_600})
  void renewal_isStoredByTheOwnersClock_andItsReleaseEndsIt(int error) {
    guest.sendWithClock(put(0, TIME + error).item(), TIME + error);
    assertThat(hosts.granted(0)).isEqualTo(TIME);

    hosts.store.setNow(TIME + 5);
    guest.sendWithClock(
        at(0, TIME + error).end(lease(0), EndReason.RELEASED).item(), TIME + 5 + error);
    assertThat(hosts.served()).doesNotContain(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, 3_600})
  void releaseOfACopiedLease_endsIt(int error) {
    guest.sendWithClock(put(4, TIME + error).item(), TIME + error);

    guest.sendWithClock(at(0, GRANTED).end(lease(0), EndReason.RELEASED).item(), TIME + error);

    assertThat(hosts.served()).containsExactly(1, 2, 3, 4);
  }

  @ParameterizedTest
  @ValueSource(ints = {-3_600, 3_600})
  void copiedRow_outranksNothing(int error) {
    hosts.owner.send(put(0, NOW));
    guest.sendWithClock(put(4, TIME + error).item(), TIME + error);

    guest.sendWithClock(put(0, GRANTED).copy().item(), TIME + error);

    assertThat(hosts.granted(0)).isEqualTo(NOW);
  }

  @Test
  void expiryAtTheOwner_doesNotEndTheRenewalOfAGuestThatIsAhead() {
    hosts.store.setNow(GRANTED + 997);
    guest.sendWithClock(put(0, GRANTED + 1_057).item(), GRANTED + 1_057);

    hosts.store.setNow(GRANTED + 1_001);
    hosts.owner.send(at(0, GRANTED).end(lease(0), EndReason.EXPIRED));

    assertThat(hosts.served()).contains(0);
  }

  @Test
  void renewal_winsAfterTheOwnersClockWasSetBack_butAnOldRowDoesNot() {
    hosts.owner.sendWithClock(put(3, TIME - 3_600).item(), TIME - 3_600);

    guest.sendWithClock(put(0, TIME).item(), TIME);
    guest.sendWithClock(put(1, GRANTED - 50).copy().item(), TIME);

    assertThat(hosts.granted(0)).isEqualTo(TIME);
    assertThat(hosts.granted(1)).isEqualTo(GRANTED);
  }

  @Test
  void lease_outlivesTheCorrectionOfASlowOwnersClock() {
    hosts.owner.sendWithClock(put(3, TIME - 3_600).item(), TIME - 3_600);
    guest.sendWithClock(put(4, TIME).item(), TIME);

    hosts.owner.sendWithClock(put(3, TIME).item(), TIME);

    assertThat(hosts.granted(4)).isEqualTo(TIME);
  }

  @Test
  void takeoverFromAFastOwner_keepsItsLastGrantsUntilTheClientReturns() {
    hosts.owner.sendWithClock(put(0, TIME + 600).item(), TIME + 600);
    guest.sendWithClock(put(4, TIME).item(), TIME);
    Feed spare = hosts.takeOver();

    spare.sendWithClock(BEGIN_SYNC, TIME);
    List.of(0, 1, 2, 3).forEach(client -> spare.send(put(client, GRANTED)));
    spare.send(END_SYNC);
    hosts.store.stepAll();
    spare.send(at(0, GRANTED).end(lease(0), EndReason.EXPIRED));
    assertThat(hosts.granted(0)).isEqualTo(TIME + 600);

    spare.send(put(0, TIME));
    assertThat(hosts.granted(0)).isEqualTo(TIME);
  }

  @Test
  void takeoverOfASlowGuest_putsNoneOfItsOwnLeasesOnHold() {
    guest.sendWithClock(put(0, TIME - 10).item(), TIME - 10);
    Feed spare = hosts.takeOver();

    spare.sendWithClock(BEGIN_SYNC, TIME - 10);
    spare.send(put(0, TIME - 10));
    List.of(1, 2, 3).forEach(client -> spare.send(put(client, GRANTED)));
    spare.send(END_SYNC);
    hosts.store.stepAll();

    assertThat(hosts.onHold()).isZero();
    assertThat(hosts.granted(0)).isEqualTo(TIME - 10);
  }

  @Test
  void level10_keepsTheGuestsTimes(@TempDir Path directory) {
    try (TwoHosts old = new TwoHosts(directory, 10)) {
      old.guest().sendWithClock(put(0, TIME + 60).item(), TIME + 60);

      assertThat(old.granted(0)).isEqualTo(TIME + 60);
    }
  }
}
