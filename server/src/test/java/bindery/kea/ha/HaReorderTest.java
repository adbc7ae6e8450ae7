package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests updates that arrive out of order or get lost, and that others cause no lookup. */
@Tag("slow")
final class HaReorderTest extends SimulatedPairTestBase {

  HaReorderTest(@TempDir Path directory) {
    super(directory);
  }

  @Test
  void ordinaryGrantsRenewalsAndReleases_causeNoLookup() {
    grant(lease(1, 200), lease(2, 200).withClient(1));
    SimulatedLease renewal = lease(1, 100);
    SimulatedLease secondPrefix = lease(2, 100).withClient(1);
    grant(renewal, secondPrefix);
    grant(renewal, secondPrefix);
    grant(renewal.withState(SimulatedLease.State.RELEASED));
    SimulatedLease next = lease(1, 0).withClient(7);
    grant(next);
    reconcile(1);
    assertLeases(next, secondPrefix);
    assertThat(first.lookups + second.lookups).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void end_overtakenByANewGrant_isUndoneByOneLookup(boolean losesResults) {
    this.losesResults = losesResults;
    SimulatedLease lease = lease(9, 0);
    bothHold(lease);
    report(lease);
    report(lease);
    reportDeleted(lease);
    assertLeases(lease);
    assertThat(first.lookups).isEqualTo(losesResults ? 2 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lease_onOneServerOnly_isFound(boolean supportsLookup) {
    second.supportsLookup = supportsLookup;
    SimulatedLease lease = lease(9, 0);
    second.put(lease);
    report(lease);
    reportDeleted(lease);
    assertLeases(lease);
  }

  @Test
  void end_onItsWayToThePartner_isNotUndone() {
    SimulatedLease lease = lease(9, 0);
    grant(lease);
    first.leases.clear();
    reportDeleted(lease);
    pass(9);
    assertThat(leases()).isEmpty();
    second.leases.clear();
    assertLeases();
  }

  // Observed with Kea 2.2.0: the end arrives immediately and the queued grants 24 s later.
  @Test
  void end_bypassedKeasQueue_outlastsEachLaterGrant_untilAServerHasTheLease() {
    SimulatedLease lease = lease(9, 0);
    reportDeleted(lease);
    pass(24);
    report(lease);
    assertLeases();
    report(lease);
    assertLeases();
    first.put(lease);
    first.start();
    assertLeases(lease);
  }

  @Test
  void grant_stillInKeasQueueWhenItsEndWasLost_isRemoved() {
    SimulatedLease other = lease(1, 100);
    bothHold(other);
    SimulatedLease released = lease(9, 5);
    startFeeder(0, false);
    pass(10);
    report(released);
    assertLeases(other);
    assertThat(feeder(0).hasGap()).isFalse();
  }

  @Test
  void move_inTheSecondOfTheGrant_outlastsEachLaterGrant() {
    SimulatedLease lease = lease(9, 0);
    grant(lease.withLine(2));
    pass(24);
    report(lease);
    assertLeases(lease.withLine(2));
    report(lease);
    assertLeases(lease.withLine(2));
  }

  @Test
  void move_betweenTwoFeedersInTheSecondOfTheGrant_changesOnlyThatLease() {
    SimulatedLease lease = lease(8, 10);
    SimulatedLease newer = lease(9, 0).withClient(8);
    grant(lease, newer);
    bothHold(lease.withLine(2));
    feeder(1).receive(false, lease.withLine(2));
    assertLeases(lease.withLine(2), newer);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void update_lostInTheSecondOfAStoredOne_isFoundByTheNextReconciliation(boolean wasReported) {
    SimulatedLease lease = lease(1, 0);
    bothHold(lease);
    if (wasReported) {
      report(lease);
    }
    reconcile(0);
    bothHold(lease.withLine(2));
    startFeeder(0, false);
    assertLeases(lease.withLine(2));
  }

  // Each query to a partitioned server would block all other work for 20 s.
  @Test
  void serverFails_remainingLookupsAreLeftToAReconciliation() {
    pass(2); // the failure comes between two polls
    SimulatedLease[] leases =
        IntStream.rangeClosed(1, 10)
            .mapToObj(number -> lease(number, 0))
            .toArray(SimulatedLease[]::new);
    bothHold(leases);
    report(leases);
    reportDeleted(leases);
    isPartitioned = true;
    pass(20);
    assertThat(second.lookups).isEqualTo(1);
    assertThat(feeder(0).hasGap()).isTrue();
    isPartitioned = false;
    assertLeases(leases);
  }

  @Test
  void checkShowsThatUpdatesDoNotArrive_reconcilesEveryMinute() {
    grant(lease(1, 0));
    feeder(1).kill();
    feeder(0).engine().unreported().setSuspected(true);
    SimulatedLease unreported = lease(1, 0);
    bothHold(unreported);
    pass(30);
    assertLeases(unreported);
  }
}
