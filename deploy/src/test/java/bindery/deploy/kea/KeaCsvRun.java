package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.WarningMonitor;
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
 * Tails a real Kea's lease file with {@code bindery feed kea-csv --follow}, through lease file
 * cleanups and while processes are killed.
 *
 * <p>Arguments: {@code DIRECTORY SEED ROUNDS CLIENTS}. Exits with 1 if a node differs from Kea at
 * the end, or after the whole file is fed again, or if anything warns before the first kill.
 */
final class KeaCsvRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 400;
  private static final int MIN_CLEANUPS = 3;
  private static final long HEALTHY_EXCHANGES = 400;

  private KeaCsvRun() {}

  public static void main(String[] arguments) throws Exception {
    long seed = Long.parseLong(arguments[1]);
    int rounds = Integer.parseInt(arguments[2]);
    int clients = Integer.parseInt(arguments[3]);
    String config =
        KeaTestConfig.build(KeaTestConfig.leaseCommandLines() + "\"cache-max-age\": 0,");
    KeaTestbed.run(
        Path.of(arguments[0]),
        config,
        RELAYS,
        testbed -> {
          RestartableProcess feeder = startTailer(testbed);
          try (DhcpLoadGenerator load =
              DhcpLoadGenerator.start(
                  RELAYS, clients, MAX_PER_SECOND, seed, DhcpLoadGenerator.noChecks())) {
            try (WarningMonitor monitor = WarningMonitor.start(testbed)) {
              load.awaitExchanges(HEALTHY_EXCHANGES);
              feeder.awaitLog("resynced");
              monitor.assertNoWarnings();
            }
            RandomProcessKiller killer =
                new RandomProcessKiller(
                    testbed, load, seed, Victim.LEADER, Victim.KEA, Victim.FEEDER);
            killer.run(rounds);
            await()
                .atMost(Duration.ofMinutes(1))
                .failFast(load::throwIfFailed)
                .until(() -> testbed.kea().cleanupCount() >= MIN_CLEANUPS);
            load.stop();
            int leases = testbed.awaitNodesMatchKea();
            testbed.assertQueryCommandMatchesKea();
            feeder.requireAlive();
            int exitCode = feeder.stop();
            testbed.run("feed", "kea-csv", KeaProcess.LEASES.toString(), "--source", "kea1");
            testbed.awaitNodesMatchKea();
            System.out.println(
                "seed=%d leases=%d cleanings=%d follower_ended_with=%d %s"
                    .formatted(
                        seed, leases, testbed.kea().cleanupCount(), exitCode, load.summary()));
          }
        });
  }

  /** Starts the lease file tailer, which also imports the links. */
  static RestartableProcess startTailer(KeaTestbed testbed) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "feed",
                "kea-csv",
                KeaProcess.LEASES.toString(),
                "--follow",
                "--position",
                testbed.directory().resolve("position").toString(),
                "--kea-config",
                KeaProcess.CONFIG.toString(),
                "--source",
                "kea1"));
    command.addAll(KeaTestbed.serverOptions());
    return testbed.startFeeder("kea-csv", command);
  }
}
