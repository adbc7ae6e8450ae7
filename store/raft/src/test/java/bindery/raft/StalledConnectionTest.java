package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.ratis.RatisServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests networks in which heartbeats pass, but votes, log entries or their replies do not. */
final class StalledConnectionTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
  // Ratis runs this hook after a follower has appended a request's entries, and before it replies.
  private static final String BEFORE_REPLY = "RaftServerImpl.appendEntries.logComplete";

  @Test
  @Tag("slow")
  void election_firewallForgotIdleConnections_succeeds(@TempDir Path directory) throws Exception {
    try (ProxiedCluster network = new ProxiedCluster(directory)) {
      TestCluster cluster = network.start(ELECTION_TIMEOUT);
      // A node connects to the others when it asks for their votes.
      for (String node : List.of("n1", "n2", "n3")) {
        cluster.makeLeader(node);
      }
      // Longer than the interval of peer heartbeats, whose connections must survive.
      Duration idle = Duration.ofMillis(2_500);
      await()
          .during(idle.plusMillis(500))
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.failures().isEmpty());
      network.forEachProxy(proxy -> proxy.forgetConnections(idle));

      cluster.crash("n3");

      assertThat(TestCluster.propose(cluster.get("n1"), TestCluster.link("a")).getRevision())
          .isPositive();
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void leader_largeEntryReachesNoFollower_stepsDown(@TempDir Path directory) throws Exception {
    try (ProxiedCluster network = new ProxiedCluster(directory)) {
      TestCluster cluster = network.start(ELECTION_TIMEOUT);
      String leader = cluster.leader();
      Replica follower = cluster.get(leader.equals("n1") ? "n2" : "n1");
      network.forEachProxy(DroppingProxy::dropLargeWrites);

      var unused = cluster.get(leader).propose(TestCluster.paddedCommand(24 << 10));

      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> assertThat(follower.status().leader()).isNotIn(leader, ""));
      assertThat(TestCluster.propose(follower, TestCluster.link("a")).getRevision()).isPositive();
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void newLeader_onlyFollowersFirstReplyIsLost_becomesReady(@TempDir Path directory)
      throws Exception {
    try (ProxiedCluster network = new ProxiedCluster(directory)) {
      TestCluster cluster = network.start(ELECTION_TIMEOUT);
      cluster.makeLeader("n1");
      cluster.awaitApplied(
          TestCluster.propose(cluster.get("n1"), TestCluster.barrier()).getRevision());
      cluster.stop("n3");
      RatisServer follower = cluster.get("n1").parts().ratis;
      long oldTerm = follower.term();
      AtomicBoolean isLost = new AtomicBoolean();
      CodeInjectionForTesting.put(
          BEFORE_REPLY,
          (node, unusedPeer, unusedArguments) -> {
            if (node.toString().equals("n1")
                && follower.log().getLastEntryTermIndex().getTerm() > oldTerm
                && !isLost.getAndSet(true)) {
              network.proxy("n1").closeConnections();
            }
            return true;
          });

      cluster.makeLeader("n2");

      await().atMost(TestCluster.TIMEOUT).untilTrue(isLost);
      assertThat(TestCluster.propose(cluster.get("n2"), TestCluster.link("a")).getRevision())
          .isPositive();
    } finally {
      CodeInjectionForTesting.remove(BEFORE_REPLY);
    }
  }
}
