package bindery.deploy.kea.pair;

import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Injects and repairs a series of faults in a Kea HA pair under load.
 *
 * <p>Fails if a node does not converge to the servers' leases after each fault, or ever omits a
 * lease of an idle client. A setup of docs/kea.md must not warn before the first fault.
 */
final class KeaPairRun {
  // These tests check correctness, not volume.
  private static final int CLIENTS = 400;
  private static final int MAX_PER_SECOND = 200;
  private static final long HEALTHY_EXCHANGES = 100;
  private static final long FAULTY_EXCHANGES = 300;

  private final KeaHaPair pair;
  private final long seed;

  private KeaPairRun(KeaHaPair pair, long seed) {
    this.pair = pair;
    this.seed = seed;
  }

  /**
   * Runs a pair on a new testbed.
   *
   * @param setup the names of a {@link KeaVersion}, a {@link KeaHaMode} and a {@link
   *     KeaLeaseBackend}
   * @param faults each a {@link KeaPairFault} and a {@link ConcurrentFault}, such as {@code
   *     cut/calm}
   */
  static void launch(Path directory, long timeoutMinutes, List<String> setup, String... faults)
      throws Exception {
    KeaVersion version = KeaVersion.of(setup.get(0));
    KeaHaMode mode = KeaHaMode.of(setup.get(1));
    KeaLeaseBackend backend = KeaLeaseBackend.valueOf(setup.get(2));
    Testbed.run(
        directory,
        timeoutMinutes,
        testbed ->
            new KeaPairRun(new KeaHaPair(testbed, version, mode, backend), KeaRunParameters.SEED)
                .run(List.of(faults)));
  }

  private void run(List<String> faults) throws Exception {
    int leases = runWithoutFaults();
    for (int i = 0; i < faults.size(); i++) {
      String[] names = faults.get(i).split("/", 2);
      long startNanos = System.nanoTime();
      runFault(KeaPairFault.of(names[0]), ConcurrentFault.of(names[1]), seed + i);
      leases = pair.judge().awaitNodesMatchKea();
      pair.awaitGapsReported();
      log(
          faults.get(i)
              + ": finished after "
              + (System.nanoTime() - startNanos) / 1_000_000_000
              + " s");
    }
    log("seed=" + seed + " leases=" + leases);
  }

  private int runWithoutFaults() throws Exception {
    try (WarningMonitor monitor = WarningMonitor.start(pair.testbed());
        DhcpLoadGenerator load = pair.startLoad(CLIENTS, MAX_PER_SECOND, seed)) {
      load.awaitExchanges(CLIENTS);
      // Once the clients have stopped, their short leases soon raise no-renewals.
      if (pair.isRecommendedSetup()) {
        load.slowDown();
        monitor.assertNoWarnings();
      }
      load.stop();
      return pair.judge().awaitNodesMatchKea();
    }
  }

  // A quarter of the clients stay idle and must keep their leases.
  private void runFault(KeaPairFault fault, ConcurrentFault concurrentFault, long loadSeed)
      throws Exception {
    int active = CLIENTS * 3 / 4;
    try (IdleLeaseMonitor monitor =
        IdleLeaseMonitor.start(pair.testbed(), pair.judge().keaLeases(), active)) {
      try (DhcpLoadGenerator load = pair.startLoad(active, MAX_PER_SECOND, loadSeed)) {
        load.awaitExchanges(HEALTHY_EXCHANGES);
        fault.inject(pair, load);
        log(fault + " is injected");
        concurrentFault.inject(pair);
        if (fault.servesClients()) {
          load.awaitExchanges(FAULTY_EXCHANGES);
        }
        if (fault.isVerifiedWhileActive()) {
          load.stop();
        } else {
          repair(fault, load);
        }
      }
      if (fault.isVerifiedWhileActive()) {
        pair.judge().awaitNodesMatchKea();
        pair.awaitGapsReported();
        log(fault + ": every node has the expected leases during the fault");
        try (DhcpLoadGenerator load = pair.startLoad(active, MAX_PER_SECOND, loadSeed)) {
          load.awaitExchanges(HEALTHY_EXCHANGES);
          repair(fault, load);
        }
      }
      monitor.assertNoLeaseLost();
    }
  }

  private void repair(KeaPairFault fault, DhcpLoadGenerator load)
      throws IOException, InterruptedException {
    fault.repair(pair);
    pair.awaitNormalStates();
    log(fault + " is repaired");
    load.awaitExchanges(HEALTHY_EXCHANGES);
    load.stop();
  }

  private static void log(String text) {
    System.out.println(Instant.now() + " " + text);
  }
}
