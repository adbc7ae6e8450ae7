package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an HA pair that reverts to an older lease than the one in the cluster. */
@Tag("slow")
final class HaPairRollbackTest extends SimulatedPairTestBase {

  HaPairRollbackTest(@TempDir Path directory) {
    super(directory);
  }

  // During a partition one server ended or regranted a lease, and later took the older one back
  // from its partner. The connector restarted meanwhile.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lease_rolledBack_isRestored(boolean losesState) {
    SimulatedLease released = lease(2, 200);
    SimulatedLease renewed = lease(4, 100);
    report(released, lease(3, 100), renewed);
    reportDeleted(released, renewed);
    pass(10);
    SimulatedLease older = lease(3, 300).withClient(9);
    SimulatedLease beforeRenewal = lease(4, 300);
    bothHold(released, older, beforeRenewal);
    startFeeder(0, losesState);
    assertLeases(released, older, beforeRenewal);
    assertThat(trace()).doesNotContain("sweep");
    servers.forEach(kea -> kea.leases.remove(4));
    reportDeleted(beforeRenewal);
    assertLeases(released, older);
  }

  // One server declined the lease; the other extended it and has since lost the extension.
  @Test
  void lease_endedOnOneAndRolledBackOnOther_isEnded() {
    SimulatedLease other = lease(1, 50);
    grant(other, lease(2, 50));
    first.put(lease(2, 100).withState(SimulatedLease.State.DECLINED));
    second.put(lease(2, 200));
    reconcile(0);
    assertLeases(other);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lease_newerOnOneServer_isRolledBackOnlyWithThatServer(boolean losesState) {
    SimulatedLease newer = lease(2, 100);
    SimulatedLease older = lease(2, 300);
    first.put(newer);
    second.put(older);
    reconcile(0);
    startFeeder(0, losesState);
    assertLeases(newer);
    assertThat(first.lookups).isZero();
    first.put(older);
    startFeeder(0, losesState);
    assertLeases(older);
  }

  @Test
  void lease_datedAheadBeforeStateLoss_followsOlderRenewal() {
    second.put(lease(2, -900));
    reconcile(0);
    SimulatedLease renewal = lease(2, 0);
    second.put(renewal);
    startFeeder(0, true);
    assertLeases(renewal);
  }

  // The renewal went through the pair's other connector, between the page's reading and feeding.
  @Test
  void lease_datedAheadAndRenewedWhileCopied_followsRenewal() {
    SimulatedLease renewal = lease(2, 0);
    grant(renewal);
    SimulatedLease ahead = lease(2, -900);
    second.put(ahead);
    feeder(0).engine().loop().requestReconciliation();
    for (int step = 0; step < 100 && !leases().contains(ahead); step++) {
      time.sleep(Duration.ofMillis(100));
    }
    assertThat(leases()).containsExactly(ahead);
    second.put(renewal);
    assertLeases(renewal);
  }

  // Until the next poll, the cluster does not know that Kea's clock was set back.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewal_staleAfterClockCorrection_isFedAgain(boolean wasAhead) {
    servers.forEach(kea -> kea.clockAheadSeconds = wasAhead ? 900 : 0);
    pass(20);
    grant(lease(2, -first.clockAheadSeconds));
    servers.forEach(kea -> kea.clockAheadSeconds -= 900);
    SimulatedLease renewal = lease(2, -first.clockAheadSeconds);
    grant(renewal);
    assertLeases(renewal);
  }

  @Test
  void server_returnsWithEndedLeases_restoresThem() {
    SimulatedLease kept = lease(5, 200);
    SimulatedLease released = lease(2, 200);
    SimulatedLease ahead = lease(4, -600);
    grant(released, ahead, kept);
    first.isRunning = false;
    second.leases.headMap(5).clear();
    reportDeleted(released, ahead);
    pass(5);
    startFeeder(0, true);
    assertLeases(kept);
    first.start();
    assertLeases(released, ahead, kept);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewal_lostWhileTheClientHasANewerLease_isRolledBack(boolean isClockAhead) {
    first.clockAheadSeconds = isClockAhead ? 10 : 0;
    SimulatedLease other = lease(3, -first.clockAheadSeconds).withClient(2);
    grant(lease(2, 100), other);
    SimulatedLease older = lease(2, 300);
    bothHold(older);
    startFeeder(0, true);
    assertLeases(older, other);
  }

  // One server ends a lease that the other still holds, then forgets the end and fetches the lease
  // again.
  @Test
  void lease_endedByReconciliationThenRolledBack_isRestored() {
    SimulatedLease lease = lease(7, 100);
    SimulatedLease other = lease(1, 100);
    grant(other, lease);
    second.put(lease.withState(SimulatedLease.State.RELEASED));
    reconcile(0);
    assertLeases(other);
    second.put(lease);
    second.start();
    assertLeases(other, lease);
  }

  @Test
  void end_consideredStale_endsAnyClientsLeaseUnlessAServerHoldsIt() {
    SimulatedLease held = lease(3, 100);
    report(lease(2, 100), held, lease(4, 100).withClient(9));
    second.put(held);
    reportDeleted(lease(2, 300), lease(3, 300), lease(4, 300));
    assertLeases(held);
  }

  @Test
  void lease_possiblyHeldByUnreachableServer_isNotRolledBack() {
    SimulatedLease reported = lease(2, 100);
    grant(reported);
    SimulatedLease older = lease(2, 300);
    first.put(older);
    isPartitioned = true;
    startFeeder(0, false);
    report(older);
    assertLeases(reported);
    assertThat(feeder(0).hasGap()).isTrue();
    isPartitioned = false;
    assertLeases(reported);
    assertThat(feeder(0).hasGap()).isFalse();
  }

  @Test
  void restartWithoutLeases_whileConflictsWait_isStoppedByTheSweepLimit() {
    SimulatedLease[] leases = grantMoreThanTheSweepLimit();
    for (SimulatedLease lease : leases) {
      report(lease(lease.number(), 300));
    }
    time.sleep(Duration.ofMillis(900));

    for (SimulatedKea kea : servers) {
      kea.leases.clear();
      kea.start();
    }

    assertLeases(leases);
  }

  private SimulatedLease[] grantMoreThanTheSweepLimit() {
    SimulatedLease[] leases =
        IntStream.rangeClosed(1, 30)
            .mapToObj(number -> lease(number, 0))
            .toArray(SimulatedLease[]::new);
    grant(leases);
    return leases;
  }

  @Test
  void oldLeaseFile_withExpiredLeases_isStoppedByTheSweepLimit() {
    SimulatedLease[] leases = grantMoreThanTheSweepLimit();
    for (SimulatedLease lease : leases) {
      bothHold(lease(lease.number(), 2L * SimulatedLease.LIFETIME_SECONDS));
    }
    reconcile(0);
    assertLeases(leases);
  }
}
