package bindery.deploy.kea;

import bindery.deploy.judge.IdleLeaseMonitor;
import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.kea.KeaHaMode;
import bindery.deploy.testbed.kea.KeaHaPair;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Injects and repairs a series of faults in a Kea HA pair under load.
 *
 * <p>Arguments: {@code DIRECTORY VERSION MODE BACKEND SEED CLIENTS FAULT/CONCURRENT_FAULT...}.
 * Exits with 1 if a node does not converge to the servers' leases after each fault, or ever omits a
 * lease of an idle client. A setup of docs/kea.md must not warn before the first fault.
 */
final class KeaPairRun {
  private static final int MAX_PER_SECOND = 200;
  private static final long HEALTHY_EXCHANGES = 100;
  private static final long FAULTY_EXCHANGES = 300;

  private final KeaHaPair pair;
  private final long seed;
  private final int clients;

  private KeaPairRun(KeaHaPair pair, long seed, int clients) {
    this.pair = pair;
    this.seed = seed;
    this.clients = clients;
  }

  public static void main(String[] arguments) throws Exception {
    List<String> all = List.of(arguments);
    KeaHaPair.run(
        Path.of(all.get(0)),
        KeaVersion.of(all.get(1)),
        KeaHaMode.of(all.get(2)),
        KeaLeaseBackend.valueOf(all.get(3)),
        pair ->
            new KeaPairRun(pair, Long.parseLong(all.get(4)), Integer.parseInt(all.get(5)))
                .run(all.subList(6, all.size())));
  }

  private void run(List<String> faults) throws Exception {
    int leases = runWithoutFaults();
    for (int i = 0; i < faults.size(); i++) {
      String[] names = faults.get(i).split("/", 2);
      long startNanos = System.nanoTime();
      runFault(KeaPairFault.of(names[0]), ConcurrentFault.of(names[1]), seed + i);
      leases = pair.testbed().awaitNodesMatchKea();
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
        DhcpLoadGenerator load = pair.startLoad(clients, MAX_PER_SECOND, seed)) {
      load.awaitExchanges(clients);
      load.stop();
      int leases = pair.testbed().awaitNodesMatchKea();
      if (pair.isRecommendedSetup()) {
        monitor.assertNoWarnings();
      }
      return leases;
    }
  }

  // A quarter of the clients stay idle and must keep their leases.
  private void runFault(KeaPairFault fault, ConcurrentFault concurrentFault, long loadSeed)
      throws Exception {
    int active = clients * 3 / 4;
    try (IdleLeaseMonitor monitor = IdleLeaseMonitor.start(pair.testbed(), active)) {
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
        pair.testbed().awaitNodesMatchKea();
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
