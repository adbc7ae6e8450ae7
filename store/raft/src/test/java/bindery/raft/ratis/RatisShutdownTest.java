package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.AppliedListener;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class RatisShutdownTest {
  private static final int BACKLOG_ENTRIES = 20;

  @Test
  void close_followerHasABacklog_closesTheLogBeforeTheStore(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      Replica leader = cluster.get(cluster.leader());
      String name = cluster.follower();
      Replica follower = cluster.get(name);
      RaftLog log = ReplicaParts.of(follower).ratis.log();
      CompletableFuture<Boolean> fed = new CompletableFuture<>();
      AtomicLong applied = new AtomicLong();
      follower
          .store()
          .addListener(
              new AppliedListener(
                  index -> {
                    fed.join();
                    // Paces the follower, so that it still applies when its port has closed.
                    new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 50, TimeUnit.MILLISECONDS)
                        .join();
                    applied.set(index);
                  }));
      long last;
      try {
        for (int i = 0; i < BACKLOG_ENTRIES; i++) {
          TestCluster.propose(leader, TestCluster.link("link" + i));
        }
        last = leader.status().applied().index();
        await().until(() -> log.getLastCommittedIndex() >= last);
      } finally {
        fed.complete(true);
      }

      cluster.stop(name);

      assertThat(applied).hasValueGreaterThanOrEqualTo(last);
      assertThat(log.isOpened()).isFalse();
    }
  }
}
