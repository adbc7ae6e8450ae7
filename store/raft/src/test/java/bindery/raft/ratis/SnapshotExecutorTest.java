package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.AppliedListener;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.store.model.AppliedIndex;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotExecutorTest {
  // The timeouts of the early requests expire while later ones are running.
  @Test
  @Tag("slow")
  void take_earlierRequestTimeoutExpires_stillSucceeds(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica node = cluster.get("n1");
      SnapshotExecutor executor =
          new SnapshotExecutor(
              ReplicaParts.of(node).ratis.server(), ReplicaParts.of(node).ratis.group());
      Duration shortTimeout = Duration.ofSeconds(2);
      long startNanos = System.nanoTime();
      while (System.nanoTime() - startNanos < shortTimeout.toNanos()) {
        take(node, executor, shortTimeout);
      }
      while (System.nanoTime() - startNanos < 2 * shortTimeout.toNanos()) {
        take(node, executor, TestCluster.TIMEOUT);
      }
    }
  }

  @Test
  @Tag("slow")
  void take_followerHasABacklog_doesNotWaitForIt(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      Replica leader = cluster.get(cluster.leader());
      Replica follower = cluster.get(cluster.follower());
      CompletableFuture<Boolean> fed = new CompletableFuture<>();
      CompletableFuture<Boolean> finished = new CompletableFuture<>();
      follower
          .store()
          .addListener(
              new AppliedListener(
                  index -> {
                    fed.join();
                    finished.copy().completeOnTimeout(false, 200, TimeUnit.MILLISECONDS).join();
                  }));
      try {
        for (int i = 0; i < 200; i++) {
          TestCluster.propose(leader, TestCluster.paddedCommand(64 << 10));
        }
        long last = leader.status().applied().index();
        RaftLog log = ReplicaParts.of(follower).ratis.log();
        await().atMost(TestCluster.TIMEOUT).until(() -> log.getLastCommittedIndex() >= last);
        long blockedAt = follower.store().applied().index();
        fed.complete(true);
        await()
            .atMost(TestCluster.TIMEOUT)
            .until(() -> follower.store().applied().index() > blockedAt + 1);

        AppliedIndex flushed =
            follower.snapshot().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(flushed.index()).isGreaterThan(blockedAt).isLessThan(last);
      } finally {
        fed.complete(true);
        finished.complete(true);
      }
    }
  }

  private static void take(Replica node, SnapshotExecutor executor, Duration timeout)
      throws Exception {
    TestCluster.propose(node, TestCluster.barrier());
    assertThat(executor.take(timeout)).succeedsWithin(TestCluster.TIMEOUT);
  }
}
