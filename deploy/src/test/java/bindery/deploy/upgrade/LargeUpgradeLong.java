package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.store.BindingStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a cluster of the previous release with many leases upgrades, finalizes and builds its
 * search index under feed and query load. No query may fail, and the nodes must end with equal
 * data.
 *
 * <p>The system property {@code upgrade.leases} sets the number of leases. They are on another link
 * than the load. {@code deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class LargeUpgradeLong {
  private static final int LEASES = Integer.getInteger("upgrade.leases", 1_000_000);
  private static final int BATCH_SIZE = 1_000;
  // BackupCheck keeps each lease in the test's heap.
  private static final int BACKUP_LEASES_MAX = 1_000_000;
  private static final Duration JOB_TIMEOUT = Duration.ofMinutes(30);
  private static final String INDEXING_JOBS = "bindery_jobs{kind=\"indexing\"}";

  private final NumberedLeases leases = new NumberedLeases(/* hasHostnames= */ true);

  @Test
  void upgradeAndFinalize_failNoQueryAndLoseNothing(@TempDir Path directory) throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (MixedVersionCluster cluster =
        MixedVersionCluster.startForManyLeases(released, directory)) {
      Node first = cluster.nodes().node(1);
      cluster.runOnAllNodes("", "link", "put", NumberedLeases.LINK, NumberedLeases.PREFIX);
      stage(
          "feed " + LEASES + " leases",
          () -> leases.feed(cluster.nodes().leader(), LEASES, BATCH_SIZE));
      cluster.whileFeeding(
          () -> {
            stage("upgrade the nodes", () -> upgradeNodes(cluster, current));
            stage(
                "finalize and index",
                () -> cluster.whileQuerying(IntStream.of(1, 2, 3), () -> finalizeAndWait(cluster)));
          });
      stage("compare the hashes", cluster::assertNothingLost);
      stage("export the leases", () -> leases.assertStoredBy(first, Set.of("json")));
      for (int client : new int[] {0, LEASES / 2, LEASES - 1}) {
        assertFoundByHostname(current, first, client);
      }
      if (LEASES <= BACKUP_LEASES_MAX) {
        stage("restore a backup", () -> BackupCheck.run(current, directory, first.apiAddress()));
      }
    }
  }

  private static void stage(String name, MixedVersionCluster.Action action) throws Exception {
    long start = System.nanoTime();
    action.run();
    System.out.printf("stage: %s, %.1f s%n", name, (System.nanoTime() - start) / 1e9);
  }

  private static void upgradeNodes(MixedVersionCluster cluster, PackagedProgram current)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.restart(node, current);
    }
  }

  private static void finalizeAndWait(MixedVersionCluster cluster) throws IOException {
    // The command is refused until each node's heartbeat has reported the new version.
    await("the new level")
        .atMost(MixedVersionCluster.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.finalizeUpgrade())
                    .contains("at level " + BindingStore.LEVEL_SUPPORTED));
    long finalized = (long) appliedIndex(cluster.nodes().leader());
    for (Node node : cluster.nodes().nodes()) {
      await("the search index of " + node.name())
          .atMost(JOB_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> appliedIndex(node) >= finalized && node.hasMetric(INDEXING_JOBS, 0));
    }
  }

  private static double appliedIndex(Node node) throws IOException {
    return node.metric("bindery_raft_applied_index");
  }

  private static void assertFoundByHostname(PackagedProgram program, Node node, int client) {
    String hostname = "--hostname=" + NumberedLeases.hostname(client);
    assertThat(
            program
                .inProcess()
                .runSuccessfully(
                    "lease", "find", hostname, "-o=json", "--server=" + node.apiAddress())
                .out())
        .contains(NumberedLeases.duid(client));
  }
}
