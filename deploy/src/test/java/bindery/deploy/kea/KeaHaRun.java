package bindery.deploy.kea;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.judge.StoredReplyChecker;
import bindery.deploy.kea.RandomProcessKiller.Victim;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;

/**
 * Runs {@code bindery feed kea-ha} as the HA backup of a real Kea, while processes are killed. Kea
 * answers a client only after the backup has acknowledged the exchange.
 *
 * <p>Fails if a client got a reply that the store does not reflect, or if a node finally differs
 * from Kea.
 */
final class KeaHaRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 10_000; // effectively unlimited
  private static final double MIN_THROUGHPUT_RATIO = 0.5;

  private KeaHaRun() {}

  static void run(Testbed testbed) throws Exception {
    testbed.start(LoadNetwork.forHaFeeder(true));
    KeaLeaseJudge judge = new KeaLeaseJudge(testbed);
    RestartableProcess feeder = testbed.startFeeder("kea-ha");
    feeder.awaitLog("event=kea_gap_closed");
    StoredReplyChecker checker = new StoredReplyChecker(testbed, gapFile(testbed));
    try (DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            RELAYS, KeaRunParameters.CLIENTS, MAX_PER_SECOND, KeaRunParameters.SEED, checker)) {
      RandomProcessKiller killer =
          new RandomProcessKiller(testbed, load, KeaRunParameters.SEED, Victim.values());
      killer.run(KeaRunParameters.ROUNDS);
      load.stop();
      int leases = judge.awaitNodesMatchKea();
      judge.assertQueryCommandMatchesKea();
      feeder.requireAlive();
      System.out.println(
          "seed="
              + KeaRunParameters.SEED
              + " leases="
              + leases
              + " "
              + load.summary()
              + " excused="
              + checker.toleratedMismatches()
              + " "
              + killer.summary());
      if (killer.throughputRatio() < MIN_THROUGHPUT_RATIO) {
        throw new AssertionError(
            "too few clients were served while a node was down: " + killer.summary());
      }
    }
  }

  private static Path gapFile(Testbed testbed) {
    return testbed.stateDirectory().resolve("bindery/kea-ha/kea1/kea-ha/gap");
  }
}
