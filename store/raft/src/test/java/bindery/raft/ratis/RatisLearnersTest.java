package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Member;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.MemberChange;
import bindery.util.DaemonThreads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the workarounds for Ratis's handling of learners, on real replicas. */
class RatisLearnersTest {
  @Test
  @Tag("slow")
  void promotion_whileElectionTimerWaitsForServerLock_completes(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Member learner = cluster.joiningMember("promoted");
      RaftServer.Division division =
          ReplicaParts.of(cluster.start(learner.name())).ratis.division();
      AppendEntriesRequestProto request = promotion(division, cluster.members().get(0), learner);
      FutureTask<CompletableFuture<AppendEntriesReplyProto>> append =
          new FutureTask<>(() -> appendWhileTimerIsBlocked(division, request));

      new DaemonThreads("append").newThread(append).start();

      assertThat(append).succeedsWithin(TestCluster.TIMEOUT);
      assertThat(append.get())
          .succeedsWithin(TestCluster.TIMEOUT)
          .extracting(AppendEntriesReplyProto::getResult)
          .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
      // No leader is running, so the new voter's timer starts an election.
      await().atMost(TestCluster.TIMEOUT).until(division.getInfo()::isCandidate);
    }
  }

  // Ratis holds this lock during the append. Taking it earlier makes the rare overlap certain.
  private static CompletableFuture<AppendEntriesReplyProto> appendWhileTimerIsBlocked(
      RaftServer.Division division, AppendEntriesRequestProto request) throws Exception {
    Thread timer =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().equals(division.getMemberId() + "-FollowerState"))
            .findFirst()
            .orElseThrow();
    synchronized (division) {
      await().atMost(TestCluster.TIMEOUT).until(() -> timer.getState() == Thread.State.BLOCKED);
      return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
    }
  }

  private static AppendEntriesRequestProto promotion(
      RaftServer.Division division, Member leader, Member learner) {
    RaftConfigurationProto voters =
        RaftConfigurationProto.newBuilder().addPeers(peer(leader)).addPeers(peer(learner)).build();
    return firstEntry(division, leader, learner, voters);
  }

  static AppendEntriesRequestProto firstEntry(
      RaftServer.Division division, Member leader, Member learner, RaftConfigurationProto members) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(peer(leader).getId())
                .setReplyId(peer(learner).getId())
                .setRaftGroupId(
                    RaftGroupIdProto.newBuilder()
                        .setId(division.getMemberId().getGroupId().toByteString())))
        .setLeaderTerm(1)
        .setLeaderCommit(-1)
        .addEntries(entry(1, 0, members))
        .build();
  }

  static LogEntryProto entry(long term, long index, RaftConfigurationProto members) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setConfigurationEntry(members)
        .build();
  }

  static RaftPeerProto peer(Member member) {
    return RaftPeer.newBuilder()
        .setId(member.name())
        .setAddress(member.address())
        .build()
        .getRaftPeerProto();
  }

  @Test
  @Tag("slow")
  void add_nodeIsSilentWhileUpdatesArrive_fails(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Replica leader = cluster.with(TestCluster::withLongElectionTimeout).startAll().get("n1");
      TestCluster.propose(leader, TestCluster.barrier());
      Member silent = new Member("n2", cluster.joiningMember("n2").address(), true);
      List<Member> before = ReplicaParts.of(leader).ratis.members();

      CompletableFuture<?> addition =
          ReplicaParts.of(leader).ratis.setMembers(before, List.of(before.get(0), silent));

      await()
          .atMost(TestCluster.TIMEOUT.multipliedBy(3))
          .pollInterval(Duration.ofMillis(500))
          .until(
              () ->
                  TestCluster.propose(leader, TestCluster.barrier()) != null && addition.isDone());
      assertThat(addition).isCompletedExceptionally();
      assertThat(ReplicaParts.of(leader).ratis.members()).isEqualTo(before);
    }
  }

  @Test
  @Tag("slow")
  void leader_losesItsMajorityAfterAddingALearner_stepsDown(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2)) {
      // Ratis must wait longer for an event than the replica's periodic tasks pause.
      cluster.with(options -> TestCluster.withElectionTimeout(Duration.ofSeconds(2), options));
      String via = cluster.startAll().leader();
      Member learner = cluster.joiningMember("n3");
      cluster.start("n3");
      change(cluster, via, new MemberChange.Add("n3", learner.address()));
      cluster.crash("n3");
      RatisServer leader = ReplicaParts.of(cluster.get(cluster.leader())).ratis;

      cluster.crash(cluster.follower());

      await().atMost(TestCluster.TIMEOUT).until(() -> !leader.isLeader());
    }
  }

  @Test
  @Tag("slow")
  void leader_losesItsMajorityDuringAnAddition_stepsDownBeforeTheAdditionTimesOut(
      @TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2)) {
      cluster
          .with(options -> TestCluster.withElectionTimeout(Duration.ofSeconds(2), options))
          .startAll();
      RatisServer leader = ReplicaParts.of(cluster.get(cluster.leader())).ratis;
      String follower = cluster.follower();
      List<Member> before = leader.members();
      Member silent = new Member("n3", cluster.joiningMember("n3").address(), true);
      long startNanos = System.nanoTime();
      CompletableFuture<RaftClientReply> addition =
          leader.setMembers(before, List.of(before.get(0), before.get(1), silent));

      cluster.crash(follower);

      assertThat(addition)
          .failsWithin(TestCluster.TIMEOUT.multipliedBy(2))
          .withThrowableThat()
          .withCauseInstanceOf(NotLeaderException.class);
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .as("a voter's short pause must not end an addition")
          .isGreaterThan(Duration.ofSeconds(10));
    }
  }

  @Test
  @Tag("slow")
  void replace_deadMemberThatTheSameLeaderAdded_succeeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2).startAll()) {
      String leader = cluster.leader();
      Member first = cluster.joiningMember("n4");
      cluster.start("n4");
      change(cluster, leader, new MemberChange.Add("n4", first.address()));
      change(cluster, leader, new MemberChange.Promote("n4"));
      cluster.stop("n4");
      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.lastSeenMillis(leader, "n4") > 5_000);
      Member second = cluster.joiningMember("n5");
      cluster.start("n5");

      change(cluster, leader, new MemberChange.Replace("n4", "n5", second.address()));

      assertThat(ReplicaParts.of(cluster.get(leader)).ratis.members())
          .contains(new Member("n5", second.address()))
          .extracting(Member::name)
          .containsExactly("n1", "n2", "n5");
    }
  }

  private static void change(TestCluster cluster, String via, MemberChange change)
      throws Exception {
    cluster.get(via).changeMembers(change).get(90, TimeUnit.SECONDS);
  }
}
