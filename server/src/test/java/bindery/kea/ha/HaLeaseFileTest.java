package bindery.kea.ha;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.config.KeaRequirement;
import bindery.kea.csv.LeaseRowFormatter;
import bindery.kea.ha.SimulatedLease.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the feeders of a pair do with the rows of their servers' lease files. */
@Tag("slow")
final class HaLeaseFileTest extends SimulatedPairTestBase {
  // One more than the feeder keeps. The simulated servers have none of these leases.
  private static final int FLOOD_ROWS = 1_001;

  private final Path file;

  HaLeaseFileTest(@TempDir Path directory) {
    super(directory);
    file = directory.resolve("kea-leases6.csv");
  }

  @BeforeEach
  void followFile() throws IOException {
    Files.writeString(file, LeaseRowFormatter.HEADER + "\n");
    for (int host = 0; host < 2; host++) {
      feeder(host).follow(file);
      feeder(host).receive(false); // ends the frequent reconciliations after a start
    }
    pass(1);
  }

  private void append(Stream<String> rows) throws IOException {
    Files.writeString(file, rows.collect(Collectors.joining()), APPEND);
  }

  /** Changes both servers and their file, without an update. */
  private void write(SimulatedLease... leases) throws IOException {
    bothHold(leases);
    append(Stream.of(leases).map(SimulatedLease::toRow));
  }

  private void delete(SimulatedLease... leases) throws IOException {
    for (SimulatedLease lease : leases) {
      first.leases.remove(lease.number());
      second.leases.remove(lease.number());
    }
    append(Stream.of(leases).map(lease -> lease.withState(State.RELEASED).toRow()));
  }

  private void flood() throws IOException {
    String row = lease(255, 0).withState(State.RELEASED).toRow();
    append(
        IntStream.range(0, FLOOD_ROWS).mapToObj(i -> row.replace("3fff:ff:", "3ffe:" + i + ":")));
  }

  private SimulatedLease[] leases(int from, int to) {
    return IntStream.rangeClosed(from, to)
        .mapToObj(i -> lease(i, 0))
        .toArray(SimulatedLease[]::new);
  }

  private Set<KeaRequirement> failedChecks(int host) {
    return feeder(host).engine().missed().problems().keySet();
  }

  private List<Integer> reconciliations() {
    return List.of(feeder(0).completeReconciliations(), feeder(1).completeReconciliations());
  }

  private void assertKeaIsLeftAlone(List<Integer> reconciliationsBefore) {
    assertThat(first.lookups + second.lookups).as("lookups").isZero();
    assertThat(reconciliations()).isEqualTo(reconciliationsBefore);
    assertThat(failedChecks(0)).isEmpty();
    assertThat(failedChecks(1)).isEmpty();
  }

  @Test
  void grantsWithoutUpdates_areFedWithoutAReconciliation() throws IOException {
    List<Integer> before = reconciliations();
    SimulatedLease[] granted = leases(1, 60);
    write(granted);

    assertLeases(granted);
    assertThat(reconciliations()).isEqualTo(before);
  }

  @Test
  void healthyPair_leavesKeaAlone() throws IOException {
    List<Integer> before = reconciliations();
    for (int round = 0; round < 10; round++) {
      SimulatedLease[] granted = leases(1, 30);
      write(granted);
      report(granted);
      pass(35);
      SimulatedLease[] released =
          Stream.of(granted)
              .map(lease -> lease.withState(State.RELEASED))
              .toArray(SimulatedLease[]::new);
      write(released);
      report(released);
      pass(10);
    }

    assertLeases();
    assertKeaIsLeftAlone(before);
  }

  @Test
  void stormWithLateUpdates_leavesKeaAlone() throws IOException {
    List<Integer> before = reconciliations();
    SimulatedLease[] granted = leases(1, 100);
    write(granted);
    flood();
    pass(45);
    report(granted);
    pass(120);

    assertLeases(granted);
    assertKeaIsLeftAlone(before);
  }

  @Test
  void feederOfTheSourceIsBehind_leavesKeaAlone() throws IOException {
    List<Integer> before = reconciliations();
    SimulatedLease[] granted = leases(1, 10);
    cluster.lagMillis = 10_000;
    write(granted);
    pass(300);
    report(granted);
    pass(5);
    cluster.lagMillis = 0;

    assertLeases(granted);
    assertKeaIsLeftAlone(before);
  }

