package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.base.BackgroundRunner;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.model.Bytes;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.raft.model.PinnedRevision;
import bindery.raft.task.JobDriverTest;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.tool.StoreDigest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashSnapshotCacheTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final BackgroundRunner timer = new BackgroundRunner("timer");

  @AfterEach
  void stop() {
    timer.close();
  }

  private static Command pinCommand(long token) {
    return Command.newBuilder().setLevel(1).setBarrier(Barrier.newBuilder().setKeep(token)).build();
  }

  private HashSnapshotCache newCache(BindingStore store, Duration retention) {
    return new HashSnapshotCache(store, new AppliedIndexWaiters(0), timer, retention);
  }

  private static BindingStore open(Path directory) {
    return BindingStore.open(directory, new StoreOptions(8L << 20, 1L << 20));
  }

  @Test
  void pin_thirdSnapshot_closesTheFirst(@TempDir Path directory) {
    try (BindingStore store = open(directory.resolve("store"));
        HashSnapshotCache cache = newCache(store, TIMEOUT)) {
      for (int i = 1; i <= 3; i++) {
        store.apply(1, i, pinCommand(10 + i));
        cache.pin(10 + i);
      }
      assertThat(cache.find(new PinnedRevision(11, 1))).isEmpty();
      assertThat(cache.find(new PinnedRevision(12, 2)).orElseThrow().revision()).isEqualTo(2);
      StoreView last = cache.find(new PinnedRevision(13, 3)).orElseThrow();
      assertThat(cache.find(new PinnedRevision(13, 2))).isEmpty();

      cache.clear();
      assertThat(cache.find(new PinnedRevision(13, 3))).isEmpty();
      assertThatThrownBy(last::level).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void pin_retentionElapsed_releasesSnapshot(@TempDir Path directory) {
    try (BindingStore store = open(directory.resolve("store"));
        HashSnapshotCache cache = newCache(store, Duration.ofMillis(50))) {
      store.apply(1, 1, pinCommand(7));
      cache.pin(7);
      await().atMost(TIMEOUT).until(() -> cache.find(new PinnedRevision(7, 1)).isEmpty());
    }
  }

  @Test
  void pin_afterClose_keepsNothing(@TempDir Path directory) {
    try (BindingStore store = open(directory.resolve("store"))) {
      HashSnapshotCache cache = newCache(store, TIMEOUT);
      cache.close();
      store.apply(1, 1, pinCommand(7));
      cache.pin(7);
      assertThat(cache.find(new PinnedRevision(7, 1))).isEmpty();
    }
  }

  @Test
  void read_viewClosedMeanwhile_continuesUnlessCancelled(@TempDir Path directory) {
    try (BindingStore store = open(directory.resolve("store"));
        HashSnapshotCache cache = newCache(store, TIMEOUT)) {
      store.apply(1, 1, TestCluster.link("edge"));
      cache.pin(7);
      StoreView view = cache.find(new PinnedRevision(7, 1)).orElseThrow();
      AtomicInteger cancelChecks = new AtomicInteger();
      StoreDigest content =
          StoreDigest.read(
              view,
              () -> {
                cancelChecks.incrementAndGet();
                cache.clear();
                return false;
              });
      assertThat(cancelChecks).hasPositiveValue();
      assertThat(content.links()).isEqualTo(1);
      assertThat(content.revision()).isEqualTo(1);

      store.apply(1, 2, pinCommand(8));
      cache.pin(8);
      StoreView next = cache.find(new PinnedRevision(8, 2)).orElseThrow();
      assertThatThrownBy(() -> StoreDigest.read(next, () -> true))
          .isInstanceOf(CancellationException.class);
    }
  }

  @Test
  @Tag("slow")
  void hash_threeMembersUnderLoad_matchesAtPinnedRevision(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      AtomicBoolean stopped = new AtomicBoolean();
      AtomicInteger batches = new AtomicInteger();
      Replica leader = cluster.get(cluster.leader());
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; !stopped.get(); i++) {
                  feed(leader, i);
                  batches.incrementAndGet();
                }
              },
              TestThreads.NEW_THREAD);
      try {
        Set<Bytes> hashes = new HashSet<>();
        for (int round = 1; round <= 3; round++) {
          int batchesMin = round * 5;
          await()
              .atMost(TestCluster.TIMEOUT)
              .until(() -> batches.get() >= batchesMin || load.isDone());
          PinnedRevision pinned = cluster.get("n" + round).pinRevision().get(60, TimeUnit.SECONDS);
          Set<StoreDigest> contents = new HashSet<>();
          for (Replica replica : cluster.running().values()) {
            replica.awaitApplied(pinned.revision(), TIMEOUT).get();
            contents.add(StoreDigest.read(replica.pinnedView(pinned).orElseThrow(), () -> false));
          }
          assertThat(contents).as("at revision %s", pinned.revision()).hasSize(1);
          StoreDigest content = contents.iterator().next();
          assertThat(content.revision()).isEqualTo(pinned.revision());
          assertThat(content.bindings()).isPositive();
          assertThat(content.sources()).isEqualTo(1);
          hashes.add(content.hash());
        }
        assertThat(hashes).as("the store kept changing").hasSize(3);
      } finally {
        stopped.set(true);
        load.get(60, TimeUnit.SECONDS);
      }
      assertThat(cluster.failures()).isEmpty();
    }
  }

  // A different batch of 500 clients each time.
  private static void feed(Replica replica, int batch) {
    try {
      JobDriverTest.feed(replica, batch + 1L, batch * 500, 500, 1_750_000_000L + batch);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  @Tag("slow")
  void pinnedView_afterCheckpointInstall_isEmpty(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3).with(TestCluster::withEarlyPurge).startAll()) {
      PinnedRevision pinned = cluster.get("n1").pinRevision().get(60, TimeUnit.SECONDS);
      cluster.awaitApplied(pinned.revision());
      assertThat(cluster.get("n3").pinnedView(pinned)).isPresent();
      cluster.stop("n3");
      cluster.purgeLog();
      cluster.start("n3");
      cluster.awaitApplied(cluster.get(cluster.leader()).status().committedIndex());
      assertThat(cluster.get("n3").pinnedView(pinned)).isEmpty();
      assertThat(cluster.get("n1").pinnedView(pinned)).isPresent();
    }
  }

  @Test
  void awaitApplied_timeout_fails(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      assertThatThrownBy(
              () ->
                  cluster
                      .get("n1")
                      .awaitApplied(1_000_000, Duration.ofMillis(100))
                      .get(60, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(TimeoutException.class);
    }
  }
}
