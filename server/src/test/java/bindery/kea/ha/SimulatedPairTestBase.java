package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.options.TrackingLimits;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;

/** Sets up a simulated Kea pair with two feeders that have reconciled, for scripted scenarios. */
abstract class SimulatedPairTestBase {
  final HaSimulation simulation;
  final SimulatedKea first;
  final SimulatedKea second;

  SimulatedPairTestBase(Path directory, TrackingLimits limits) {
    simulation =
        new HaSimulation(
            new SimulatedCluster(directory.resolve("store")), directory, new Random(1), limits, 2);
    first = simulation.servers.get(0);
    second = simulation.servers.get(1);
    simulation.startFeeder(0, false);
    simulation.startFeeder(1, false);
    simulation.pass(370); // past the extra reconciliations that can follow a start
  }

  SimulatedPairTestBase(Path directory) {
    this(directory, TrackingLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    simulation.cluster.close();
  }

  /** Returns a held lease whose client has the same number. */
  SimulatedLease lease(int number, long ageSeconds) {
    return new SimulatedLease(
        number,
        number,
        simulation.time.instant().getEpochSecond() - ageSeconds,
        1,
        SimulatedLease.State.HELD);
  }

  void bothHold(SimulatedLease... leases) {
    first.put(leases);
    second.put(leases);
  }

  /** Sends an update to the first feeder, without changing a server. */
  void report(SimulatedLease... leases) {
    simulation.feeder(0).receive(false, leases);
  }

  void reportDeleted(SimulatedLease... leases) {
    simulation.feeder(0).receive(true, leases);
  }

  /** Grants leases without any fault, and waits for the commit. */
  void grant(SimulatedLease... leases) {
    bothHold(leases);
    report(leases);
    simulation.pass(5);
  }

  /** Waits for pending corrections, and compares the cluster's leases. */
  void assertLeases(SimulatedLease... expected) {
    simulation.pass(40);
    assertThat(simulation.leases()).as(simulation.trace()).containsExactly(expected);
  }
}
