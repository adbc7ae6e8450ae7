package bindery.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import bindery.raft.model.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a new leader is elected promptly after the leader stops. */
@Tag("slow")
class FastElectionTriggerTest {
  // The followers' election timeout is at least ten minutes.
  private static TestCluster onlyFirstElects(Path directory) throws Exception {
    TestCluster cluster =
        new TestCluster(directory, 3)
            .with(
                options ->
                    options.identity().node().equals("n1")
                        ? options
                        : TestCluster.withElectionTimeout(Duration.ofMinutes(10), options))
            .startAll();
    assertThat(cluster.get("n1").status().leader()).isEqualTo("n1");
    return cluster;
  }

  @Test
  void leaderStops_newLeaderIsElectedBeforeElectionTimeout(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = onlyFirstElects(directory)) {
      cluster.stop("n1");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  cluster.running().values().stream()
                      .anyMatch(replica -> replica.status().role() == ReplicaStatus.Role.LEADER));
      assertThat(TestCluster.propose(cluster.get("n2"), TestCluster.link("after")).getRevision())
          .isPositive();
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void followerStops_leaderAndTermStay(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = onlyFirstElects(directory)) {
      long term = cluster.get("n1").status().term();
      cluster.stop("n2");
      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.lastSeenMillis("n3", "n2") > 3_000);
      assertThat(cluster.get("n3").status().leader()).isEqualTo("n1");
      assertThat(cluster.get("n1").status().term()).isEqualTo(term);
    }
  }
}
