package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.kea.RandomProcessKiller.Victim;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.process.RestartableProcess;
import java.time.Duration;

/**
 * Tails a real Kea's lease file with {@code bindery feed kea-csv --follow}, through lease file
 * cleanups and while processes are killed.
 *
 * <p>Fails if a node differs from Kea at the end, or after the whole file is fed again, or if
 * anything warns before the first kill.
 */
final class KeaCsvRun {
  private static final int RELAYS = 8;
  private static final int MAX_PER_SECOND = 400;
  private static final int MIN_CLEANUPS = 3;
  private static final long HEALTHY_EXCHANGES = 400;

  private KeaCsvRun() {}

  static void run(Testbed testbed, KeaConfig config) throws Exception {
    KeaServer kea = testbed.start(config);
    KeaLeaseJudge judge = new KeaLeaseJudge(testbed);
    RestartableProcess feeder =
        testbed.startFeeder("kea-csv", "--position=" + testbed.directory().resolve("position"));
    try (DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            RELAYS,
            KeaRunParameters.CLIENTS,
            MAX_PER_SECOND,
            KeaRunParameters.SEED,
            DhcpLoadGenerator.noChecks())) {
      try (WarningMonitor monitor = WarningMonitor.start(testbed)) {
        load.awaitExchanges(HEALTHY_EXCHANGES);
        feeder.awaitLog("resynced");
        monitor.assertNoWarnings();
      }
      RandomProcessKiller killer =
          new RandomProcessKiller(
              testbed, load, KeaRunParameters.SEED, Victim.LEADER, Victim.KEA, Victim.FEEDER);
      killer.run(KeaRunParameters.ROUNDS);
      await()
          .atMost(Duration.ofMinutes(1))
          .failFast(load::throwIfFailed)
          .until(() -> kea.cleanupCount() >= MIN_CLEANUPS);
      load.stop();
      int leases = judge.awaitNodesMatchKea();
      judge.assertQueryCommandMatchesKea();
      feeder.requireAlive();
      int exitCode = feeder.stop();
      CommandResult imported =
          testbed
              .cluster()
              .run("feed", "kea-csv", kea.leaseFile().toString(), "--source", "kea1", "--yes");
      assertThat(imported.exitCode()).as(imported.err()).isZero();
      judge.awaitNodesMatchKea();
      System.out.println(
          "seed=%d leases=%d cleanings=%d follower_ended_with=%d %s"
              .formatted(
                  KeaRunParameters.SEED, leases, kea.cleanupCount(), exitCode, load.summary()));
    }
  }
}
