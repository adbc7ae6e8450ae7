package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.cli.StubApiNode;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.command.Invocation;
import bindery.v1.ClusterStatus;
import bindery.v1.MemberStatus;
import bindery.v1.ProveResponse;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when the commands that call every server report different clusters. */
@Tag("slow")
final class ClusterComparisonTest {
  private static final String ERROR = "Error: the servers belong to 2 different clusters";
  private static final String RESTORE_ADVICE = "have the same DUID";
  private static final List<String> COMMANDS = List.of("health", "status", "hash");

  private final List<StubApiNode> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(StubApiNode::close);
  }

  /** Returns the status of a node that hears all its members. */
  private static StatusResponse.Builder node(String name, String... members) {
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setCluster("north")
            .setClusterDuid(ByteString.copyFromUtf8("duid"))
            .setIncarnation(ByteString.copyFromUtf8("first"))
            .setNode(name)
            .setLeader(members[0])
            .setClusterStatus(ClusterStatus.newBuilder().setState(ClusterStatus.State.HEALTHY));
    for (String member : members) {
      status
          .addMembersBuilder()
          .setName(member)
          .setRaftAddress(member + ":5471")
          .setSelf(member.equals(name))
          .setReachable(true);
    }
    return status;
  }

  private static StatusResponse.Builder reincarnated(StatusResponse.Builder node) {
    return node.setIncarnation(ByteString.copyFromUtf8("second"));
  }

  private static StatusResponse.Builder unrelated(StatusResponse.Builder node) {
    return reincarnated(node).setClusterDuid(ByteString.copyFromUtf8("other"));
  }

  private static StatusResponse.Builder cutOff(StatusResponse.Builder node) {
    node.getMembersBuilderList().forEach(member -> member.setReachable(member.getSelf()));
    return node;
  }

  private static StatusResponse.Builder onOtherHosts(StatusResponse.Builder node) {
    node.getMembersBuilderList()
        .forEach(member -> member.setRaftAddress("new-" + member.getRaftAddress()));
    return node;
  }

  private void start(StatusResponse.Builder... nodes) throws IOException {
    for (StatusResponse.Builder node : nodes) {
      StubApiNode server = StubApiNode.start();
      servers.add(server);
      server.setStatus(node.build());
      server.setHealth(
          ProveResponse.newBuilder()
              .setNode(node.getNode())
              .setClusterStatus(node.getClusterStatus())
              .addAllMembers(node.getMembersList().stream().map(MemberStatus::getName).toList())
              .build());
    }
  }

  private String serverOption() {
    return servers.stream()
        .map(StubApiNode::address)
        .collect(Collectors.joining(",", "--server=", ""));
  }

  private void assertTwoClusters(boolean isRestored) {
    for (String command : COMMANDS) {
      CommandRun run = CommandRun.of(command, serverOption());
      assertThat(run.err()).as(command).contains(ERROR);
      assertThat(run.err().contains(RESTORE_ADVICE)).as(run.err()).isEqualTo(isRestored);
      assertThat(run.exit()).as(command).isEqualTo(command.equals("hash") ? 1 : 3);
    }
  }

  private void assertOneCluster() {
    for (String command : COMMANDS) {
      CommandRun run = CommandRun.of(command, serverOption());
      assertThat(run.err()).as(command).doesNotContain("different clusters");
      assertThat(run.exit()).as(run.err()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"health", "status", "hash"})
  void removedHostIsReused_namesTheServersOfEachCluster(String command) throws IOException {
    start(unrelated(node("n1", "n1")), node("n2", "n2", "n3"), node("n3", "n2", "n3"));

    CommandRun run = CommandRun.of(command, serverOption(), "-o", "json");

    assertThat(run.lines()).hasSize(3);
    assertThat(run.err())
        .contains(ERROR + " (expected nodes of one cluster)")
        .contains(servers.get(0).address() + " (node n1) in cluster north with member n1;")
        .contains(
            "%s (node n2), %s (node n3) in cluster north with members n2, n3."
                .formatted(servers.get(1).address(), servers.get(2).address()))
        .contains("--server", "feeders");
    assertTwoClusters(false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"health", "status"})
  void twoClusters_onTerminal_areNotCalledHealthy(String command) throws IOException {
    start(unrelated(node("m1", "m1", "m2")), node("n1", "n1"));
    StringWriter err = new StringWriter();

    Commands.forName(
            new Invocation(Map.of(), InputStream.nullInputStream(), true), command, () -> {})
        .setOut(new PrintWriter(new StringWriter()))
        .setErr(new PrintWriter(err))
        .execute(command, serverOption());

    assertThat(err.toString())
        .startsWith("The servers belong to different clusters\n")
        .doesNotContain("healthy", "not checked");
  }

  @Test
  void sameNamesAndAddresses_otherDuid_areTwoClusters() throws IOException {
    start(node("n1", "n1", "n2"), unrelated(node("n2", "n1", "n2")));
    assertTwoClusters(false);
  }

  @Test
  void restoredUnderNewName_isAnotherCluster() throws IOException {
    start(reincarnated(node("m1", "m1")), cutOff(node("n3", "n1", "n2", "n3")));
    assertTwoClusters(true);
  }

  @Test
  void restoredWithNameAndAddressOfAnOldMember_isAnotherCluster() throws IOException {
    start(reincarnated(node("n1", "n1")), cutOff(node("n2", "n1", "n2")));
    assertTwoClusters(true);
  }

  @Test
  void restoredWithTheSameNamesOnOtherHosts_isAnotherCluster() throws IOException {
    start(onOtherHosts(reincarnated(node("n1", "n1", "n2"))), node("n2", "n1", "n2"));
    assertTwoClusters(true);
  }

  @Test
  void restoredCopyOfAListedNode_isAnotherCluster() throws IOException {
    start(node("n1", "n1", "n2"), node("n2", "n1", "n2"), reincarnated(node("n1", "n1", "n2")));
    assertTwoClusters(true);
  }

  @Test
  void oneServerUnreachable_comparesTheOthers() throws IOException {
    start(unrelated(node("n1", "n1")), node("n2", "n2"));
    String closed = "--server=" + FeedJsonCommandTest.closedPort();

    for (String command : COMMANDS) {
      assertThat(CommandRun.of(command, serverOption(), closed).err())
          .contains(ERROR, "no connection");
    }
  }

  @Test
  void hash_otherClusterLacksTheSnapshot_namesTheCause() throws IOException {
    start(node("n2", "n2"), unrelated(node("n1", "n1")));
    servers.get(1).refuseWith(Status.NOT_FOUND.withDescription("node n1 has no snapshot"));

    CommandRun run = CommandRun.of("hash", serverOption());

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains(ERROR);
  }

  @Test
  void membersChange_isOneCluster() throws IOException {
    start(node("n1", "n1", "n4"), cutOff(node("n3", "n1", "n3")), node("n4", "n1", "n3", "n4"));
    assertOneCluster();
  }

  @Test
  void nodeWaitsToJoin_isNotCompared() throws IOException {
    start(node("n1", "n1"), node("n4", "n4").clearCluster().clearClusterDuid().clearIncarnation());
    assertOneCluster();
  }

  @Test
  void nodeListedTwiceOrBehindALoadBalancer_isOneCluster() throws IOException {
    start(node("n1", "n1", "n2"), node("n2", "n1", "n2"), node("n1", "n1", "n2"));
    servers.add(servers.get(0));
    assertOneCluster();
  }

  @Test
  void cutOffNodeHasMissedAForcedResync_isOneCluster() throws IOException {
    start(cutOff(reincarnated(node("n1", "n1", "n2"))), cutOff(node("n2", "n1", "n2")));
    assertOneCluster();
  }

  @Test
  void newMemberReplaysTheLogBeforeAForcedResync_isOneCluster() throws IOException {
    start(cutOff(node("n4", "n1", "n2")), reincarnated(node("n1", "n1", "n2", "n4")));
    assertOneCluster();
  }

  @Test
  void laggingNodeDoesNotKnowANewMember_isOneCluster() throws IOException {
    start(
        cutOff(node("n2", "n1", "n2")),
        cutOff(reincarnated(node("n4", "n1", "n2", "n4"))),
        cutOff(reincarnated(node("n1", "n1", "n2", "n4"))));
    assertOneCluster();
  }
}
