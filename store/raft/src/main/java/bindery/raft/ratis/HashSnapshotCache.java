package bindery.raft.ratis;

import bindery.base.BackgroundRunner;
import bindery.raft.model.PinnedRevision;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds store snapshots that were requested through the log, so that all nodes can hash the same
 * revision. At most two are held, for a minute each, because a snapshot keeps deleted rows on disk.
 * Thread-safe, except for {@link #pin}.
 *
 * <p>A restart or the installation of a checkpoint loses the snapshots.
 */
public final class HashSnapshotCache implements AutoCloseable {
  static final int SNAPSHOTS_MAX = 2;

  public static final Duration RETENTION = Duration.ofSeconds(60);

  private static final Logger LOG = LoggerFactory.getLogger(HashSnapshotCache.class);

  private final BindingStore store;
  private final AppliedIndexWaiters waiters;
  private final BackgroundRunner timer;
  private final Duration retention;

  @GuardedBy("this") private final Deque<Pinned> snapshots = new ArrayDeque<>();

  @GuardedBy("this") private boolean closed;

  private record Pinned(long token, StoreView view) {}

  public HashSnapshotCache(
      BindingStore store, AppliedIndexWaiters waiters, BackgroundRunner timer, Duration retention) {
    this.store = store;
    this.waiters = waiters;
    this.timer = timer;
    this.retention = retention;
  }

  /**
   * Pins a snapshot of the store. Must run on the apply thread, so that the snapshot matches the
   * last applied entry. A failure affects only the requester, so it is logged and not thrown.
   */
  void pin(long token) {
    try {
      add(new Pinned(token, store.view()));
    } catch (RuntimeException e) {
      LOG.warn(
          "event=rows-not-kept cannot pin a store snapshot for bindery hash at entry {}:"
              + " {}; this node cannot report its hash; run the command again",
          store.applied().index(),
          e.toString(),
          e);
    }
  }

  private synchronized void add(Pinned next) {
    if (closed) {
      next.view().close();
      return;
    }
    snapshots.addLast(next);
    if (snapshots.size() > SNAPSHOTS_MAX) {
      snapshots.removeFirst().view().close();
    }
    try {
      var unused = timer.schedule("hash-snapshot-release", retention, () -> release(next));
    } catch (RejectedExecutionException e) {
      release(next); // stopping
    }
  }

  private synchronized void release(Pinned old) {
    if (snapshots.remove(old)) {
      old.view().close();
    }
  }

  public synchronized Optional<StoreView> find(PinnedRevision requested) {
    return snapshots.stream()
        .filter(pinned -> pinned.token() == requested.token())
        .map(Pinned::view)
        .filter(view -> view.revision() == requested.revision())
        .findFirst();
  }

  public CompletableFuture<Void> awaitApplied(long revision, Duration timeout) {
    CompletableFuture<Void> applied = waiters.await(revision);
    return applied
        .copy()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, failure) -> waiters.remove(revision, applied));
  }

  synchronized void clear() {
    snapshots.forEach(pinned -> pinned.view().close());
    snapshots.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    clear();
  }
}
