package bindery.deploy.kea;

import bindery.deploy.kea.RandomProcessKiller.Victim;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.kea.KeaTestConfig;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;

/**
 * Feeds one Kea's leases through both the HA connector and the lease file tailer, as one source,
 * while processes are killed.
 *
 * <p>Arguments: {@code DIRECTORY SEED ROUNDS CLIENTS}. Kea answers its clients without waiting for
 * the backup. Exits with 1 if one feeder fences the other, or if a node finally differs from Kea.
 */
final class KeaHaAndCsvRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 300;

  private KeaHaAndCsvRun() {}

  public static void main(String[] arguments) throws Exception {
    long seed = Long.parseLong(arguments[1]);
    int rounds = Integer.parseInt(arguments[2]);
    int clients = Integer.parseInt(arguments[3]);
    String config = KeaTestConfig.build(KeaTestConfig.haBackupLines(false));
    KeaTestbed.run(
        Path.of(arguments[0]),
        config,
        RELAYS,
        testbed -> {
          RestartableProcess tailer = KeaCsvRun.startTailer(testbed);
          RestartableProcess connector = KeaHaRun.startConnector(testbed);
          try (DhcpLoadGenerator load =
              DhcpLoadGenerator.start(
                  RELAYS, clients, MAX_PER_SECOND, seed, DhcpLoadGenerator.noChecks())) {
            RandomProcessKiller killer =
                new RandomProcessKiller(
                    testbed, load, seed, Victim.FOLLOWER, Victim.KEA, Victim.FEEDER);
            killer.run(rounds);
            load.stop();
            int leases = testbed.awaitNodesMatchKea();
            tailer.requireAlive();
            connector.requireAlive();
            System.out.println("seed=" + seed + " leases=" + leases + " " + load.summary());
          }
        });
  }
}
