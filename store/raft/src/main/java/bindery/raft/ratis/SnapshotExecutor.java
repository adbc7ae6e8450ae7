package bindery.raft.ratis;

import bindery.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/**
 * Takes this node's Raft snapshots, one at a time, on a thread of its own. Thread-safe.
 *
 * <p>Ratis's own snapshot requests are not used. They run on the apply thread, so queries wait for
 * the flush, and a lagging follower takes no snapshot until it has applied its backlog. They also
 * purge the log by entry count only.
 *
 * <p>A snapshot can overlap with the installation of a checkpoint, so the state machine must keep
 * the newer of the two.
 */
final class SnapshotExecutor {
  private static final long IDLE_SECONDS = 1;

  private final RaftServer server;
  private final RaftGroupId group;
  private final Executor worker; // needs no shutdown: its thread exits when idle

  SnapshotExecutor(RaftServer server, RaftGroupId group) {
    this.server = server;
    this.group = group;
    worker =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DaemonThreads("raft-snapshot-" + server.getId()));
  }

  /**
   * Flushes the store, purges the log and returns the last entry that the snapshot covers. The
   * future fails after the timeout, but a flush that has begun continues.
   */
  CompletableFuture<Long> take(Duration timeout) {
    return CompletableFuture.supplyAsync(this::takeNow, worker)
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private long takeNow() {
    try {
      return server.getDivision(group).getStateMachine().takeSnapshot();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
