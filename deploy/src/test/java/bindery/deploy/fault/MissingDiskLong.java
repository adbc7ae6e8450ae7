package bindery.deploy.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.JsonPutLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts nodes without their disks after a restore, a recovery, a rebuild and membership changes.
 * No option protects the nodes. {@code deploy/fault} runs this test.
 */
final class MissingDiskLong {
  private static final long MINUTES_MAX = 15;
  private static final String LINK = "2001:db8:a::1";
  private static final String REFUSED = "has recorded a different data directory";
  private static final int LEASES = 20;

  @Test
  void afterARestore_noSecondClusterRuns(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> new Drill(testbed).restore());
  }

  @Test
  void afterARecovery_noSecondClusterRuns(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> new Drill(testbed).recover());
  }

  @Test
  void afterMembershipChanges_noSecondClusterRuns(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> new Drill(testbed).replaceAndShrink());
  }

  @Test
  void afterARebuild_aForgottenMemberStopsNoNode(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> new Drill(testbed).rebuild());
  }

  /** Runs one procedure on a new cluster of three nodes. */
  private static final class Drill {
    private final Testbed testbed;
    private final Cluster cluster;
    private final Node first;
    private final Node second;
    private final Node third;

    Drill(Testbed testbed) {
      this.testbed = testbed;
      cluster = testbed.addCluster(3).start();
      first = cluster.node(1);
      second = cluster.node(2);
      third = cluster.node(3);
      feed();
      listAllMembers(cluster.nodes());
    }

    void restore() throws IOException {
      restoreFirstNode();
      assertExits(first, "as its only member");
      growFromFirstNode();
      startWithoutDisks(List.of(first));

      // No member can refuse a node that lists only itself.
      first.stop();
      Path disk = first.dataDirectory();
      configureAlone(first).set("data", disk + "-outdated");
      int logStart = first.log().length();
      first
          .start()
          .awaitLog(log -> assertThat(log.substring(logStart)).contains("waiting_to_join"));
      first.stop();
      assertThat(first.log().substring(logStart)).doesNotContain("event=cluster-founded");
      first.set("data", disk);
      finish(cluster.nodes());
    }

    void recover() throws IOException {
      cluster.nodes().forEach(Node::stop);
      String disk = first.dataDirectory().toString();
      testbed
          .program()
          .runSuccessfully("recover", disk, "--into", disk + "-new", "--node=m1", "--lost=n2,n3");
      first.set("data", disk + "-new");
      cluster.nodes().forEach(node -> node.set("node", node.name().replace('n', 'm')));
      growFromFirstNode();
      startWithoutDisks(List.of(first, second));
      finish(cluster.nodes());
    }

    void replaceAndShrink() throws IOException {
      third.stop();
      DurableFiles.delete(third.dataDirectory());
      third.set("node", "n4").setMembers(cluster.nodes()).start().awaitListening();
      admin("member", "replace", "n3", "n4", third.raftAddress());
      listAllMembers(cluster.nodes());
      startWithoutDisks(List.of(first, second));

      if (!cluster.leader().equals(first)) {
        admin("move-leader", first.name());
      }
      admin("member", "remove", "n4");
      admin("member", "remove", "n2");
      second.close();
      third.close();
      first.stop();
      first.start().awaitReady();
      first.stop();
      moveSingleNode();
    }

    private void moveSingleNode() throws IOException {
      String stored = first.raftAddress();
      first.set("raft.listen", stored.replaceFirst("\\d+$", "25471"));
      configureAlone(first).start().awaitReady();
      DurableFiles.delete(second.dataDirectory());
      second.set("node", "n5").setMembers(List.of(first, second)).start().awaitListening();
      assertAddFails(second, "n5 cannot reach n1 at " + stored);

      restoreFirstNode();
      first.start().awaitReady();
      second.start().awaitListening();
      assertAddFails(second, "n5 has the data of another cluster");
      second.stop();
      DurableFiles.delete(second.dataDirectory());
      add(second);
      finish(List.of(first, second));
    }

    void rebuild() throws IOException {
      List<Node> rebuilt = List.of(first, second);
      cluster.nodes().forEach(Node::stop);
      for (Node node : rebuilt) {
        DurableFiles.delete(node.dataDirectory());
        node.setMembers(rebuilt).start();
      }
      rebuilt.forEach(node -> node.process().awaitLog("event=waiting_to_join"));
      first.awaitListening();
      await()
          .atMost(Cluster.TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.run("status").err())
                      .contains("this node has no data", second.name() + " has no data"));
      for (Node node : rebuilt) {
        testbed.program().runSuccessfully("node", "--init", "--config=" + node.writeConfig());
      }
      rebuilt.forEach(Node::awaitReady);
      feed();

      third.start();
      third.process().awaitLog("event=member-folder-unknown");
      cluster.awaitBindings(2, LINK, LEASES);
      rebuilt.forEach(node -> node.process().requireAlive());
      finish(rebuilt);
    }

    private void restoreFirstNode() throws IOException {
      String backup = testbed.directory().resolve("backup").toString();
      admin("snapshot", "save", backup);
      cluster.runningNodes().forEach(Node::stop);
      DurableFiles.delete(first.dataDirectory());
      testbed
          .program()
          .runSuccessfully(
              "snapshot", "restore", backup, "--data=" + first.dataDirectory(), "--node=n1");
    }

    private void growFromFirstNode() throws IOException {
      configureAlone(first).start().awaitReady();
      for (Node node : List.of(second, third)) {
        DurableFiles.delete(node.dataDirectory());
        add(node.setMembers(List.of(first, node)));
      }
      listAllMembers(cluster.nodes());
    }

    private void add(Node node) {
      node.start().awaitListening();
      admin("member", "add", node.name(), node.raftAddress());
      node.awaitReady();
      admin("member", "promote", node.name());
    }

    private void assertAddFails(Node node, String message) {
      String[] add = {
        "member", "add", node.name(), node.raftAddress(), "--server", first.apiAddress()
      };
      assertThat(testbed.program().run(add).err()).contains(message);
    }

    /** Cuts the power. The nodes without disks start first, and must wait and then exit. */
    private void startWithoutDisks(List<Node> unmounted) {
      List<Path> disks = unmounted.stream().map(Node::dataDirectory).toList();
      cluster.nodes().forEach(Node::kill);
      List<Integer> logStarts = unmounted.stream().map(node -> node.log().length()).toList();
      unmounted.forEach(node -> node.set("data", node.dataDirectory() + "-empty").start());
      unmounted.forEach(Node::awaitListening);
      cluster.nodes().forEach(Node::start);
      for (int i = 0; i < unmounted.size(); i++) {
        Node node = unmounted.get(i);
        assertThat(node.process().awaitExit(Cluster.TIMEOUT)).isNotZero();
        assertThat(node.log().substring(logStarts.get(i)))
            .contains(REFUSED)
            .doesNotContain("event=cluster-founded");
        node.set("data", disks.get(i));
      }
      cluster.start();
    }

    private void finish(List<Node> members) throws IOException {
      members.forEach(Node::start);
      members.forEach(Node::awaitReady);
      cluster.feed(2, JsonPutLines.of(LEASES, LEASES));
      for (int number = 1; number <= members.size(); number++) {
        cluster.awaitBindings(number, LINK, 2 * LEASES);
      }
      BackupCheck.run(testbed.program(), testbed.directory(), first.apiAddress());
    }

    private void feed() {
      admin("link", "put", "a", "2001:db8:a::/64");
      cluster.feed(1, JsonPutLines.of(0, LEASES));
    }

    private void admin(String... arguments) {
      testbed
          .program()
          .runSuccessfully(
              Stream.concat(Stream.of(arguments), Stream.of("--server", first.apiAddress()))
                  .toArray(String[]::new));
    }

    private static void assertExits(Node node, String message) {
      int logStart = node.log().length();
      assertThat(node.start().process().awaitExit(Cluster.TIMEOUT)).isNotZero();
      assertThat(node.log().substring(logStart)).contains(message);
    }

    private static Node configureAlone(Node node) {
      return node.setMembers(List.of(node));
    }

    private static void listAllMembers(List<Node> members) {
      members.forEach(node -> node.setMembers(members).writeConfig());
    }
  }
}
