package bindery.deploy.upgrade;

import static bindery.deploy.testbed.cluster.Cluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a lease file that loses leases, where the node or the feeder is of 0.9.0. That release has
 * no hold for such a loss, so the cluster follows the file unless both are newer. In every case,
 * the feeder must keep feeding.
 */
final class MixedLostLeasesLong extends MixedFeedersTestBase {
  private static final int[] KEPT = {0, 1, 2, 3, 4, 5};
  // A feeder that has not crashed takes a loss of one or two rows for an edit of the file.
  private static final int[] LOST = {6, 7, 8};
  private static final int NEW_CLIENT = 9;
  private static final int BACKDATED_SECONDS = 1_800;
  private static final String WENT_BACK = "event=server_went_back";
  private static final String CANNOT_HOLD = "the cluster cannot put the lost leases on hold";

  @ParameterizedTest(name = "{0} node, {1} feeder")
  @CsvSource({"current, released, false", "released, current, false", "current, current, true"})
  void olderFile_isFollowed_unlessBothCanHold(String node, String feeder, boolean holds)
      throws Exception {
    Path file = leaseFile(rows(0, KEPT) + rows(0, LOST));
    try (Cluster cluster = startNode(program(node));
        var process = follow(program(feeder), cluster, "resynced", file)) {
      cluster.awaitBindings(1, LINK, KEPT.length + LOST.length);

      Files.move(leaseFile(rows(BACKDATED_SECONDS, KEPT)), file, StandardCopyOption.ATOMIC_MOVE);

      checkOutcome(cluster, process, file, holds);
      assertThat(backdatedBindings(cluster)).isEqualTo(holds ? 0 : KEPT.length);
      assertThat(process.log().contains(WENT_BACK)).as(process.log()).isEqualTo(holds);
      assertThat(process.log()).doesNotContain(CANNOT_HOLD);
      // The node ends the session only to start a hold, and the feeder then repeats its resync.
      assertThat(startedResyncs(process)).as(process.log()).isEqualTo(holds ? 3 : 2);
    }
  }

  @ParameterizedTest(name = "{0} node, {1} feeder")
  @CsvSource({"current, released, false", "released, current, false", "current, current, true"})
  void truncatedFile_isFollowed_unlessBothCanHold(String node, String feeder, boolean holds)
      throws Exception {
    Path file = leaseFile(rows(0, KEPT));
    long syncedBytes = Files.size(file);
    try (Cluster cluster = startNode(program(node));
        var process = follow(program(feeder), cluster, "resynced", file)) {
      Files.writeString(file, rows(0, LOST), StandardOpenOption.APPEND);
      cluster.awaitBindings(1, LINK, KEPT.length + LOST.length);

      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(syncedBytes);
      }

      checkOutcome(cluster, process, file, holds);
      String log = process.log();
      assertThat(log.contains(WENT_BACK)).as(log).isEqualTo(feeder.equals("current"));
      assertThat(log.contains(CANNOT_HOLD)).as(log).isEqualTo(node.equals("released"));
    }
  }

  private void checkOutcome(Cluster cluster, RestartableProcess feeder, Path file, boolean holds)
      throws IOException {
    if (holds) {
      await("the hold").atMost(TIMEOUT).until(() -> isHeld(cluster));
    }
    int remaining = KEPT.length + (holds ? LOST.length : 0);
    cluster.awaitBindings(1, LINK, remaining);

    Files.writeString(file, rows(0, NEW_CLIENT), StandardOpenOption.APPEND);

    cluster.awaitBindings(1, LINK, remaining + 1);
    assertThat(isHeld(cluster)).isEqualTo(holds);
    feeder.requireAlive();
  }

  private static long startedResyncs(RestartableProcess feeder) {
    return feeder.log().lines().filter(line -> line.startsWith("starting a full resync")).count();
  }

  private static boolean isHeld(Cluster cluster) {
    return cluster.runInProcess("source", "list").out().contains("sweep-held");
  }

  private static long backdatedBindings(Cluster cluster) throws IOException {
    return NodeLeaseQueries.byLink(cluster.node(1), LINK).stream()
        .filter(binding -> binding.cltAge() >= BACKDATED_SECONDS)
        .count();
  }
}
