package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.StoredReplyChecker;
import bindery.deploy.kea.RandomProcessKiller.Victim;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestConfig;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@code bindery feed kea-ha} as the HA backup of a real Kea, while processes are killed. Kea
 * answers a client only after the backup has acknowledged the exchange.
 *
 * <p>Arguments: {@code DIRECTORY SEED ROUNDS CLIENTS}. Exits with 1 if a client got a reply that
 * the store does not reflect, or if a node finally differs from Kea.
 */
final class KeaHaRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 10_000; // effectively unlimited
  private static final double MIN_THROUGHPUT_RATIO = 0.5;

  private KeaHaRun() {}

  public static void main(String[] arguments) throws Exception {
    long seed = Long.parseLong(arguments[1]);
    int rounds = Integer.parseInt(arguments[2]);
    int clients = Integer.parseInt(arguments[3]);
    String config = KeaTestConfig.build(KeaTestConfig.haBackupLines(true));
    KeaTestbed.run(
        Path.of(arguments[0]),
        config,
        RELAYS,
        testbed -> {
          RestartableProcess feeder = startConnector(testbed);
          StoredReplyChecker checker = new StoredReplyChecker(testbed, gapFile(testbed));
          try (DhcpLoadGenerator load =
              DhcpLoadGenerator.start(RELAYS, clients, MAX_PER_SECOND, seed, checker)) {
            RandomProcessKiller killer =
                new RandomProcessKiller(testbed, load, seed, Victim.values());
            killer.run(rounds);
            load.stop();
            int leases = testbed.awaitNodesMatchKea();
            testbed.assertQueryCommandMatchesKea();
            feeder.requireAlive();
            System.out.println(
                "seed="
                    + seed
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
        });
  }

  /** Starts the HA connector and waits for its first reconciliation with Kea. */
  static RestartableProcess startConnector(KeaTestbed testbed, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "feed",
                "kea-ha",
                "--kea",
                "http://127.0.0.1:8005/",
                "--kea-config",
                KeaProcess.CONFIG.toString(),
                "--source",
                "kea1"));
    command.addAll(KeaTestbed.serverOptions());
    command.addAll(List.of(options));
    RestartableProcess feeder = testbed.startFeeder("kea-ha", command);
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(50))
        .failFast(feeder::requireAlive)
        .until(() -> feeder.log().contains("event=kea_gap_closed"));
    return feeder;
  }

  private static Path gapFile(KeaTestbed testbed) {
    return testbed.stateDirectory().resolve("bindery/kea-ha/kea1/kea-ha/gap");
  }
}
