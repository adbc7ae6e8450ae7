package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.feeder.KeaLeaseFileWriter;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.store.BindingStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an upgrade of all nodes can be rolled back to the previous release until the level is
 * raised. That release must read this build's store, Raft log, checkpoint, backup and feeder
 * position. At a higher level, it must refuse the data and leave it intact. {@code deploy/upgrade}
 * builds the release and passes the path of its tarball.
 */
final class RollbackLong {
  private static final long SEED = 20_270_101L;

  @TempDir private Path directory = Path.of("");

  @Test
  void rollback_untilTheLevelIsRaised_failsNoQueryAndLosesNothing() throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (MixedVersionCluster cluster = MixedVersionCluster.start(released, directory)) {
      List<Node> nodes = cluster.nodes().nodes();
      int releasedLevel = cluster.finalizeAllLevels();
      boolean hasSameLevel = releasedLevel == BindingStore.LEVEL_SUPPORTED;
      upgradeAllNodes(cluster, current);
      if (hasSameLevel) {
        assertThat(cluster.finalizeUpgrade()).contains("already at level");
      }
      rollBackFeeder(nodes, current, released);
      BackupCheck.run(current, released, directory, nodes.get(0).apiAddress());

      cluster.whileFeeding(
          () -> {
            rollBackWithoutStore(nodes.get(0), released);
            rollBackAfterCrash(nodes.get(1), released);
            cluster.restart(3, released);
          });
      cluster.assertNothingLost();

      if (!hasSameLevel) {
        upgradeAllNodes(cluster, current);
        assertThat(cluster.finalizeAllLevels()).isEqualTo(BindingStore.LEVEL_SUPPORTED);
        cluster.assertNothingLost(); // after these reads, every node has applied the new level
        assertRollbackRefused(nodes.get(0), released, releasedLevel);
        nodes.get(0).setProgram(current).start().awaitReady();
        cluster.assertNothingLost();
      }
    }
  }

  private static void upgradeAllNodes(MixedVersionCluster cluster, PackagedProgram current)
      throws Exception {
    cluster.whileFeeding(
        () -> {
          for (int node = 1; node <= 3; node++) {
            cluster.restart(node, current);
          }
        });
  }

  private static void assertRollbackRefused(
      Node node, PackagedProgram released, int releasedLevel) {
    assertThat(node.stop()).isZero();
    node.setProgram(released).start();
    assertThat(node.process().awaitExit(MixedVersionCluster.TIMEOUT)).isEqualTo(1);
    assertThat(node.log())
        .contains(
            "requires cluster level " + BindingStore.LEVEL_SUPPORTED,
            "supports only levels up to " + releasedLevel,
            "install the version that the cluster was upgraded to");
  }

  // Both other nodes still run this build, so one of them creates the checkpoint.
  private static void rollBackWithoutStore(Node node, PackagedProgram released) throws Exception {
    // With its whole log, the node would rebuild the store by itself.
    node.process().awaitCondition("a purged log", () -> !hasFirstSegment(node));
    assertThat(node.stop()).isZero();
    DurableFiles.delete(node.dataDirectory().resolve("store"));
    node.setProgram(released).start().awaitReady();
    node.process().awaitLog("event=checkpoint-fetched");
  }

  private static boolean hasFirstSegment(Node node) throws IOException {
    try (Stream<Path> files = Files.walk(node.dataDirectory().resolve("raft"))) {
      return files.anyMatch(file -> file.toString().matches(".*/log_(0-\\d+|inprogress_0)"));
    } catch (UncheckedIOException e) {
      return true; // the node has renamed or deleted a segment meanwhile, so look again
    }
  }

  // A killed node has not flushed its store, so the release replays this build's log.
  private static void rollBackAfterCrash(Node node, PackagedProgram released) {
    node.kill();
    node.setProgram(released).start().awaitReady();
  }

  private void rollBackFeeder(List<Node> nodes, PackagedProgram current, PackagedProgram released)
      throws Exception {
    Path leases = directory.resolve("kea-leases6.csv");
    Path position = directory.resolve("position");
    Path config = Files.writeString(directory.resolve("kea.conf"), KeaLeaseFileWriter.KEA_CONFIG);
    List<String> arguments =
        List.of(
            "kea-csv",
            leases.toString(),
            "--follow",
            "--source=kea1",
            "--position=" + position,
            "--kea-config=" + config);
    KeaLeaseFileWriter kea = KeaLeaseFileWriter.start(leases, SEED);
    kea.disableCleanup();
    try (RestartableProcess newer = Feeders.create(current, directory, "kea1", arguments, nodes);
        RestartableProcess older = Feeders.create(released, directory, "kea1", arguments, nodes)) {
      newer.start();
      newer.awaitCondition("a saved position", () -> Files.exists(position));
      assertThat(newer.stop()).isZero();
      older.start();
      older.awaitLog("resuming from");
      kea.stop();

      Map<String, String> expected = kea.expectedLeases();
      assertThat(expected).isNotEmpty();
      await()
          .atMost(MixedVersionCluster.TIMEOUT)
          .untilAsserted(
              () -> assertThat(KeaLeaseFileWriter.leasesAt(nodes.get(0))).isEqualTo(expected));
      assertThat(older.stop()).isZero();
    } finally {
      kea.stop();
    }
  }
}
