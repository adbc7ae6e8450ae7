package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.feeder.JsonPutLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the operator commands that recover from lost members: replacing one member, and restoring a
 * snapshot after the majority is lost.
 */
final class MemberReplacementIT {
  private static final int LINES = 500;

  @TempDir private Path directory = Path.of("");

  private PackagedProgram program;
  @AutoClose private Cluster cluster;

  @BeforeEach
  void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
  }

  // All members but one are permanently lost, and a snapshot of the survivor starts a new cluster.
  @Test
  void snapshot_savedWithoutQuorum_bootstrapsNewCluster() throws Exception {
    Path file = directory.resolve("saved.snapshot");
    program
        .inProcess()
        .runSuccessfully(
            "link", "put", "a", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
    cluster.feed(1, JsonPutLines.of(0, LINES));
    program.runSuccessfully(
        "snapshot",
        "save",
        directory.resolve("whole").toString(),
        "--server",
        cluster.node(2).apiAddress());
    program.runSuccessfully("snapshot", "verify", directory.resolve("whole").toString());
    cluster.node(2).kill();
    cluster.node(3).kill();
    PackagedProgram.CommandResult refused =
        program.run("snapshot", "save", file.toString(), "--server", cluster.node(1).apiAddress());
    assertThat(refused.exitCode()).isNotZero();
    assertThat(file).doesNotExist();
    program.runSuccessfully(
        "snapshot", "save", file.toString(), "--local", "--server", cluster.node(1).apiAddress());
    cluster.node(1).kill();

    cluster.addNode();
    PackagedProgram.CommandResult restored =
        program.runSuccessfully(
            "snapshot",
            "restore",
            file.toString(),
            "--data",
            cluster.node(4).dataDirectory().toString(),
            "--node",
            "n4",
            "--cluster",
            "dev");
    assertThat(restored.out()).contains("leases " + LINES);
    cluster.node(4).start();
    cluster.awaitServing(4);
    cluster.awaitBindings(4, "2001:db8:a::1", LINES);
    cluster.feed(4, JsonPutLines.of(LINES, LINES));
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);
    cluster.node(4).stop();
    program.runSuccessfully("snapshot", "verify", cluster.node(4).dataDirectory().toString());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    PackagedProgram.CommandResult damaged = program.run("snapshot", "verify", file.toString());
    assertThat(damaged.exitCode()).isEqualTo(1);
    assertThat(damaged.err()).contains("damaged");
  }

  @Test
  void replace_memberThatLostItsDisk_restoresFullMembership() throws Exception {
    program
        .inProcess()
        .runSuccessfully(
            "link", "put", "a", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
    cluster.feed(1, JsonPutLines.of(0, LINES));
    cluster.node(3).kill();

    cluster.addJoiningNode();
    PackagedProgram.CommandResult early =
        program.run(
            "member",
            "add",
            "n4",
            cluster.node(4).raftAddress(),
            "--server",
            cluster.node(1).apiAddress());
    assertThat(early.exitCode()).isEqualTo(5);
    assertThat(early.err()).contains("n4 does not respond").contains("an empty data directory");

    cluster.node(4).start();
    cluster.node(4).awaitListening();
    program.runSuccessfully(
        "member",
        "add",
        "n4",
        cluster.node(4).raftAddress(),
        "--server",
        cluster.node(1).apiAddress());
    cluster.node(4).awaitReady();
    cluster.awaitBindings(4, "2001:db8:a::1", LINES); // a learner answers queries
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                program.runSuccessfully(
                    "member",
                    "replace",
                    "n3",
                    "n4",
                    cluster.node(4).raftAddress(),
                    "--server",
                    cluster.node(2).apiAddress()));
    cluster.awaitBindings(4, "2001:db8:a::1", LINES);
    assertThat(
            program
                .runSuccessfully("member", "list", "--server", cluster.node(4).apiAddress())
                .out())
        .contains("n4", "leader")
        .doesNotContain("n3", "learner");
    program.runSuccessfully(
        "hash",
        "--server",
        cluster.node(1).apiAddress(),
        "--server",
        cluster.node(2).apiAddress(),
        "--server",
        cluster.node(4).apiAddress());

    // The new member votes: the cluster stays available when another member dies.
    cluster.node(1).kill();
    cluster.feed(4, JsonPutLines.of(LINES, LINES));
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);
    cluster.awaitBindings(2, "2001:db8:a::1", 2 * LINES);
    // It restarts from its own data, with its original configuration.
    cluster.node(1).start();
    cluster.awaitServing(1);
    cluster.node(4).kill();
    cluster.node(4).start();
    cluster.awaitServing(4);
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);

    program.runSuccessfully("move-leader", "n4", "--server", cluster.node(1).apiAddress());
    assertThat(
            program
                .runSuccessfully("status", "-o", "json", "--server", cluster.node(4).apiAddress())
                .out())
        .contains("\"role\":\"leader\"");
  }
}
