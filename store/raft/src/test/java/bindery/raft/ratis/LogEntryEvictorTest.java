package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.raft.AppliedListener;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.TestReplicaOptions;
import bindery.raft.model.ReplicaOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks with weak references how much of its log a node keeps on the heap. */
final class LogEntryEvictorTest {
  private static final int ENTRY_BYTES = 200 << 10;
  private static final int ENTRIES = 160;
  // The open segment, the two newest, the one being applied, and one not yet swept.
  private static final long RETAINED_BYTES_MAX = 5 * (4L << 20);

  @Test
  @Tag("slow")
  void follower_applyIsBlocked_retainsFewEntriesAndCatchesUp(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = start(directory)) {
      Replica leader = cluster.get(cluster.leader());
      Replica follower = cluster.get(cluster.follower());
      CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
      follower.store().addListener(new AppliedListener(index -> unblocked.join()));
      Retained retained = new Retained(follower);
      long last = 0;
      try {
        for (int i = 0; i < ENTRIES; i++) {
          last = TestCluster.propose(leader, TestCluster.paddedCommand(ENTRY_BYTES)).getRevision();
          retained.watchOnceWritten(last);
        }
        assertThat(follower.store().applied().index()).isLessThanOrEqualTo(last - ENTRIES + 1);
        retained.assertBounded();
      } finally {
        unblocked.complete(true);
      }
      TestCluster.propose(leader, TestCluster.link("after"));
      follower.barrier().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(TestCluster.links(follower)).contains("after");
      assertThat(cluster.failures()).isEmpty();
    }
  }

  // The term stays and nothing is fed, so the follower closes no segment during the replay.
  @Test
  @Tag("slow")
  void follower_replaysALongLog_retainsFewEntries(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = start(directory)) {
      Replica leader = cluster.get(cluster.leader());
      String follower = cluster.follower();
      long last = 0;
      for (int i = 0; i < ENTRIES; i++) {
        last = TestCluster.propose(leader, TestCluster.paddedCommand(ENTRY_BYTES)).getRevision();
      }
      cluster.awaitApplied(last);
      cluster.stop(follower);
      DurableFiles.delete(cluster.dataDirectory(follower).resolve("store"));

      Replica restarted = cluster.start(follower);
      Retained retained = new Retained(restarted);
      restarted.store().addListener(new AppliedListener(retained::watch));
      cluster.awaitApplied(last);
      retained.watch(last);
      retained.assertBounded();
      assertThat(cluster.failures()).isEmpty();
    }
  }

  @Test
  void close_duringRatisEviction_releasesTheDataDirectory(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      SegmentedRaftLog log = (SegmentedRaftLog) ReplicaParts.of(cluster.get("n1")).ratis.log();
      Field field = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
      field.setAccessible(true);
      ((AwaitToRun) field.get(log)).close();
      AtomicBoolean hasBegun = new AtomicBoolean();
      // Like Ratis's own eviction, but it reaches the lock only after the close has begun.
      AwaitToRun eviction =
          new AwaitToRun(
              "delayed",
              () -> {
                hasBegun.set(true);
                try {
                  new CountDownLatch(1).await(); // closing the cluster interrupts this
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
                log.writeLock().close();
              });
      field.set(log, eviction.start());
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () -> {
                eviction.signal();
                return hasBegun.get();
              });

      cluster.stop("n1");
      cluster.start("n1");

      assertThat(cluster.leader()).isEqualTo("n1");
    }
  }

  private static TestCluster start(Path directory) throws IOException {
    ReplicaOptions.Snapshots never = new ReplicaOptions.Snapshots(1L << 30, Duration.ofDays(1), 1);
    return new TestCluster(directory, 3)
        .with(
            options ->
                TestReplicaOptions.with(
                    TestCluster.withElectionTimeout(Duration.ofSeconds(2), options), never))
        .startAll();
  }

  /** Tracks which of a node's log entries are still reachable. */
  private static final class Retained {
    private final RaftLog log;
    private final Queue<WeakReference<LogEntryProto>> entries = new ConcurrentLinkedQueue<>();

    Retained(Replica node) {
      log = ReplicaParts.of(node).ratis.log();
    }

    void watchOnceWritten(long index) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> log.getFlushIndex() >= index);
      watch(index);
    }

    void watch(long index) {
      try {
        entries.add(new WeakReference<>(log.get(index)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void assertBounded() {
      System.gc();
      long reachable = entries.stream().filter(entry -> entry.get() != null).count();
      assertThat(reachable * ENTRY_BYTES).isPositive().isLessThanOrEqualTo(RETAINED_BYTES_MAX);
    }
  }
}
