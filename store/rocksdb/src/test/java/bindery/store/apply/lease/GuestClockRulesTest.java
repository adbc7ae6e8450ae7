package bindery.store.apply.lease;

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
}
