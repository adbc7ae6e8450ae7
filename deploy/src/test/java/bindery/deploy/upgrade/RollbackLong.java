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
 * Tests that a finished upgrade can be rolled back to the previous release, which has the same
 * level. That release must read this build's store, Raft log, checkpoint, backup and feeder
 * position. {@code deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class RollbackLong {
  private static final long SEED = 20_270_101L;

  @TempDir private Path directory = Path.of("");

  @Test
  void rollback_afterFinalize_failsNoQueryAndLosesNothing() throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (MixedVersionCluster cluster = MixedVersionCluster.start(released, directory)) {
      List<Node> nodes = cluster.nodes().nodes();
      cluster.whileFeeding(
          () -> {
            for (int node = 1; node <= 3; node++) {
              cluster.restart(node, current);
            }
          });
      assertThat(cluster.finalizeUpgrade()).contains("already at level");
      rollBackFeeder(nodes, current, released);
      BackupCheck.run(current, released, directory, nodes.get(0).apiAddress());

      cluster.whileFeeding(
          () -> {
            rollBackWithoutStore(nodes.get(0), released);
            rollBackAfterCrash(nodes.get(1), released);
            cluster.restart(3, released);
          });
      cluster.assertNothingLost();
    }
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
