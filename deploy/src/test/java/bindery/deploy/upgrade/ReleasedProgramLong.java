package bindery.deploy.upgrade;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rolling upgrade from a released version to this build, under feed and query load. {@code
 * deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class ReleasedProgramLong {
  @Test
  void upgrade_fromRelease_failsNoQueryAndLosesNothing(@TempDir Path directory) throws Exception {
    PackagedProgram released = MixedVersionCluster.unpackRelease(directory);
    PackagedProgram current = PackagedProgram.unpack(directory);

    try (MixedVersionCluster cluster = MixedVersionCluster.start(released, directory)) {
      cluster.whileFeeding(() -> cluster.restart(1, current));
      cluster.assertNothingLost(); // one new node, two old ones
      cluster.whileFeeding(() -> cluster.restart(2, current));
      cluster.assertNothingLost(); // two new nodes, one old one
      cluster.whileFeeding(
          () -> {
            cluster.restart(2, released); // not finalized yet, so rollback works
            cluster.restart(2, current);
            cluster.restart(3, current);
          });
      cluster.assertNothingLost();

      cluster.whileQuerying(
          IntStream.of(1, 2, 3), () -> cluster.whileFeeding(cluster::finalizeAllLevels));
      cluster.assertNothingLost();
      BackupCheck.run(current, directory, cluster.nodes().node(1).apiAddress());
    }
  }
}
