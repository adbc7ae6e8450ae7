package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import bindery.deploy.testbed.feeder.JsonPutLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the operator commands that recover from lost members: replacing one member, and restoring a
 * snapshot after the majority is lost.
 */
final class MemberReplacementIT {
  private static final int LINES = 500;

  @TempDir private Path directory;

  private PackagedProgram program;
  private DevClusterProcess cluster;

  @BeforeEach
  void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = DevClusterProcess.start(program, directory.resolve("cluster"));
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  // All members but one are permanently lost, and a snapshot of the survivor starts a new cluster.
  @Test
  void snapshot_savedWithoutQuorum_bootstrapsNewCluster() throws Exception {
    Path file = directory.resolve("saved.snapshot");
    program.runSuccessfully(
        "link", "put", "a", "2001:db8:a::/64", "--server", cluster.apiAddress(1));
    cluster.feed(1, JsonPutLines.of(0, LINES));
    program.runSuccessfully(
        "snapshot",
        "save",
        directory.resolve("whole").toString(),
        "--server",
        cluster.apiAddress(2));
    program.runSuccessfully("snapshot", "verify", directory.resolve("whole").toString());
    cluster.kill9(2);
    cluster.kill9(3);
    PackagedProgram.CommandResult refused =
        program.run("snapshot", "save", file.toString(), "--server", cluster.apiAddress(1));
    assertThat(refused.exitCode()).isNotZero();
    assertThat(file).doesNotExist();
    program.runSuccessfully(
        "snapshot", "save", file.toString(), "--local", "--server", cluster.apiAddress(1));
    cluster.kill9(1);

    PackagedProgram.CommandResult restored =
        program.runSuccessfully(
            "snapshot",
            "restore",
            file.toString(),
            "--data",
            cluster.dataDirectory(4).toString(),
            "--node",
            "n4",
            "--cluster",
            "dev");
    assertThat(restored.out()).contains("leases " + LINES);
    cluster.startAsSingleNodeCluster(4);
    cluster.awaitServing(4);
    cluster.awaitBindings(4, "2001:db8:a::1", LINES);
    cluster.feed(4, JsonPutLines.of(LINES, LINES));
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);
    cluster.stop(4);
    program.runSuccessfully("snapshot", "verify", cluster.dataDirectory(4).toString());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    PackagedProgram.CommandResult damaged = program.run("snapshot", "verify", file.toString());
    assertThat(damaged.exitCode()).isEqualTo(1);
    assertThat(damaged.err()).contains("damaged");
  }

  @Test
  void replace_memberThatLostItsDisk_restoresFullMembership() throws Exception {
    program.runSuccessfully(
        "link", "put", "a", "2001:db8:a::/64", "--server", cluster.apiAddress(1));
    cluster.feed(1, JsonPutLines.of(0, LINES));
    cluster.kill9(3);

    PackagedProgram.CommandResult early =
        program.run(
            "member", "add", "n4", cluster.raftAddress(4), "--server", cluster.apiAddress(1));
    assertThat(early.exitCode()).isEqualTo(5);
    assertThat(early.err()).contains("n4 does not respond").contains("join: true");

    cluster.startJoiningMember(4);
    cluster.awaitListening(4);
    program.runSuccessfully(
        "member", "add", "n4", cluster.raftAddress(4), "--server", cluster.apiAddress(1));
    cluster.awaitReady(4);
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
                    cluster.raftAddress(4),
                    "--server",
                    cluster.apiAddress(2)));
    cluster.awaitBindings(4, "2001:db8:a::1", LINES);
    assertThat(program.runSuccessfully("member", "list", "--server", cluster.apiAddress(4)).out())
        .contains("n4", "leader")
        .doesNotContain("n3", "learner");
    program.runSuccessfully(
        "hash",
        "--server",
        cluster.apiAddress(1),
        "--server",
        cluster.apiAddress(2),
        "--server",
        cluster.apiAddress(4));

    // The new member votes: the cluster stays available when another member dies.
    cluster.kill9(1);
    cluster.feed(4, JsonPutLines.of(LINES, LINES));
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);
    cluster.awaitBindings(2, "2001:db8:a::1", 2 * LINES);
    // It restarts from its own data, with its original configuration.
    cluster.restart(1);
    cluster.awaitServing(1);
    cluster.kill9(4);
    cluster.restart(4);
    cluster.awaitServing(4);
    cluster.awaitBindings(4, "2001:db8:a::1", 2 * LINES);

    program.runSuccessfully("move-leader", "n4", "--server", cluster.apiAddress(1));
    assertThat(
            program
                .runSuccessfully("status", "-o", "json", "--server", cluster.apiAddress(4))
                .out())
        .contains("\"role\":\"leader\"");
  }
}
