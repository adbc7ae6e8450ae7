package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.BackgroundRunner;
import bindery.log.v1.Result;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.MemberClocks;
import bindery.raft.peer.Peers;
import bindery.raft.propose.BootstrapGate;
import bindery.raft.propose.ClockGatedLeadership;
import bindery.raft.propose.CommandLimits;
import bindery.raft.propose.FlowControl;
import bindery.raft.propose.ProposalDispatcher;
import bindery.raft.ratis.LocalLogAppender;
import bindery.raft.ratis.RatisServer;
import bindery.store.BindingStore;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how cluster time follows the members' clocks. */
@Tag("slow")
class ClusterTimeTest {
  private static final ByteString FORWARDING_CLIENT = ProposalSender.newClientId();
  private static final long HOUR = Duration.ofHours(1).toMillis();
  // The skew of the good clocks, and the error of a reading: half of the longest round trip.
  private static final long SKEW = 300;
  private static final long READING_ERROR = 1_000;

  @ParameterizedTest
  @ValueSource(longs = {1, -1})
  void clusterTime_oneClockAnHourOff_staysWithTheOthers(long hours, @TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.skew("n1", Duration.ofHours(hours)).skew("n3", Duration.ofMillis(SKEW)).startAll();
      awaitAllClocksRead(cluster);
      for (String leader : List.of("n1", "n2", "n1", "n3")) {
        cluster.makeLeader(leader);
        assertClusterTimeCorrect(cluster, leader);
      }
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> {
                ReplicaStatus skewed = cluster.get("n1").status();
                assertThat(skewed.clockOffsetMillis())
                    .satisfies(offset -> assertNear(offset, hours * HOUR));
                assertThat(cluster.get("n2").status().clockOffsetMillis())
                    .satisfies(offset -> assertNear(offset, 0));
                for (Replica replica : cluster.running().values()) {
                  assertThat(replica.status().members().get(0).clockOffsetMillis().orElseThrow())
                      .satisfies(offset -> assertNear(offset, hours * HOUR));
                }
              });
    }
  }

  @Test
  void clusterTime_leaderClockSteps_isUnaffected(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      awaitAllClocksRead(cluster);
      String leader = cluster.leader();
      assertClusterTimeCorrect(cluster, leader);
      cluster.skew(leader, Duration.ofHours(1));
      assertClusterTimeCorrect(cluster, leader);
      cluster.skew(leader, Duration.ofHours(-1));
      assertClusterTimeCorrect(cluster, leader);
    }
  }

  // Of two clocks the slower counts, so a slow clock wins until all three are read.
  private static void awaitAllClocksRead(TestCluster cluster) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(cluster.running().values())
                    .flatExtracting(replica -> replica.status().members())
                    .hasSize(9)
                    .allMatch(member -> member.clockOffsetMillis().isPresent()));
  }

  private static void assertClusterTimeCorrect(TestCluster cluster, String leader)
      throws Exception {
    long before = Instant.now().toEpochMilli();
    Result result = TestCluster.propose(cluster.get(leader), TestCluster.barrier());
    assertThat(result.getClusterTimeMillis())
        .as("while %s is the leader", leader)
        .isBetween(before - READING_ERROR, Instant.now().toEpochMilli() + SKEW + READING_ERROR);
  }

  private static void assertNear(long offset, long expected) {
    assertThat(offset).isBetween(expected - SKEW - READING_ERROR, expected + SKEW + READING_ERROR);
  }

  @Test
  void clusterTime_clocksStepBackAndLeaderChanges_neverDecreases(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String first = cluster.leader();
      String second = cluster.follower();
      long reached =
          TestCluster.propose(cluster.get(first), TestCluster.barrier()).getClusterTimeMillis();
      cluster.running().keySet().forEach(node -> cluster.skew(node, Duration.ofHours(-1)));
      for (String node : List.of(first, second)) {
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> cluster.get(node).parts().clocks.millis() < reached - HOUR / 2);
      }
      for (String leader : List.of(first, second, first)) {
        cluster.makeLeader(leader);
        Result result = TestCluster.propose(cluster.get(leader), TestCluster.barrier());
        assertThat(result.getClusterTimeMillis())
            .as("while %s is the leader", leader)
            .isBetween(reached, Instant.now().toEpochMilli() + READING_ERROR);
      }
    }
  }

  @Test
  void propose_leaderLacksMajorityOfClocks_waitsForThem(@TempDir Path directory) throws Exception {
    ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    BackgroundRunner timer = new BackgroundRunner(executor);
    MemberClocks clocks =
        new MemberClocks(Instant::now, System::nanoTime, () -> List.of("n2", "n3"));
    try (TestCluster cluster = new TestCluster(directory, 1).startAll();
        Peers peers = new Peers("n1", cluster.members(), Optional.empty())) {
      TestCluster.propose(cluster.get("n1"), TestCluster.barrier()); // waits for the bootstrap
      RatisServer ratis = cluster.get("n1").parts().ratis;
      ClockGatedLeadership leadership = new ClockGatedLeadership(ratis, clocks);
      try (ProposalDispatcher proposer =
          new ProposalDispatcher(
              FlowControl.create(
                  new LocalLogAppender(ratis.server(), ratis.group()),
                  leadership,
                  peers,
                  cluster.get("n1").parts().heartbeats,
                  () -> cluster.get("n1").store().applied().index(),
                  TestCluster.TIMEOUT,
                  timer),
              leadership,
              peers,
              timer,
              executor,
              TestCluster.TIMEOUT,
              new CommandLimits(BindingStore.LEVEL_SUPPORTED),
              new BootstrapGate(cluster.get("n1").store()))) {
        CompletableFuture<Result> result = proposer.propose(TestCluster.link("a"));
        assertThat(forward(proposer).getOutcome())
            .as("another member's proposal is returned for a retry")
            .isEqualTo(ProposeReply.Outcome.NOT_TAKEN);
        assertThat(result).isNotDone();

        long now = System.nanoTime();
        clocks.recordReading("n3", Instant.now().toEpochMilli(), now, now);
        assertThat(result.get(60, TimeUnit.SECONDS).getRevision()).isPositive();
        assertThat(forward(proposer).getOutcome()).isEqualTo(ProposeReply.Outcome.APPLIED);
      }
    } finally {
      timer.close();
    }
  }

  private static ProposeReply forward(ProposalDispatcher proposer) throws Exception {
    CompletableFuture<ProposeReply> reply = new CompletableFuture<>();
    proposer.appendForwarded(
        ProposeRequest.newBuilder()
            .setClient(FORWARDING_CLIENT)
            .setCall(1)
            .setCommand(TestCluster.barrier().toByteString())
            .build(),
        TestCluster.barrier(),
        reply::complete);
    return reply.get(60, TimeUnit.SECONDS);
  }
}
