package bindery.raft.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Completes futures when this node has applied the log up to a given index.
 *
 * <p>A caller that gives up removes its future with {@link #remove}, so memory is bounded by the
 * number of callers. Thread-safe. Dependent actions run on the apply thread.
 */
public final class AppliedIndexWaiters {
  @GuardedBy("this") private final TreeMap<Long, List<CompletableFuture<Void>>> waiters = new TreeMap<>();

  @GuardedBy("this") private long appliedIndex;

  public AppliedIndexWaiters(long appliedIndex) {
    this.appliedIndex = appliedIndex;
  }

  public synchronized CompletableFuture<Void> await(long index) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    if (index <= appliedIndex) {
      future.complete(null);
    } else {
      waiters.computeIfAbsent(index, unused -> new ArrayList<>()).add(future);
    }
    return future;
  }

  public synchronized long appliedIndex() {
    return appliedIndex;
  }

  public synchronized void remove(long index, CompletableFuture<Void> future) {
    waiters.computeIfPresent(
        index,
        (key, futures) -> {
          futures.removeIf(other -> other == future);
          return futures.isEmpty() ? null : futures;
        });
  }

  public void advanceTo(long index) {
    List<CompletableFuture<Void>> due = new ArrayList<>();
    synchronized (this) {
      appliedIndex = Math.max(appliedIndex, index);
      Map<Long, List<CompletableFuture<Void>>> reached = waiters.headMap(index, true);
      reached.values().forEach(due::addAll);
      reached.clear();
    }
    due.forEach(future -> future.complete(null));
  }
}
