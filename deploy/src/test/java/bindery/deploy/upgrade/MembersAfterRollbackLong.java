package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.DurableFiles;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.model.HostPort;
import bindery.v1.MemberStatus;
import bindery.v1.StatusResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a second upgrade after the members have changed under the previous release. This build
 * keeps the members in a row of the store. That release keeps the row, and copies it into
 * checkpoints and backups, but never updates it. {@code deploy/upgrade} builds the release and
 * passes the path of its tarball.
 */
final class MembersAfterRollbackLong {
  private static final int BATCH_LEASES = 500;
  private static final int BATCHES = 6; // more than one log segment, and more than the kept entries

  private final Path directory;
  private final PackagedProgram released;
  private final PackagedProgram current;
  private final Cluster cluster;
  private final NumberedLeases leases = new NumberedLeases();

  MembersAfterRollbackLong(@TempDir Path directory) throws Exception {
    this.directory = directory;
    released = MixedVersionCluster.unpackRelease(directory);
    current = PackagedProgram.unpack(directory);
    cluster =
        Cluster.onLoopback(released, directory.resolve("cluster"), 3, Ports.freeBase())
            .useSmallStores()
            .set("raft.snapshot-log-bytes", "1MiB")
            .set("raft.kept-entries", 5);
  }

  @BeforeEach
  void upgradeAndRollBack() throws Exception {
    cluster.start();
    admin(cluster.node(1), "link", "put", NumberedLeases.LINK, NumberedLeases.PREFIX);
    restartEach(cluster.nodes(), current);
    purgeLogs(cluster.nodes()); // so that the row is on disk
    restartEach(cluster.nodes(), released);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void upgrade_afterAReplacementAndAPurge_keepsTheNewVoters() throws Exception {
    Node first = cluster.node(1);
    Node third = cluster.node(3);
    Node fourth = cluster.addJoiningNode().start();
    List<Node> voters = List.of(first, third, fourth);
    fourth.awaitListening();
    moveLeader(first);
    admin(first, "member", "replace", "n2", fourth.name(), fourth.raftAddress());
    cluster.node(2).close();
    purgeLogs(voters);

    // The followers first, because a new leader's first entry would correct their lists.
    moveLeader(first);
    restartEach(List.of(fourth), current);
    assertVotersAndLeases(voters);

    // Each store that it can fetch has the old row, unless the upgrade has replaced it.
    assertThat(third.stop()).isZero();
    DurableFiles.delete(third.dataDirectory().resolve("store"));
    third.setProgram(current).start().awaitReady();
    assertVotersAndLeases(voters);

    // With the old voters, these two would not be a majority.
    first.kill();
    purgeLogs(List.of(third, fourth));
    first.setProgram(current).start().awaitReady();
    assertVotersAndLeases(voters);
    admin(first, "hash");
    BackupCheck.run(current, directory, first.apiAddress());
  }

  @Test
  void upgrade_afterARestore_keepsTheNewVoters() throws Exception {
    Node restored = restoreWithRelease().start();
    restored.awaitReady();
    Node second = add(restored, List.of(restored));
    Node third = add(restored, List.of(restored, second));
    List<Node> voters = List.of(restored, second, third);
    purgeLogs(voters);

    moveLeader(restored);
    for (Node node : List.of(third, second, restored)) {
      restartEach(List.of(node), current);
      assertVotersAndLeases(voters);
    }
    admin(restored, "hash");
    BackupCheck.run(current, directory, restored.apiAddress());
  }

  @Test
  void firstStart_afterARestoreByTheRelease_isTheOnlyVoter() throws Exception {
    Node restored = restoreWithRelease().setProgram(current).start();
    restored.awaitReady();

    purgeLogs(List.of(restored));
    restartEach(List.of(restored), current);

    assertVotersAndLeases(List.of(restored));
    BackupCheck.run(current, directory, restored.apiAddress());
  }

  /** Ends the cluster, and returns a stopped node with its backup. */
  private Node restoreWithRelease() {
    String backup = directory.resolve("backup").toString();
    admin(cluster.node(1), "snapshot", "save", backup);
    cluster.nodes().forEach(Node::kill);
    Node node = cluster.addNode();
    released.runSuccessfully(
        "snapshot", "restore", backup, "--data=" + node.dataDirectory(), "--node=" + node.name());
    return node;
  }

  private Node add(Node member, List<Node> voters) {
    Node node = cluster.addJoiningNode();
    node.setMembers(Stream.concat(voters.stream(), Stream.of(node)).toList()).start();
    node.awaitListening();
    admin(member, "member", "add", node.name(), node.raftAddress());
    node.awaitReady();
    admin(member, "member", "promote", node.name());
    return node;
  }

  private static void restartEach(List<Node> nodes, PackagedProgram program) {
    for (Node node : nodes) {
      assertThat(node.stop()).isZero();
      node.setProgram(program).start().awaitReady();
    }
  }

  // A leader refuses a successor until it has answered a heartbeat.
  private void moveLeader(Node successor) {
    await()
        .atMost(Cluster.TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              if (!successor.isLeader()) {
                admin(successor, "move-leader", successor.name());
              }
              assertThat(successor.isLeader()).isTrue();
            });
  }

  /** Feeds leases until these nodes have deleted every log entry that is committed now. */
  private void purgeLogs(List<Node> nodes) throws Exception {
    long committed = status(nodes.get(0)).getCommittedIndex();
    await()
        .atMost(Cluster.TIMEOUT)
        .ignoreExceptions() // an election interrupts the feed
        .untilAsserted(
            () -> {
              int total = leases.acknowledged() + BATCHES * BATCH_LEASES;
              leases.feed(nodes.get(0), total, BATCH_LEASES);
              nodes.forEach(NumberedLeases::flush);
              for (Node node : nodes) {
                assertThat(status(node).getLogStartIndex()).isGreaterThan(committed);
              }
            });
  }

  private void assertVotersAndLeases(List<Node> voters) throws Exception {
    for (Node node : voters) {
      node.awaitReady();
      leases.assertStoredBy(node);
      assertThat(status(node).getMembersList())
          .as("the members of %s", node.name())
          .noneMatch(MemberStatus::getLearner)
          .extracting(MemberStatus::getName)
          .containsExactlyInAnyOrderElementsOf(voters.stream().map(Node::name).toList());
    }
  }

  // On a busy machine, a connection can take longer than the client waits.
  private static StatusResponse status(Node node) {
    return await()
        .atMost(Cluster.TIMEOUT)
        .ignoreExceptionsInstanceOf(ApiException.class)
        .until(() -> requestStatus(node), status -> true);
  }

  private static StatusResponse requestStatus(Node node) throws ApiException, InterruptedException {
    try (ServerList server = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      return new AdminClient(server, Cluster.TIMEOUT).status();
    }
  }

  private void admin(Node server, String... arguments) {
    released.runSuccessfully(
        Stream.concat(Stream.of(arguments), Stream.of("--server", server.apiAddress()))
            .toArray(String[]::new));
  }
}
