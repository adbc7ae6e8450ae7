package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.store.AppliedIndex;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotRequestsTest {
  // The time of each of the first is over while one of the later is under way.
  @Test
  void take_timeOfAnEarlierOneIsOver_isTakenAllTheSame(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1).startAll()) {
      Replica node = cluster.get("n1");
      SnapshotRequests requests =
          new SnapshotRequests(node.parts().engine.server(), node.parts().engine.group());
      Duration shortly = Duration.ofSeconds(2);
      long begun = System.nanoTime();
      while (System.nanoTime() - begun < shortly.toNanos()) {
        take(node, requests, shortly);
      }
      while (System.nanoTime() - begun < 2 * shortly.toNanos()) {
        take(node, requests, TestCluster.PATIENCE);
      }
    }
  }

  @Test
  void take_followerHasABacklog_doesNotWaitForIt(@TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 3).startAll()) {
      Replica leader = cluster.get(cluster.leader());
      Replica follower = cluster.get(cluster.follower());
      CompletableFuture<Boolean> fed = new CompletableFuture<>();
      CompletableFuture<Boolean> over = new CompletableFuture<>();
      follower
          .store()
          .follow(
              new AppliedListener(
                  index -> {
                    fed.join();
                    over.copy().completeOnTimeout(false, 200, TimeUnit.MILLISECONDS).join();
                  }));
      try {
        for (int i = 0; i < 200; i++) {
          TestCluster.propose(leader, TestCluster.filling(64 << 10));
        }
        long last = leader.status().applied().index();
        RaftLog log = follower.parts().engine.log();
        await().atMost(TestCluster.PATIENCE).until(() -> log.getLastCommittedIndex() >= last);
        long blockedAt = follower.store().applied().index();
        fed.complete(true);
        await()
            .atMost(TestCluster.PATIENCE)
            .until(() -> follower.store().applied().index() > blockedAt + 1);

        AppliedIndex flushed =
            follower.snapshot().get(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(flushed.index()).isGreaterThan(blockedAt).isLessThan(last);
      } finally {
        fed.complete(true);
        over.complete(true);
      }
    }
  }

  private static void take(Replica node, SnapshotRequests requests, Duration most)
      throws Exception {
    TestCluster.propose(node, TestCluster.barrier());
    assertThat(requests.take(most)).succeedsWithin(TestCluster.PATIENCE);
  }
}
