package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.base.Member;
import bindery.log.v1.Result;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.propose.ProposalDispatcher;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaTest {
  // For the tests that stop no member and leave no proposal in flight.
  @AutoClose private static TestCluster shared;

  @BeforeAll
  static void startSharedCluster(@TempDir Path directory) throws Exception {
    shared = new TestCluster(directory, 3);
    shared.startAll();
  }

  @Test
  void start_newSingleNode_leadsWithoutElectionTimeout(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 1)
            .with(options -> TestCluster.withElectionTimeout(Duration.ofHours(1), options))) {
      cluster.start("n1");

      assertThat(cluster.leader()).isEqualTo("n1");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("one"));
      assertThat(TestCluster.links(cluster.get("n1"))).contains("one");
    }
  }

  // Its machine was reinstalled for another cluster.
  @Test
  @Tag("slow")
  void memberAddress_reusedByAnotherCluster_stopsNoNode(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.makeLeader("n1");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  cluster.lastSeenMillis("n1", "n3") >= 0
                      && cluster.lastSeenMillis("n2", "n3") >= 0);
      cluster.stop("n3");
      cluster.with(
          options ->
              options.identity().node().equals("n3")
                  ? TestCluster.asSingleNodeCluster(options, "other", directory.resolve("other"))
                  : options);
      cluster.start("n3");
      TestCluster.propose(cluster.get("n3"), TestCluster.link("theirs"));
      // Leaves time for several heartbeats to that address.
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  cluster.lastSeenMillis("n1", "n3") > 4_000
                      && cluster.lastSeenMillis("n2", "n3") > 4_000);

      TestCluster.propose(cluster.get("n2"), TestCluster.link("ours"));
      assertThat(TestCluster.links(cluster.get("n1"))).contains("ours").doesNotContain("theirs");
      // A member can also restart while that node runs.
      cluster.stop("n2");
      cluster.start("n2");
      TestCluster.propose(cluster.get("n2"), TestCluster.link("again"));
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void propose_fromEachNode_isAppliedByAll() throws Exception {
    long last = -1;
    for (Replica replica : shared.running().values()) {
      Result result = TestCluster.propose(replica, TestCluster.barrier());
      assertThat(result.getRevision()).isGreaterThan(last);
      assertThat(result.getClusterTimeMillis()).isPositive();
      last = result.getRevision();
    }
    shared.awaitApplied(last);
    assertThat(shared.failures()).isEmpty();
  }

  @Test
  void propose_manyAtOnce_keepsTheirOrder() throws Exception {
    Replica follower = shared.get(shared.follower());
    TestCluster.propose(follower, TestCluster.barrier());
    List<CompletableFuture<Result>> results = new ArrayList<>();
    for (int i = 0; i < ProposalDispatcher.IN_FLIGHT_MAX; i++) {
      results.add(follower.propose(TestCluster.paddedCommand(1_000)));
    }
    List<Long> revisions = new ArrayList<>();
    for (CompletableFuture<Result> result : results) {
      revisions.add(result.get(60, TimeUnit.SECONDS).getRevision());
    }
    assertThat(revisions).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void propose_aboveInFlightLimit_isOverloaded(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      Replica alone = cluster.start("n1"); // no majority: proposals stay in flight
      List<CompletableFuture<Result>> pending = new ArrayList<>();
      for (int i = 0; i < ProposalDispatcher.IN_FLIGHT_MAX; i++) {
        pending.add(alone.propose(TestCluster.barrier()));
      }
      assertFails(alone.propose(TestCluster.barrier()), ProposalException.Kind.OVERLOADED);
      cluster.stop("n1");
      for (CompletableFuture<Result> result : pending) {
        assertFails(result, ProposalException.Kind.STOPPING);
      }
    }
  }

  @Test
  void propose_tooLarge_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica replica = cluster.get("n1");
      assertFails(
          replica.propose(TestCluster.paddedCommand(Replica.COMMAND_BYTES_MAX)),
          ProposalException.Kind.REFUSED);
      int overhead = TestCluster.paddedCommand(200_000).getSerializedSize() - 200_000;
      Result largest =
          TestCluster.propose(
              replica, TestCluster.paddedCommand(Replica.COMMAND_BYTES_MAX - overhead));
      assertThat(largest.getRevision()).isPositive();
    }
  }

  @Test
  void propose_leaderDies_succeedsWithNextLeader(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String first = cluster.leader();
      TestCluster.propose(cluster.get(first), TestCluster.barrier());
      cluster.crash(first);
      for (Replica replica : cluster.running().values()) {
        assertThat(TestCluster.propose(replica, TestCluster.barrier()).getRevision()).isPositive();
      }
      assertThat(cluster.leader()).isNotEqualTo(first);
    }
  }

  @Test
  void transferLeadership_toFollower_oldLeaderCanStillPropose(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String first = cluster.leader();
      String successor = cluster.follower();
      TestCluster.propose(cluster.get(first), TestCluster.barrier());
      cluster.makeLeader(successor);
      TestCluster.propose(cluster.get(first), TestCluster.barrier());
    }
  }

  @Test
  void propose_levelUnknown_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      assertFails(
          cluster.get("n1").propose(TestCluster.barrier().toBuilder().setLevel(99).build()),
          ProposalException.Kind.REFUSED);
    }
  }

  @Test
  @Tag("slow")
  void propose_withoutMajority_failsWithNoLeader(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).withShortTimeouts()) {
      Replica alone = cluster.start("n1");
      assertFails(alone.propose(TestCluster.barrier()), ProposalException.Kind.NO_LEADER);
    }
  }

  @Test
  @Tag("slow")
  void propose_atLeaderThatLosesItsMajority_isIndeterminate(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).withShortTimeouts().startAll()) {
      String leader = cluster.leader();
      List<String> others =
          cluster.running().keySet().stream().filter(node -> !node.equals(leader)).toList();
      Replica replica = cluster.get(leader);
      TestCluster.propose(replica, TestCluster.barrier());
      cluster.stop(others.get(0));
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(() -> cluster.stop(others.get(1)), TestThreads.NEW_THREAD);
      // A proposal is always in flight, so the one that fails was logged while the other member
      // stopped.
      AtomicReference<Throwable> failure = new AtomicReference<>();
      while (failure.get() == null) {
        replica
            .propose(TestCluster.barrier())
            .handle(
                (result, error) -> {
                  failure.set(error);
                  return result;
                })
            .get(60, TimeUnit.SECONDS);
      }
      assertThat(failure.get())
          .isInstanceOfSatisfying(
              ProposalException.class,
              proposalFailure ->
                  assertThat(proposalFailure.kind())
                      .isEqualTo(ProposalException.Kind.INDETERMINATE));
      stopped.get(60, TimeUnit.SECONDS);
    }
  }

  @Test
  void barrier_onFollower_seesEveryAcknowledgedWrite() throws Exception {
    Replica leader = shared.get(shared.leader());
    Replica follower = shared.get(shared.follower());
    for (int i = 0; i < 200; i++) {
      long written = TestCluster.propose(leader, TestCluster.barrier()).getRevision();
      ReadPoint point = follower.barrier().get(60, TimeUnit.SECONDS);
      assertThat(point.revision()).isGreaterThanOrEqualTo(written);
      try (StoreView view = follower.store().view()) {
        assertThat(view.revision()).isGreaterThanOrEqualTo(point.revision());
      }
    }
  }

  @Test
  void barrier_manyConcurrentCalls_shareRounds() throws Exception {
    Replica follower = shared.get(shared.follower());
    follower.barrier().get(60, TimeUnit.SECONDS);
    List<CompletableFuture<ReadPoint>> results = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      results.add(follower.barrier());
    }
    List<Long> revisions = new ArrayList<>();
    for (CompletableFuture<ReadPoint> point : results) {
      revisions.add(point.get(60, TimeUnit.SECONDS).revision());
    }
    assertThat(revisions).isSorted();
    assertThat(revisions.stream().distinct().count()).isLessThan(500);
  }

  // Otherwise a thousand queries would write a thousand entries.
  @Test
  void barrier_idleCluster_addsNoEntry() throws Exception {
    TestCluster.propose(shared.get(shared.leader()), TestCluster.barrier());
    long before = shared.get(shared.leader()).store().applied().index();
    int barriers = 0;
    for (Replica replica : shared.running().values()) {
      for (int i = 0; i < 100; i++, barriers++) {
        replica.barrier().get(60, TimeUnit.SECONDS);
      }
    }
    long added = shared.get(shared.leader()).store().applied().index() - before;

    // The periodic barrier still adds some.
    assertThat(added).isLessThan(barriers / 2);
  }

  // The leader's housekeeping corrects its list, as it does a moment after an addition.
  @Test
  void propose_leaderDoesNotListTheProposerYet_isRetried() throws Exception {
    Replica leader = shared.get(shared.leader());
    String follower = shared.follower();
    leader
        .parts()
        .peers
        .update(
            shared.members().stream().filter(member -> !member.name().equals(follower)).toList());

    assertThat(shared.get(follower).propose(TestCluster.barrier()))
        .succeedsWithin(TestCluster.TIMEOUT);
  }

  @Test
  void loggedBarrier_atEveryMember_appendsEntryWithItsClusterTime() throws Exception {
    for (Replica replica : shared.running().values()) {
      long before = replica.barrier().get(60, TimeUnit.SECONDS).revision();
      ReadPoint point = replica.loggedBarrier().get(60, TimeUnit.SECONDS);

      assertThat(point.revision()).isGreaterThan(before);
      try (StoreView view = replica.store().view()) {
        assertThat(view.clusterTimeMillis()).isGreaterThanOrEqualTo(point.clusterTimeMillis());
      }
    }
  }

  @Test
  @Tag("slow")
  void barrier_withoutMajority_timesOut(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).withShortTimeouts().startAll()) {
      String survivor = cluster.follower();
      cluster.get(survivor).barrier().get(60, TimeUnit.SECONDS);
      for (Member member : cluster.members()) {
        if (!member.name().equals(survivor)) {
          cluster.crash(member.name());
        }
      }
      assertFails(cluster.get(survivor).barrier(), ProposalException.Kind.NO_LEADER);
    }
  }

  @Test
  void barrier_closedReplica_failsInsteadOfHanging(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica replica = cluster.get("n1");
      cluster.stop("n1");

      assertThatThrownBy(() -> replica.barrier().get(60, TimeUnit.SECONDS))
          .isInstanceOf(java.util.concurrent.ExecutionException.class);
    }
  }

  @Test
  void barrier_idleNode_runsPeriodically(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica replica = cluster.get("n1");
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(
              () -> assertThat(replica.status().barrierAgeMillis()).isBetween(0L, 6_500L));
    }
  }

  @Test
  void close_thenStart_keepsEverything(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      long last = TestCluster.propose(cluster.get("n2"), TestCluster.barrier()).getRevision();
      cluster.stopAll();
      cluster.startAll();
      cluster.awaitApplied(last);
      assertThat(TestCluster.propose(cluster.get("n3"), TestCluster.barrier()).getRevision())
          .isGreaterThan(last);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void status_namesLeaderAndMembers() throws Exception {
    String leader = shared.leader();
    long last = TestCluster.propose(shared.get(leader), TestCluster.barrier()).getRevision();
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () -> {
              ReplicaStatus status = shared.get(leader).status();
              assertThat(status.role()).isEqualTo(ReplicaStatus.Role.LEADER);
              assertThat(status.term()).isPositive();
              assertThat(status.committedIndex()).isGreaterThanOrEqualTo(last);
              assertThat(status.logBytes()).isPositive();
              assertThat(status.members()).hasSize(3);
              assertThat(status.members())
                  .allSatisfy(
                      member -> {
                        assertThat(member.lastSeenMillis()).isBetween(0L, 5_000L);
                        if (!member.self()) {
                          assertThat(member.matchIndex()).isGreaterThanOrEqualTo(last);
                        }
                      });
            });
  }

  private static void assertFails(CompletableFuture<?> result, ProposalException.Kind kind) {
    assertThatThrownBy(() -> result.get(60, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            ProposalException.class, failure -> assertThat(failure.kind()).isEqualTo(kind));
  }
}
