package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.BriefClientLoad;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Restarts a real Kea with SIGTERM under load, lets it clean up its lease file, and has it rewrite
 * that file. None of this loses a lease, so the run fails if the feeder reports a loss or the node
 * starts a hold.
 *
 * <p>Some clients release their leases right after the grant. A stopping Kea drops the updates that
 * it has not yet sent, so {@code kea-ha} can see such a grant without its release. The property
 * {@code kea.brief-clients} sets their number per second, {@code kea.restarts} the number of
 * restarts, and {@code kea.suite} the {@link KeaVersion}.
 */
final class KeaMaintenanceRun {
  private static final KeaVersion VERSION = KeaVersion.of(System.getProperty("kea.suite", "sid"));
  private static final int RESTARTS = Integer.getInteger("kea.restarts", 20);
  private static final int BRIEF_CLIENTS_PER_SECOND = Integer.getInteger("kea.brief-clients", 200);
  private static final int RESTARTS_PER_REWRITE = 5;
  private static final int CLEANUP_SECONDS = 2;
  private static final int RELAYS = 4;
  private static final int MAX_PER_SECOND = 100;
  private static final int EXCHANGES_PER_STEP = 50;

  private final KeaServer kea;
  private final boolean isHa;
  private final RestartableProcess feeder;

  private KeaMaintenanceRun(Testbed testbed, String kind) {
    kea = testbed.kea();
    isHa = kind.equals("kea-ha");
    Path position = testbed.directory().resolve("position");
    feeder = isHa ? testbed.startFeeder(kind) : testbed.startFeeder(kind, "--position=" + position);
  }

  static void run(Testbed testbed, String feeder, boolean hasAffinity) throws Exception {
    KeaConfig config =
        LoadNetwork.keaConfig(VERSION, 0)
            .leaseFile(KeaConfig.LEASE_FILE, CLEANUP_SECONDS)
            .withoutLeaseCache()
            .multiThreaded()
            .hook("lease_cmds");
    if (!hasAffinity) {
      // Kea then deletes a released lease at once.
      config.set(
          "expired-leases-processing",
          Map.of("reclaim-timer-wait-time", 2, "hold-reclaimed-time", 0));
    }
    if (feeder.equals("kea-ha")) {
      config.haHook(HaRelationship.feederOnly("kea1", 0).dedicatedListener(2));
    }
    testbed.addCluster(1).useSmallStores();
    testbed.start(config);
    new KeaMaintenanceRun(testbed, feeder).play(testbed, hasAffinity);
  }

  private void play(Testbed testbed, boolean hasAffinity) throws Exception {
    awaitResyncAfter(0);
    long startNanos = System.nanoTime();
    try (DhcpLoadGenerator load =
            DhcpLoadGenerator.start(
                RELAYS,
                KeaRunParameters.CLIENTS,
                MAX_PER_SECOND,
                KeaRunParameters.SEED,
                DhcpLoadGenerator.noChecks());
        BriefClientLoad brief = BriefClientLoad.start(RELAYS, RELAYS, BRIEF_CLIENTS_PER_SECOND)) {
      kea.process().awaitCondition("a release by a brief client", () -> brief.released() > 0);
      for (int restart = 1; restart <= RESTARTS; restart++) {
        long cleanups = kea.cleanupCount();
        kea.process().awaitCondition("a cleanup", () -> kea.cleanupCount() > cleanups);
        if (restart % RESTARTS_PER_REWRITE == 0) {
          load.awaitExchanges(EXCHANGES_PER_STEP); // lets a tailer reach the file after the cleanup
          kea.execute("lease6-write", "{ \"filename\": \"%s\" }".formatted(KeaConfig.LEASE_FILE));
        }
        load.awaitExchanges(EXCHANGES_PER_STEP);
        restartKea(restart);
      }
      load.stop();
      brief.stop();
      System.out.println(
          "feeder=%s affinity=%s seconds=%d restarts=%d cleanups=%d rewrites=%d %s brief_clients=%d reported_losses=%d"
              .formatted(
                  feeder.name(),
                  hasAffinity,
                  Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                  RESTARTS,
                  kea.cleanupCount(),
                  RESTARTS / RESTARTS_PER_REWRITE,
                  load.summary(),
                  brief.released(),
                  reportedLosses().size()));
    }
    // Older versions become evidence only in a resync.
    long resyncs = resyncs();
    feeder.reload();
    awaitResyncAfter(resyncs);
    assertThat(reportedLosses()).isEmpty();
    new KeaLeaseJudge(testbed).awaitNodesMatchKea();
    assertThat(testbed.cluster().node(1).log()).doesNotContain("is on hold", "sweep-held");
    assertThat(testbed.bindery("source", "list").out()).doesNotContain("sweep-held");
  }

  private void restartKea(int number) {
    kea.process().stop();
    long resyncs = resyncs();
    kea.start();
    if (isHa) {
      // After a reload, the feeder examines Kea at once. Otherwise it does so at its next poll.
      if (number % 4 != 0) {
        feeder.reload();
      }
      awaitResyncAfter(resyncs);
    }
  }

  private void awaitResyncAfter(long count) {
    feeder.awaitCondition("a resync", () -> resyncs() > count);
  }

  private long resyncs() {
    String text = isHa ? "event=kea_reconciled" : "resynced";
    return feeder.log().lines().filter(line -> line.contains(text)).count();
  }

  private List<String> reportedLosses() {
    return feeder.log().lines().filter(line -> line.contains("event=server_went_back")).toList();
  }
}
