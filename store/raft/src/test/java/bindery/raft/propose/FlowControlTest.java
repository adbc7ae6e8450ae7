package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Result;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ProposalPriority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocks the apply threads of real replicas, and checks what the leader still admits. */
@Tag("slow")
final class FlowControlTest {
  private static final int ENTRY_BYTES = 100 << 10;
  private static final int ENTRIES = 40;

  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final TestCluster cluster;

  FlowControlTest(@TempDir Path directory) throws IOException {
    cluster = new TestCluster(directory, 3);
  }

  @AfterEach
  void close() {
    unblocked.complete(null);
    cluster.close();
  }

  private Replica leader() {
    return cluster.get(cluster.leader());
  }

  private List<Replica> followers() {
    Replica leader = leader();
    return cluster.running().values().stream().filter(replica -> replica != leader).toList();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  // Waiters run on the apply thread.
  private void blockApply(Replica replica) throws Exception {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    long index = leader().status().committedIndex() + 3;
    var unused =
        ReplicaParts.of(replica)
            .waiters
            .await(index)
            .thenRun(
                () -> {
                  blocked.complete(null);
                  unblocked.join();
                });
    for (int i = 0; i < 3; i++) {
      TestCluster.propose(leader(), TestCluster.barrier());
    }
    get(blocked);
  }

  /** Blocks both followers, and lets the leader learn their positions. */
  private void blockFollowers() throws Exception {
    for (Replica follower : followers()) {
      blockApply(follower);
    }
    List<CompletableFuture<Result>> results = new ArrayList<>();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> {
              // Proposals also wait for those in flight, but such a queue drains by itself.
              long pending = results.stream().filter(result -> !result.isDone()).count();
              if (pending <= leader().flowControl().waiting()) {
                results.add(leader().propose(TestCluster.paddedCommand(ENTRY_BYTES)));
              }
              return leader().flowControl().waiting() > 2;
            });
  }

  private static List<CompletableFuture<Result>> propose(
      Replica through, int count, ProposalPriority priority) {
    List<CompletableFuture<Result>> results = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      results.add(through.propose(TestCluster.paddedCommand(ENTRY_BYTES), priority));
    }
    return results;
  }

  private void awaitWaiting(int count) {
    await().atMost(TestCluster.TIMEOUT).until(() -> leader().flowControl().waiting() >= count);
  }

  private static ProposalException failureOf(CompletableFuture<?> future) {
    return (ProposalException)
        assertThat(future)
            .failsWithin(TestCluster.TIMEOUT)
            .withThrowableOfType(ExecutionException.class)
            .havingCause()
            .isInstanceOf(ProposalException.class)
            .actual();
  }

  @Test
  void followersDoNotApply_forwardedFeedWaitsBarriersPassAndLiveGoesFirst() throws Exception {
    cluster.startAll();
    blockFollowers();
    int before = leader().flowControl().waiting();
    List<CompletableFuture<Result>> bulk = propose(followers().get(0), 20, ProposalPriority.BULK);
    awaitWaiting(before + 15);
    List<CompletableFuture<Result>> live = propose(followers().get(1), 4, ProposalPriority.LIVE);
    awaitWaiting(before + 20);

    long barrier = get(leader().loggedBarrier()).revision();
    assertThat(bulk.get(19)).isNotDone();
    assertThat(get(leader().barrier()).revision()).isGreaterThanOrEqualTo(barrier);

    unblocked.complete(null);
    assertThat(get(live.get(3)).getRevision()).isLessThan(get(bulk.get(19)).getRevision());
    assertThat(get(bulk.get(19)).getRevision()).isGreaterThan(barrier);
  }

  @Test
  void oneFollowerDoesNotApply_feedContinuesAndThatNodeReportsItsLag() throws Exception {
    cluster.withShortTimeouts().startAll();
    Replica stuck = followers().get(0);
    blockApply(stuck);

    for (int i = 0; i < ENTRIES; i++) {
      TestCluster.propose(leader(), TestCluster.paddedCommand(ENTRY_BYTES));
    }

    await().atMost(TestCluster.TIMEOUT).until(() -> stuck.status().applyLag().isBehind());
    await().atMost(TestCluster.TIMEOUT).until(() -> stuck.status().applyLag().entries() >= ENTRIES);
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () -> {
              ProposalException failure = failureOf(stuck.barrier());
              assertThat(failure.kind()).isEqualTo(ProposalException.Kind.BEHIND);
              assertThat(failure).hasMessageContaining("this node is behind");
            });

    unblocked.complete(null);
    await().atMost(TestCluster.TIMEOUT).until(() -> stuck.status().applyLag().entries() == 0);
    assertThat(stuck.status().applyLag().isBehind()).isFalse();
  }

  @Test
  void proposalWaitsTooLong_failsAsOverloadedAndIsNeverAppended() throws Exception {
    cluster.withShortTimeouts().startAll();
    blockFollowers();

    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () -> {
              ProposalException failure = failureOf(leader().propose(TestCluster.link("late")));
              assertThat(failure.kind()).isEqualTo(ProposalException.Kind.OVERLOADED);
              assertThat(failure).hasMessageContaining("check the apply lag");
            });

    unblocked.complete(null);
    TestCluster.propose(leader(), TestCluster.link("next"));
    assertThat(TestCluster.links(leader())).containsExactly("next");
  }
}
