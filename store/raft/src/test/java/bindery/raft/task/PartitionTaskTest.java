package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.model.HostPort;
import bindery.raft.DroppingProxy;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.raft.model.ReplicaOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a leader whose Raft port is blocked. {@code deploy/fault} covers cuts between two hosts.
 */
final class PartitionTaskTest {
  private static ReplicaOptions withProxyAtN1(ReplicaOptions options, DroppingProxy proxy) {
    return options.identity().node().equals("n1") ? proxy.inFrontOf(options) : options;
  }

  // Only n1 starts elections by itself, so any other leader is the result of a transfer.
  private static ReplicaOptions onlyN1Elects(ReplicaOptions options) {
    return options.identity().node().equals("n1")
        ? options
        : TestCluster.withElectionTimeout(TestCluster.TIMEOUT.multipliedBy(10), options);
  }

  @Test
  @Tag("slow")
  void run_followersCannotConnectToTheLeader_transfersLeadership(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3);
        DroppingProxy proxy =
            new DroppingProxy(HostPort.parse(cluster.members().get(0).address()).port())) {
      cluster.with(options -> onlyN1Elects(withProxyAtN1(options, proxy))).startAll();
      assertThat(cluster.leader()).isEqualTo("n1");

      proxy.drop();

      for (String follower : List.of("n2", "n3")) {
        Replica replica = cluster.get(follower);
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(() -> assertThat(replica.status().leader()).isIn("n2", "n3"));
        assertThat(TestCluster.propose(replica, TestCluster.link(follower)).getRevision())
            .isPositive();
        assertThat(replica.barrier()).succeedsWithin(TestCluster.TIMEOUT);
      }
      assertThat(cluster.failures()).isEmpty();
    }
  }
}
