package bindery.deploy.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the addresses and disks of packaged nodes, checks what they report, and follows the steps
 * of docs/maintain.md and docs/recover.md. A host's new address is another loopback address.
 */
final class HostChangesLong {
  private static final Path MAINTAIN = Path.of("..", "docs", "maintain.md");
  private static final Path RECOVER = Path.of("..", "docs", "recover.md");
  private static final String LINK = "2001:db8:a::1";
  private static final int LINES = 50;

  @TempDir private Path directory = Path.of("");

  private PackagedProgram program;
  @AutoClose private Cluster cluster;

  @BeforeEach
  void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
    program.runSuccessfully(
        "link", "put", "a", "2001:db8:a::/64", "--server", cluster.node(1).apiAddress());
    cluster.feed(1, JsonPutLines.of(0, LINES));
  }

  @Test
  void oneHostMoves_isReportedAndReplaced() throws Exception {
    Node moved = cluster.node(3);
    String stored = moved.raftAddress();
    moved.stop();
    move(moved).setMembers(cluster.nodes()).start();
    awaitProblem(moved, "member-address", stored, moved.raftAddress());
    moved.awaitLog(log -> assertThat(log).contains("event=member_address_differs"));

    moved.stop();
    startJoining(moved, "n4", cluster.nodes());
    DocCommands.Step replace = step(MAINTAIN, "moved");
    replace.assertOutput(run(replace.commands()));
    assertReplicates();
  }

  @Test
  void allHostsMove_isReportedAndRecovered() throws Exception {
    Node first = cluster.node(1);
    cluster.awaitBindings(1, LINK, LINES);
    String stored = first.raftAddress();
    cluster.nodes().forEach(Node::stop);
    cluster.nodes().forEach(HostChangesLong::move);
    first.setMembers(cluster.nodes()).start();
    awaitProblem(first, "member-address", stored, first.raftAddress());

    first.stop();
    // The test uses the new directory in place, so it skips the commands that move it.
    run(step(RECOVER, "stopped").commands().split(" &&", 2)[0]);
    first.set("node", "m1").set("data", first.dataDirectory() + "-new");
    first.setMembers(List.of(first)).start().awaitReady();
    for (int number = 2; number <= 3; number++) {
      startJoining(cluster.node(number), "m" + number, List.of(first, cluster.node(number)));
      run(
          step(RECOVER, "rejoined")
              .commands()
              .replace("m2 10.0.0.2:5471", "m" + number + " " + cluster.node(number).raftAddress())
              .replace("m2", "m" + number));
    }
    assertReplicates();
  }

  @Test
  void twoDisksAreNotMounted_isReportedAndLosesNothing() throws Exception {
    List<Node> unmounted = cluster.nodes().subList(0, 2);
    List<Path> disks = unmounted.stream().map(Node::dataDirectory).toList();
    Node survivor = cluster.node(3);
    cluster.nodes().forEach(Node::stop);
    unmounted.forEach(node -> node.set("data", node.dataDirectory() + "-empty").start());
    unmounted.forEach(node -> node.process().awaitLog("event=waiting_to_join"));
    survivor.start();
    awaitProblem(survivor, "member-directory", "mount its disk");
    for (int i = 0; i < unmounted.size(); i++) {
      Node node = unmounted.get(i);
      await().atMost(Cluster.TIMEOUT).until(() -> !node.process().isAlive());
      assertThat(node.log()).contains("is mounted");
      node.set("data", disks.get(i));
    }

    cluster.start();
    assertReplicates();
    assertThat(cluster.nodes())
        .allSatisfy(node -> assertThat(node.log()).doesNotContain("event=data_lost"));
  }

  // The store's mount has the same device number as the data directory.
  @Test
  void storeIsAMountPoint_isReportedAndMovedToOneDisk() throws Exception {
    Node node = cluster.node(3);
    node.stop();
    Path store = node.dataDirectory().resolve("store");
    Path disk = Files.move(store, directory.resolve("disk"));
    Files.createDirectory(store);
    node.setWrapper(withMount(disk, store)).start().awaitReady();
    awaitProblem(node, "another file system or mount");
    node.awaitLog(log -> assertThat(log).contains("event=store_on_other_mount"));
    cluster.awaitBindings(3, LINK, LINES);

    node.stop();
    Path newDisk = Files.createDirectory(directory.resolve("new-disk"));
    List<String> copy = new ArrayList<>(withMount(disk, store));
    copy.addAll(diskCommand("copy", node, newDisk));
    SystemCommands.run(copy);
    SystemCommands.run(diskCommand("swap", node, newDisk));
    node.setWrapper(withMount(newDisk, node.dataDirectory())).start();
    assertReplicates();
    assertThat(program.runSuccessfully("health", "--server", node.apiAddress()).err())
        .doesNotContain("another file system or mount");
  }

  /** Returns a command prefix that mounts a directory for that command only. */
  private static List<String> withMount(Path disk, Path mountPoint) {
    String script = "mount --bind '%s' '%s' && exec \"$@\"".formatted(disk, mountPoint);
    return List.of("unshare", "--mount", "sh", "-c", script, "sh");
  }

  private static List<String> diskCommand(String target, Node node, Path newDisk)
      throws IOException {
    String commands =
        step(MAINTAIN, target)
            .commands()
            .replace("/var/lib/bindery", node.dataDirectory().toString())
            .replace("/mnt/new-disk", newDisk.toString());
    return List.of("sh", "-ec", commands);
  }

  private static DocCommands.Step step(Path page, String target) throws IOException {
    return DocCommands.read(page).stream()
        .filter(each -> each.target().equals(target))
        .findFirst()
        .orElseThrow();
  }

  private static Node move(Node node) {
    return node.set("raft.listen", node.raftAddress().replace("127.0.0.1", "127.0.0.2"));
  }

  private static void startJoining(Node node, String name, List<Node> members) {
    node.set("node", name).set("data", node.dataDirectory() + "-new");
    node.setMembers(members).start().awaitListening();
  }

  private void awaitProblem(Node node, String... texts) {
    await()
        .atMost(Cluster.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(program.run("health", "--server", node.apiAddress()).err())
                    .contains(texts));
  }

  private void assertReplicates() {
    cluster.nodes().forEach(Node::awaitReady);
    cluster.feed(3, JsonPutLines.of(LINES, LINES));
    cluster.awaitBindings(3, LINK, 2 * LINES);
    cluster.assertHashesMatch();
  }

  /** Runs commands of the manual, one on each line, and returns their output. */
  private String run(String commands) {
    Map<String, String> replacements =
        Map.of(
            "10.1.0.3:5471", cluster.node(3).raftAddress(),
            "--server n1", "--server " + cluster.node(1).apiAddress(),
            "/var/lib/bindery", cluster.node(1).dataDirectory().toString());
    StringBuilder output = new StringBuilder();
    for (String line : commands.lines().toList()) {
      String command = line.replaceFirst("^bindery ", "");
      for (Map.Entry<String, String> each : replacements.entrySet()) {
        command = command.replace(each.getKey(), each.getValue());
      }
      PackagedProgram.CommandResult result = program.runSuccessfully(command.split(" "));
      output.append(result.out()).append(result.err());
    }
    return output.toString();
  }
}
