package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.MemberAddress;
import bindery.v1.MemberStatus;
import bindery.v1.ReplaceMember;
import bindery.v1.StatusResponse;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberCommandsTest {
  private final StubApiNode node;

  MemberCommandsTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun run(String... arguments) {
    return CommandRun.of(
        Stream.concat(Stream.of(arguments), Stream.of("--server", node.address()))
            .toArray(String[]::new));
  }

  @Test
  void change_eachCommand_sendsMatchingRequest() {
    MemberAddress joiningMember =
        MemberAddress.newBuilder().setName("n4").setRaftAddress("10.0.0.4:5471").build();

    assertThat(run("member", "add", "n4", "10.0.0.4:5471").err()).contains("n4 is now a learner");
    assertThat(run("member", "promote", "n4").err()).contains("n4 is now a voter");
    assertThat(run("member", "remove", "n4").err()).contains("n4 was removed from the cluster");
    assertThat(run("member", "replace", "n3", "n4", "10.0.0.4:5471").err())
        .contains("n4 has replaced n3 as a voter");
    assertThat(run("move-leader", "n2").err()).contains("n2 is now the leader");
    assertThat(run("move-leader").exit()).isZero();

    assertThat(node.memberChanges)
        .containsExactly(
            ChangeMembersRequest.newBuilder().setAdd(joiningMember).build(),
            ChangeMembersRequest.newBuilder().setPromote("n4").build(),
            ChangeMembersRequest.newBuilder().setRemove("n4").build(),
            ChangeMembersRequest.newBuilder()
                .setReplace(ReplaceMember.newBuilder().setName("n3").setNewcomer(joiningMember))
                .build(),
            ChangeMembersRequest.newBuilder().setMoveLeader("n2").build(),
            ChangeMembersRequest.newBuilder().setMoveLeader("").build());
  }

  @Test
  void removeAndReplace_onTerminal_askOnlyForARunningVoter() {
    node.setStatus(
        StatusResponse.newBuilder()
            .addMembers(MemberStatus.newBuilder().setName("n2").setReachable(true))
            .addMembers(MemberStatus.newBuilder().setName("n3"))
            .build());
    String server = "--server=" + node.address();

    assertThat(
            CommandRun.answering("n", "member", "replace", "n2", "n4", "10.0.0.4:5471", server)
                .err())
        .contains("n2 is running", "n3 is unreachable", "Permanently remove n2? [y/N]");
    assertThat(CommandRun.answering("n", "member", "remove", "n2", server).exit()).isEqualTo(1);
    assertThat(node.memberChanges).isEmpty();
    assertThat(CommandRun.answering("n", "member", "remove", "n3", server).exit()).isZero();
    assertThat(CommandRun.answering("y", "member", "remove", "n2", server).exit()).isZero();
  }

  @Test
  void moveLeader_withoutName_reportsNewLeader() {
    node.setStatus(StatusResponse.newBuilder().setLeader("n1").build());
    node.setStatusAfterChange(StatusResponse.newBuilder().setLeader("n3").build());

    assertThat(run("move-leader").err()).isEqualTo("n3 is now the leader instead of n1\n");
  }

  @Test
  void change_refused_exits5WithReason() {
    node.refuseWith(Status.INVALID_ARGUMENT.withDescription("n1 leads"));

    CommandRun run = run("member", "remove", "n1");

    assertThat(run.exit()).isEqualTo(5);
    assertThat(run.err()).contains("n1 leads");
  }

  @ParameterizedTest
  @CsvSource({
    "add n4 10.0.0.4:5471, 0, n4 is already a learner",
    "add n1 10.0.0.1:5471, 0, n1 is already a voter",
    "promote n1, 0, n1 is already a voter",
    "add n2 10.0.0.2:5471, 0, 'n2 is unreachable; if it has lost its data, use bindery member replace'",
    "add n4 10.0.0.5:5471, 5, the reason",
    "add n5 10.0.0.4:5471, 5, the reason",
    "promote n4, 5, the reason",
    "promote n5, 5, the reason"
  })
  void addAndPromote_repeated_succeedOnlyWithTheSameArguments(
      String change, int exit, String text) {
    node.setStatus(
        StatusResponse.newBuilder()
            .addMembers(member(1).setReachable(true))
            .addMembers(member(2))
            .addMembers(member(4).setReachable(true).setLearner(true))
            .build());
    String[] arguments = ("member " + change).split(" ", -1);
    node.refuseWith(Status.INVALID_ARGUMENT.withDescription("the reason"));

    CommandRun run = run(arguments);

    assertThat(run.exit()).isEqualTo(exit);
    assertThat(run.err()).contains(text);
    assertThat(run.err().contains("nothing has changed")).isEqualTo(exit == 0);
    node.refuseWith(Status.FAILED_PRECONDITION.withDescription("no leader"));
    assertThat(run(arguments).exit()).isEqualTo(5);
  }

  private static MemberStatus.Builder member(int number) {
    return MemberStatus.newBuilder()
        .setName("n" + number)
        .setRaftAddress("10.0.0." + number + ":5471");
  }

  @Test
  void change_unknownOutcome_exits6WithHint() {
    node.refuseWith(Status.UNAVAILABLE.withDescription("no answer of the leader"));

    CommandRun run = run("member", "remove", "n1");

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.err()).contains("bindery member list");
  }

  @Test
  void address_withoutPort_isAUsageError() {
    CommandRun run = run("member", "add", "n4", "10.0.0.4");

    assertThat(run.exit()).isEqualTo(2);
    assertThat(node.memberChanges).isEmpty();
  }

  @Test
  void list_members_showsRolesAndLag() {
    node.setStatus(
        StatusResponse.newBuilder()
            .setNode("n1")
            .setLeader("n2")
            .setCommittedIndex(100)
            .addMembers(member("n1", 100, 0).setSelf(true))
            .addMembers(member("n2", 98, 250))
            .addMembers(member("n3", -1, -1))
            .addMembers(member("n4", 40, 1_250).setLearner(true))
            .build());

    List<String> lines = run("member", "list").lines();
    assertThat(lines.get(0)).matches("NAME +RAFT +ROLE +BEHIND +HEARD");
    assertThat(lines.get(1)).matches("n1 +10.0.0.1:5471 +voter +0 +itself");
    assertThat(lines.get(2)).matches("n2 +10.0.0.1:5471 +leader +2 +0.3s ago");
    assertThat(lines.get(3)).matches("n3 +10.0.0.1:5471 +voter +- +never");
    assertThat(lines.get(4)).matches("n4 +10.0.0.1:5471 +learner +60 +1.3s ago");
    assertThat(run("member", "list", "-o", "json").lines().get(3))
        .isEqualTo(
            "{\"name\":\"n4\",\"raft_address\":\"10.0.0.1:5471\",\"role\":\"learner\",\"behind\":60,"
                + "\"heard_millis\":1250}");
  }

  private static MemberStatus.Builder member(String name, long applied, long lastSeenMillis) {
    return MemberStatus.newBuilder()
        .setName(name)
        .setRaftAddress("10.0.0.1:5471")
        .setAppliedIndex(applied)
        .setHeardMillis(lastSeenMillis);
  }
}
