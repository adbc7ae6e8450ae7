package bindery.deploy.kea;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.kea.RandomProcessKiller.Victim;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;

/**
 * Feeds one Kea's leases through both the HA connector and the lease file tailer, as one source,
 * while processes are killed.
 *
 * <p>Kea answers its clients without waiting for the backup. Fails if one feeder fences the other,
 * or if a node finally differs from Kea.
 */
final class KeaHaAndCsvRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 300;

  private KeaHaAndCsvRun() {}

  static void run(Testbed testbed) throws Exception {
    testbed.start(LoadNetwork.forHaFeeder(false));
    KeaLeaseJudge judge = new KeaLeaseJudge(testbed);
    RestartableProcess tailer =
        testbed.startFeeder("kea-csv", "--position=" + testbed.directory().resolve("position"));
    RestartableProcess connector = testbed.startFeeder("kea-ha");
    connector.awaitLog("event=kea_gap_closed");
    try (DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            RELAYS,
            KeaRunParameters.CLIENTS,
            MAX_PER_SECOND,
            KeaRunParameters.SEED,
            DhcpLoadGenerator.noChecks())) {
      RandomProcessKiller killer =
          new RandomProcessKiller(
              testbed, load, KeaRunParameters.SEED, Victim.FOLLOWER, Victim.KEA, Victim.FEEDER);
      killer.run(KeaRunParameters.ROUNDS);
      load.stop();
      int leases = judge.awaitNodesMatchKea();
      tailer.requireAlive();
      connector.requireAlive();
      System.out.println(
          "seed=" + KeaRunParameters.SEED + " leases=" + leases + " " + load.summary());
    }
  }
}
