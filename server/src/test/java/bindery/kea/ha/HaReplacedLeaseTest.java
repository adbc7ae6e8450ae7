package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests prefixes that Kea deletes without an update, because a reservation has changed. */
final class HaReplacedLeaseTest extends SimulatedPairTestBase {

  HaReplacedLeaseTest(@TempDir Path directory) {
    super(directory);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oldCopyOfThePartner_doesNotKeepOrRestoreTheLease(boolean isReported) {
    grant(lease(1, 100));
    SimulatedLease reserved = lease(2, 0).withClient(1);
    first.leases.remove(1);
    bothHold(reserved);
    if (isReported) {
      report(reserved);
    } else {
      reconcile(0);
    }
    assertLeases(reserved);
    startFeeder(1, true);
    assertLeases(reserved);
    assertThat(trace()).containsOnlyOnce("sets 1 to Simulated");
  }

  @Test
  void restartOfTheStandby_doesNotRestoreTheLease() {
    SimulatedLease reserved = replaceOnFirstServer();

    restartServer(1);

    assertLeases(reserved);
    assertThat(trace()).containsOnlyOnce("sets 1 to Simulated");
  }

  @Test
  void restartOfThePrimary_whichFetchesTheOldCopy_doesNotRestoreTheLease() {
    SimulatedLease reserved = replaceOnFirstServer();

    restartServer(0);

    assertThat(first.leases).containsKey(1);
    assertLeases(reserved);
  }

  @Test
  void releaseOfTheNewPrefix_doesNotRestoreTheLease() {
    grant(replaceOnFirstServer().withState(SimulatedLease.State.RELEASED));

    reconcile(0);

    assertLeases();
  }

  @Test
  void renewalByTheStandby_restoresTheLease() {
    SimulatedLease reserved = replaceOnFirstServer();
    SimulatedLease renewed = lease(1, 0);
    second.put(renewed);

    restartServer(1);

    assertLeases(renewed, reserved);
  }

  private SimulatedLease replaceOnFirstServer() {
    grant(lease(1, 100));
    SimulatedLease reserved = lease(2, 0).withClient(1);
    first.leases.remove(1);
    grant(reserved);
    assertLeases(reserved);
    return reserved;
  }

  @Test
  void clientWithTwoPrefixes_keepsBoth() {
    SimulatedLease older = lease(1, 100);
    SimulatedLease newer = lease(2, 0).withClient(1);
    grant(older);
    grant(newer);
    assertLeases(older, newer);
  }

  @Test
  void grantsOfPartitionedServers_areBothKept() {
    servers.forEach(kea -> kea.unsentUpdates++);
    SimulatedLease older = lease(1, 10);
    SimulatedLease newer = lease(2, 0).withClient(1);
    second.put(older);
    bothHold(newer);
    reconcile(0);
    assertLeases(older, newer);
  }

  @Test
  void grantOfAPartitionedServer_outlastsTheEndOfAnotherClientsLease() {
    servers.forEach(kea -> kea.unsentUpdates++);
    SimulatedLease ofOtherClient = lease(1, 5).withClient(3);
    SimulatedLease older = lease(1, 10);
    SimulatedLease newer = lease(2, 0).withClient(1);
    report(ofOtherClient);
    reportDeleted(ofOtherClient);
    second.put(older);
    grant(newer);

    reconcile(0);

    assertLeases(older, newer);
  }
}
