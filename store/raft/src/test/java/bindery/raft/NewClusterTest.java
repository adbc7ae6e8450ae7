package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.model.PinnedRevision;
import bindery.raft.model.ReplicaOptions;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.Schema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a new cluster applies every command at the level of this version. */
@Tag("slow")
final class NewClusterTest {
  // One proposal waits at the later leader, and the other is forwarded to it.
  @Test
  void proposalsBeforeTheFirstElection_areAppliedAfterTheBootstrap(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2)) {
      List<CompletableFuture<PinnedRevision>> proposals = new ArrayList<>();
      proposals.add(cluster.start("n1").pinRevision());
      proposals.add(cluster.start("n2").pinRevision());

      for (CompletableFuture<PinnedRevision> proposal : proposals) {
        PinnedRevision pinned = proposal.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        cluster.get("n1").awaitApplied(pinned.revision(), TestCluster.TIMEOUT).join();
        assertThat(cluster.get("n1").pinnedView(pinned).map(StoreView::level))
            .hasValue(Schema.LEVEL_SUPPORTED);
      }
    }
  }

  // The leader needs the old member's vote, and so has seen its heartbeat before the bootstrap.
  @Test
  void memberOfAnOldVersion_doesNotLowerTheLevel_andStopsWithReason(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).with(NewClusterTest::withOldN3)) {
      cluster.start("n1");
      cluster.start("n3");

      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.failures().containsKey("n3"));

      assertThat(cluster.failures()).containsOnlyKeys("n3");
      assertThat(cluster.failures().get("n3"))
          .contains("requires cluster level " + Schema.LEVEL_SUPPORTED, "only levels up to 10");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> level(cluster.get("n1")) == Schema.LEVEL_SUPPORTED);
    }
  }

  private static ReplicaOptions withOldN3(ReplicaOptions options) {
    if (!options.identity().node().equals("n3")) {
      return options;
    }
    StoreOptions store = options.store();
    return TestCluster.withElectionTimeout(
        TestCluster.TIMEOUT,
        TestReplicaOptions.with(
            options, new StoreOptions(store.cacheBytes(), store.memtableBytes(), 10)));
  }

  private static int level(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.level();
    }
  }
}
