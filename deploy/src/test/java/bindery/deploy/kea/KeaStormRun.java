package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Checks that a real Kea's updates never wait for the cluster, and that a crash of the feeder loses
 * only what its next start repairs.
 */
final class KeaStormRun {
  private static final int RELAYS = 4;
  private static final int MAX_PER_SECOND = 1_000;
  private static final int EXCHANGES = 1_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String UPDATES = "bindery_kea_requests_total{command=\"lease6-bulk-apply\"}";
  private static final String COMMITTED = "bindery_kea_leases_total{outcome=\"committed\"}";

  private final Testbed testbed;
  private final RestartableProcess feeder;

  private KeaStormRun(Testbed testbed) {
    this.testbed = testbed;
    feeder = testbed.startFeeder("kea-ha");
    feeder.awaitLog("event=kea_gap_closed");
  }

  static void run(Testbed testbed) throws Exception {
    testbed.start(LoadNetwork.forHaFeeder(false));
    KeaStormRun run = new KeaStormRun(testbed);
    try (DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            RELAYS,
            KeaRunParameters.CLIENTS,
            MAX_PER_SECOND,
            KeaRunParameters.SEED,
            DhcpLoadGenerator.noChecks())) {
      run.checkLagIsReported(load);
      run.checkElectionLosesNoUpdate(load);
      run.checkFrozenClusterDelaysNoUpdate(load);
    }
    run.checkCrashIsRepaired();
  }

  private void checkLagIsReported(DhcpLoadGenerator load) {
    load.awaitExchanges(EXCHANGES);
    await()
        .atMost(TIMEOUT)
        .until(() -> testbed.bindery("source", "list").err().contains("source kea1: lag "));
  }

  private void checkElectionLosesNoUpdate(DhcpLoadGenerator load) throws Exception {
    Node leader = testbed.cluster().leader();
    leader.process().kill();
    load.awaitExchanges(EXCHANGES);
    double committed = metric(COMMITTED);
    await().atMost(TIMEOUT).until(() -> metric(COMMITTED) > committed);
    assertThat(metric("bindery_kea_leases_total{outcome=\"not_taken\"}")).isZero();
    assertThat(metric("bindery_kea_leases_total{outcome=\"late\"}")).isZero();
    leader.process().start();
  }

  private void checkFrozenClusterDelaysNoUpdate(DhcpLoadGenerator load) throws Exception {
    testbed.nodes().forEach(node -> node.process().signal("STOP"));
    double updates = metric(UPDATES);
    await().atMost(TIMEOUT).until(() -> metric(UPDATES) > updates + EXCHANGES);
    load.stop();
    assertThat(metric("bindery_kea_commit_waits_total")).isZero();
    assertThat(metric("bindery_kea_lag_seconds")).as("age of the queued updates").isPositive();
  }

  private void checkCrashIsRepaired() throws IOException {
    feeder.kill();
    testbed.nodes().forEach(node -> node.process().signal("CONT"));
    feeder.start();
    System.out.println("leases=" + new KeaLeaseJudge(testbed).awaitNodesMatchKea());
  }

  private static double metric(String name) throws IOException {
    try (InputStream page = URI.create("http://127.0.0.1:8765/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .sum();
    }
  }
}
