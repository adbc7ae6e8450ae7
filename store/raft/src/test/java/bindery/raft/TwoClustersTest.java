package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.model.Bytes;
import bindery.store.StoreView;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node with data beside a second cluster of the same name, which lists that node. */
final class TwoClustersTest {
  @Test
  @Tag("slow")
  void singleNode_othersCreateAClusterWithoutIt_keepsLeadingItsOwn(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      Path data = cluster.dataDirectory("n1");
      cluster.with(options -> TestCluster.asSingleNodeCluster(options, TestCluster.NAME, data));
      TestCluster.propose(cluster.start("n1"), TestCluster.link("a"));
      cluster.stop("n1");
      cluster.with(options -> options).start("n2");
      cluster.start("n3");
      // Their term is then above that of n1.
      for (String leader : new String[] {"n2", "n3", "n2", "n3"}) {
        cluster.makeLeader(leader);
      }
      TestCluster.propose(cluster.get("n3"), TestCluster.link("other"));
      Bytes incarnation = incarnation(cluster.get("n3"));

      cluster.with(options -> TestCluster.asSingleNodeCluster(options, TestCluster.NAME, data));
      Replica n1 = cluster.start("n1");
      TestCluster.propose(n1, TestCluster.link("b"));

      await()
          .during(Duration.ofSeconds(4))
          .atMost(TestCluster.TIMEOUT)
          .until(() -> n1.status().leader().equals("n1"));
      TestCluster.propose(n1, TestCluster.link("c"));
      assertThat(TestCluster.links(n1)).containsExactlyInAnyOrder("a", "b", "c");
      assertThat(incarnation(cluster.get("n3"))).as("no loss is reported").isEqualTo(incarnation);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static Bytes incarnation(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.incarnation();
    }
  }
}
