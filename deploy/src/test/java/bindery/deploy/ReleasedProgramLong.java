package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of a released program that is upgraded to this one, node by node, while it is fed and
 * asked; {@code deploy/upgrade} builds that program and names its tar.
 */
final class ReleasedProgramLong {
  @Test
  void upgrade_fromAReleasedProgram_failsNoQueryAndLosesNothing(@TempDir Path folder)
      throws Exception {
    PackagedProgram released =
        PackagedProgram.unpack(
            folder, "bindery-released", Path.of(System.getProperty("released.package")));
    Installation.archiveClasses(released.home());
    PackagedProgram today = PackagedProgram.unpack(folder);

    try (MixedCluster cluster = MixedCluster.start(released, folder)) {
      cluster.whileFed(() -> cluster.restart(1, today));
      cluster.assertNothingLost(); // one of today's beside two released ones
      cluster.whileFed(() -> cluster.restart(2, today));
      cluster.assertNothingLost(); // two of today's beside a released one
      cluster.whileFed(
          () -> {
            cluster.restart(2, released); // nothing is settled yet: it can be taken back
            cluster.restart(2, today);
            cluster.restart(3, today);
          });
      cluster.assertNothingLost();

      cluster.whileAsked(
          IntStream.of(1, 2, 3),
          () ->
              cluster.whileFed(
                  () ->
                      await() // a level at a time
                          .atMost(MixedCluster.PATIENCE)
                          .untilAsserted(
                              () ->
                                  assertThat(cluster.finalizeUpgrade())
                                      .contains("already at level"))));
      cluster.assertNothingLost();
    }
  }
}
