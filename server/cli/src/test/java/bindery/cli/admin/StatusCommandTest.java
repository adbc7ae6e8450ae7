package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.v1.ClusterStatus;
import bindery.v1.FeederStatus;
import bindery.v1.JobStatus;
import bindery.v1.MemberStatus;
import bindery.v1.Role;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StatusCommandTest {
  private final StubApiNode first;
  private final StubApiNode second;

  StatusCommandTest() throws IOException {
    first = StubApiNode.start();
    second = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
  }

  private static StatusResponse.Builder status(String node, Role role, long revision) {
    return StatusResponse.newBuilder()
        .setCluster("north")
        .setNode(node)
        .setRole(role)
        .setLeader("n1")
        .setRevision(revision)
        .setCommittedIndex(revision)
        .setClusterTimeMillis(1_764_000_005_000L)
        .setBarrierAgeMillis(-1)
        .setLinks(3)
        .addMembers(MemberStatus.newBuilder().setName(node).setSelf(true))
        .setBindingsEstimate(4_000)
        .putSettings("retain-ended", "24h")
        .addSources(
            SourceStatus.newBuilder()
                .setName("kea")
                .setLastItemMillis(1_764_000_000_000L)
                .setHeardMillis(5_000)
                .addFeeders(FeederStatus.newBuilder().setName("kea-csv").setLastSequence(77)));
  }

  private CommandRun runStatus(String... more) {
    String[] arguments = new String[3 + more.length];
    arguments[0] = "status";
    arguments[1] = "--server";
    arguments[2] = first.address();
    System.arraycopy(more, 0, arguments, 3, more.length);
    return CommandRun.of(arguments);
  }

  @Test
  void status_severalNodes_printsColumnPerNode() {
    first.setStatus(status("n1", Role.LEADER, 100).build());
    second.setStatus(
        status("n2", Role.FOLLOWER, 90)
            .addWarnings("clock")
            .setCommittedIndex(100)
            .setClockOffsetMillis(-3_600_042)
            .build());

    CommandRun run = runStatus("--server", second.address());

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out().replaceAll(" +", " "))
        .contains("SERVER " + first.address() + " " + second.address())
        .contains("node n1 n2")
        .contains("role leader follower")
        .contains("revision 100 90")
        .contains("behind 0 10")
        .contains("links 3 3")
        .contains("retain-ended 24h 24h")
        .contains("clock offset +0.000s -3600.042s")
        .contains("source kea" + " never fed, last contact 5s ago".repeat(2))
        .contains("feeders of kea" + " kea-csv at item 77".repeat(2))
        .contains("members heard 1 of 1 1 of 1")
        .contains("cluster time 2025-11-24T16:00:05Z");
    assertThat(run.err()).contains("Warning: n2: clock");
  }

  private static ClusterStatus.Builder cluster(ClusterStatus.State state, String reason) {
    return ClusterStatus.newBuilder().setState(state).setReason(reason);
  }

  @Test
  void status_oneNodeCutOff_reportsTheViewOfTheServingNodeFirst() {
    first.setStatus(
        status("n1", Role.CANDIDATE, 100)
            .setLeader("")
            .setClusterStatus(cluster(ClusterStatus.State.UNAVAILABLE, "there is no leader"))
            .build());
    second.setStatus(
        status("n2", Role.LEADER, 100)
            .setClusterStatus(cluster(ClusterStatus.State.DEGRADED, "n1 is unreachable"))
            .build());

    CommandRun run = runStatus("--server", second.address());

    assertThat(run.err()).startsWith("The cluster is degraded: n1 is unreachable\n");
    assertThat(run.lines().get(1)).matches("state +unavailable +degraded");
    assertThat(runStatus("-o", "json").out())
        .contains(
            "\"cluster_status\":{\"state\":\"unavailable\",\"reason\":\"there is no leader\","
                + "\"failures_tolerated\":0}");
  }

  @Test
  void status_unspecifiedState_isShownAsUnknown() {
    first.setStatus(status("n1", Role.LEADER, 100).build());

    CommandRun run = runStatus();

    assertThat(run.lines().get(1)).matches("state +unknown");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void status_asJson_isAnObjectForEachNode() {
    first.setStatus(status("n1", Role.LEADER, 100).build());

    assertThat(runStatus("-o", "json").lines())
        .singleElement()
        .asString()
        .contains("\"reached\":true")
        .contains("\"role\":\"leader\"")
        .contains("\"bindings_estimate\":4000");
  }

  @Test
  void status_oneNodeUnreachable_exits3AndShowsTheOther() throws IOException {
    first.setStatus(status("n1", Role.LEADER, 100).build());

    CommandRun run = runStatus("--server", FeedJsonCommandTest.closedPort());

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.out()).contains("n1").contains("unreachable");
    assertThat(run.err()).contains("Error: ");
  }

  @Test
  void status_noNodeReachable_exits7() throws IOException {
    CommandRun run = CommandRun.of("status", "--server", FeedJsonCommandTest.closedPort());

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.out()).isEmpty();
  }

  @Test
  void status_noLeader_exits3() {
    first.setStatus(status("n1", Role.CANDIDATE, 100).setLeader("").build());

    CommandRun run = runStatus();

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.err()).contains("has no leader");
  }

  @Test
  void status_notServing_exits3() {
    first.setStatus(status("n1", Role.NOT_SERVING, 0).build());

    assertThat(runStatus().exit()).isEqualTo(3);
  }

  @Test
  void status_memberHeartbeatOverdue_exits3() {
    first.setStatus(
        status("n1", Role.LEADER, 100)
            .addMembers(MemberStatus.newBuilder().setName("n2").setHeardMillis(2_000))
            .addMembers(MemberStatus.newBuilder().setName("n3").setHeardMillis(60_000))
            .build());

    CommandRun run = runStatus();

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.err())
        .contains("has received no heartbeat for 1m from member n3")
        .doesNotContain("member n2")
        .doesNotContain("member n1");
    assertThat(run.out().replaceAll(" +", " ")).contains("members heard 2 of 3");
  }

  // A follower receives every member's heartbeat, just like the leader.
  @Test
  void status_followerHasNeverSeenMember_exits3() {
    first.setStatus(
        status("n1", Role.FOLLOWER, 100)
            .addMembers(MemberStatus.newBuilder().setName("n2").setHeardMillis(-1))
            .build());

    CommandRun run = runStatus();

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.err()).contains("node n1 has not yet received a heartbeat from member n2");
  }

  @Test
  void status_unfedSourceAndJobs_showsOnlyKnownValues() {
    first.setStatus(
        status("n1", Role.LEADER, 100)
            .addSources(SourceStatus.newBuilder().setName("isc"))
            .addJobs(JobStatus.newBuilder().setKind(JobStatus.Kind.REHOME).setVisited(1_000))
            .addJobs(
                JobStatus.newBuilder()
                    .setKind(JobStatus.Kind.SWEEPING)
                    .setSource("kea")
                    .setVisited(9_000))
            .build());

    assertThat(runStatus().out().replaceAll(" +", " "))
        .contains("source isc never fed, last contact never")
        .contains("jobs rehome 25%, sweeping of kea (9000 leases checked)");
  }

  @Test
  void lastContact_reportedByTheNode_replacesTheLastUpdate() {
    SourceStatus.Builder source =
        SourceStatus.newBuilder()
            .setName("kea")
            .setLastItemMillis(1_764_000_005_000L - 35 * 60_000)
            .setHeardMillis(42_000)
            .setDisconnected(true);
    first.setStatus(status("n1", Role.LEADER, 100).setSources(0, source).build());

    assertThat(runStatus().out()).contains(" 42s ago");
    assertThat(CommandRun.of("source", "list", "--server", first.address()).out())
        .contains(" 42s ago");
    assertThat(runStatus("-o", "json").out())
        .contains("\"last_item_millis\":1763997905000", "\"heard_millis\":42000");
  }

  @Test
  void status_onTerminal_countsAndMergesEqualWarnings() {
    ClusterStatus.Builder healthy = cluster(ClusterStatus.State.HEALTHY, "all ready");
    first.setStatus(
        status("n1", Role.LEADER, 1).setClusterStatus(healthy).addWarnings("w").build());
    second.setStatus(
        status("n2", Role.FOLLOWER, 1).setClusterStatus(healthy).addWarnings("w").build());

    CommandRun run =
        CommandRun.piped("status", "--server", first.address() + "," + second.address());

    assertThat(run.err().lines())
        .containsExactly("The cluster is healthy, with 1 warning: all ready", "Warning: n1, n2: w");
    assertThat(runStatus("--server", second.address()).err().lines())
        .containsExactly("Warning: n1: w", "Warning: n2: w");
  }
}