  @Test
  void stormWithoutUpdates_isReconciledAndThenReportedAsMissingLeases() throws IOException {
    feeder(0).kill();
    write(leases(1, 10));
    flood();
    write(leases(11, 20));
    pass(90);
    assertThat(leases()).hasSize(20);
    assertThat(failedChecks(1)).isEmpty();

    write(leases(21, 30));
    flood();
    pass(90);
    assertThat(failedChecks(1)).containsExactly(KeaRequirement.MISSED_GRANTS);

    pass(180);
    assertThat(failedChecks(1)).doesNotContain(KeaRequirement.MISSED_GRANTS);
  }

  @Test
  void fileOfAnotherServer_changesNothing() throws IOException {
    SimulatedLease own = lease(1, 0);
    grant(own);
    List<Integer> before = reconciliations();
    for (int round = 0; round < 4; round++) {
      append(Stream.of(leases(2, 10)).map(SimulatedLease::toRow));
      append(Stream.of(lease(1, 0).withClient(99).withState(State.RELEASED).toRow()));
      pass(60);
    }

    assertLeases(own);
    assertThat(reconciliations()).isEqualTo(before);
    assertThat(failedChecks(0)).isEmpty();
  }

  @Test
  void fewDeletions_areFedWithoutAReconciliation() throws IOException {
    SimulatedLease[] granted = leases(1, 3);
    grant(granted);
    List<Integer> before = reconciliations();
    delete(granted[0], granted[1]);

    assertLeases(granted[2]);
    assertThat(reconciliations()).isEqualTo(before);
  }

  @Test
  void deletionsWhileKeasClockIsAhead_areIgnored() throws IOException {
    SimulatedLease[] granted = leases(1, 2);
    grant(granted);
    cluster.skewMillis = 3_600_000;
    delete(granted[0]);
    assertLeases(granted);

    cluster.skewMillis = 0;
    pass(5);
    delete(granted[1]);
    assertLeases(granted[0]);
  }

  @Test
  void renumbering_opensNoGap() throws IOException {
    SimulatedLease[] old = leases(1, 30);
    grant(old);
    List<Integer> before = reconciliations();
    SimulatedLease[] next =
        Stream.of(leases(101, 130))
            .map(lease -> lease.withClient(lease.number() - 100))
            .toArray(SimulatedLease[]::new);
    delete(old);
    second.put(old); // only the server that answers deletes the old prefix
    write(next);
    report(next);

    assertLeases(next);
    assertThat(reconciliations()).isEqualTo(before);
  }

  @Test
  void renewalJustBeforeASampleIsDue_isNoMissedGrant() throws IOException {
    List<Integer> before = reconciliations();
    SimulatedLease granted = lease(1, 0);
    write(granted);
    report(granted);
    flood();
    pass(59);
    SimulatedLease renewed = lease(1, 0);
    write(renewed);
    pass(2);
    report(renewed);

    assertLeases(renewed);
    assertKeaIsLeftAlone(before);
  }

  @Test
  void wipe_removesNothingBeforeTheSweep() throws IOException {
    SimulatedLease[] granted = leases(1, 110);
    grant(granted);
    List<Integer> before = reconciliations();
    delete(Stream.of(granted).limit(10).toArray(SimulatedLease[]::new));
    pass(1);
    delete(Stream.of(granted).skip(10).toArray(SimulatedLease[]::new));
    pass(120);

    assertThat(first.lookups).isZero();
    assertThat(reconciliations()).containsExactly(before.get(0) + 1, before.get(1) + 1);
  }

  @Test
  void grantsKeepMissing_failTheCheckUntilUpdatesArrive() throws IOException {
    // Otherwise either feeder could win each correction, and count it.
    startFeeder(0, false);
    feeder(0).receive(false);
    pass(30);
    write(leases(1, 5));
    pass(70);
    assertThat(failedChecks(1)).as("as during a restart of a feeder").isEmpty();

    write(leases(6, 6));
    pass(15);
    assertThat(failedChecks(1)).containsExactly(KeaRequirement.UPDATE_PATH);

    SimulatedLease delivered = lease(7, 0);
    write(delivered);
    report(delivered);
    pass(200);
    assertThat(failedChecks(1)).isEmpty();
  }

  @Test
  void commandsKeepAddingLeases_failNoCheck() throws IOException {
    for (int number = 1; number <= 10; number++) {
      SimulatedLease added = lease(number, 0);
      bothHold(added);
      append(Stream.of(added.toRow().replaceFirst("\\{.*}", "")));
      write(lease(100 + number, 600));
      pass(30);
    }

    assertThat(leases()).hasSize(20);
    assertThat(failedChecks(0)).isEmpty();
  }
}
