package bindery.deploy.upgrade;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade from the previous release to this build and back, with TLS, under feed
 * and query load. {@code deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class ReleasedProgramLong {
  @Test
  void upgradeAndRollback_withTls_failNoQueryAndLoseNothing(@TempDir Path directory)
      throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (MixedVersionCluster cluster = MixedVersionCluster.startWithTls(released, directory)) {
      replaceEachNode(cluster, current);
      replaceEachNode(cluster, released);
      replaceEachNode(cluster, current);
      cluster.whileQuerying(
          IntStream.of(1, 2, 3), () -> cluster.whileFeeding(cluster::finalizeAllLevels));
      cluster.assertNothingLost();

      cluster.restartWithoutTls();
      BackupCheck.run(current, directory, cluster.nodes().node(1).apiAddress());
    }
  }

  /** Compares the leases and the hashes after each node, so also with both versions running. */
  private static void replaceEachNode(MixedVersionCluster cluster, PackagedProgram next)
      throws Exception {
    for (int node : new int[] {1, 2, 3}) {
      cluster.whileFeeding(() -> cluster.restart(node, next));
      cluster.assertNothingLost();
    }
  }
}
