package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code bindery recover} starts a new cluster from the data directory of the only
 * surviving member. That member was killed too, and no acknowledged update may be lost.
 */
@Tag("main-path")
final class RecoverIT {
  private static final int LINES = 500;

  @TempDir private Path directory = Path.of("");

  private static PackagedProgram.CommandResult recover(
      PackagedProgram program, Cluster cluster, String lost) {
    return program.run(
        "recover",
        cluster.node(1).dataDirectory().toString(),
        "--into",
        cluster.node(4).dataDirectory().toString(),
        "--node",
        "n4",
        "--lost",
        lost);
  }

  @Test
  void recover_lastSurvivorsDirectory_bootstrapsNewCluster() throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (Cluster cluster = Cluster.startLikeDev(program, directory.resolve("cluster"))) {
      PackagedProgram.CommandResult put =
          program
              .inProcess()
              .run("link", "put", "a", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
      assertThat(put.exitCode()).as(put.err()).isZero();
      cluster.feed(1, JsonPutLines.of(0, LINES));
      cluster.awaitBindings(1, "2001:db8:a::1", LINES);
      cluster.node(3).kill();
      cluster.addNode();

      PackagedProgram.CommandResult whileRunning = recover(program, cluster, "n2,n3");
      assertThat(whileRunning.exitCode()).isEqualTo(1);
      assertThat(whileRunning.err()).contains("is in use by process");
      cluster.node(1).kill();
      PackagedProgram.CommandResult lostMemberReachable = recover(program, cluster, "n2,n3");
      assertThat(lostMemberReachable.exitCode()).isEqualTo(1);
      assertThat(lostMemberReachable.err())
          .contains("n2 is listed as lost, but", cluster.node(2).raftAddress());
      cluster.node(2).kill();
      PackagedProgram.CommandResult tooFewLost = recover(program, cluster, "n3");
      assertThat(tooFewLost.exitCode()).isEqualTo(1);
      assertThat(tooFewLost.err())
          .contains("remains and can elect a leader", "bindery member replace");
      assertThat(cluster.node(4).dataDirectory()).doesNotExist();

      PackagedProgram.CommandResult recovered = recover(program, cluster, "n2,n3");
      assertThat(recovered.exitCode()).as(recovered.err()).isZero();
      assertThat(recovered.out()).contains("leases " + LINES, "incarnation ");
      assertThat(recovered.err()).contains("Next:", "ever runs again");
      assertThat(recover(program, cluster, "n2,n3").err()).contains("is not empty");

      cluster.node(4).start();
      cluster.awaitServing(4);
      cluster.awaitBindings(4, "2001:db8:a::1", LINES);
      cluster.feed(4, JsonPutLines.of(LINES, LINES));
      cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);
    }
  }
}
