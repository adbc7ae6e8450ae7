package bindery.watch;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.ChangeListener;
import bindery.store.model.ClusterTime;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.StoredLease;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's most recent lease changes in a ring buffer, in log order, for watch streams. It
 * holds at most {@value #CHANGES_MAX} changes, about 70 MiB. Thread-safe; readers block for new
 * changes.
 *
 * <p>The Raft log reaches further back, but contains the requested updates and not their results.
 */
final class LeaseChangeBuffer implements ChangeListener {
  static final int CHANGES_MAX = 100_000;

  /** A lease and its holder. Which of the client's bindings on a link has it is no change. */
  record LeaseState(
      BindingKey key,
      Set<Duid> relayIds,
      Set<RemoteId> remoteIds,
      Bytes hardwareAddress,
      StoredLease lease) {
    LeaseState(BindingKey key, BindingState state, StoredLease lease) {
      this(key.primary(), state.relayIds(), state.remoteIds(), state.hardwareAddress(), lease);
    }
  }

  /**
   * The effect of one log entry on one lease.
   *
   * @param beforeMillis the cluster time of the previous revision, in Unix milliseconds
   */
  record Change(
      long revision,
      long beforeMillis,
      LeaseKey lease,
      @Nullable LeaseState before,
      @Nullable LeaseState after) {}

  /**
   * Consecutive changes. Times are in Unix milliseconds.
   *
   * @param next the position of the next batch
   * @param revision the last revision that is complete with this batch
   * @param timeMillis the cluster time of that revision
   * @param newestMillis the cluster time of this node's newest revision
   */
  record Batch(
      List<Change> changes, long next, long revision, long timeMillis, long newestMillis) {}

  /** Thrown when the requested changes are no longer buffered. */
  static final class CompactedException extends Exception {
    private CompactedException(long requested, long first) {
      super(
          "compacted: this node no longer has the changes after revision "
              + requested
              + " (expected revision "
              + first
              + " or later); restart the watch with held set to get the current leases, or connect"
              + " to another node");
    }
  }

  private final int capacity;

  // Positions count from 0; position n is at index n modulo the length.
  @GuardedBy("this") private final Change[] changes;

  @GuardedBy("this") private long first;

  @GuardedBy("this") private long tail;

  // {@code Long.MAX_VALUE} until the first revision is known.
  @GuardedBy("this") private long compactedTo = Long.MAX_VALUE;

  @GuardedBy("this") private long revision;

  @GuardedBy("this") private long timeMillis;

  LeaseChangeBuffer() {
    this(CHANGES_MAX);
  }

  LeaseChangeBuffer(int capacity) {
    this.capacity = capacity;
    changes = new Change[capacity];
  }

  /** Starts buffering at this revision. */
  synchronized void begin(long atRevision, long atMillis) {
    if (compactedTo == Long.MAX_VALUE) {
      compactedTo = atRevision;
    }
    revision = Math.max(revision, atRevision);
    timeMillis = Math.max(timeMillis, atMillis);
  }

  @Override
  public void onApplied(long atRevision, long clusterTimeMillis, List<BindingChange> bindings) {
    synchronized (this) {
      if (clusterTimeMillis < timeMillis - ClusterTime.REWIND_MILLIS_MIN) {
        onReplaced(atRevision - 1); // watchers may have dropped leases that only seemed expired
        compactedTo = atRevision;
      }
      List<Change> merged = toLeaseChanges(atRevision, timeMillis, bindings);
      if (compactedTo == Long.MAX_VALUE) {
        compactedTo = atRevision - 1;
      }
      merged.forEach(this::add);
      revision = atRevision;
      timeMillis = clusterTimeMillis;
      notifyAll();
    }
  }

  @Override
  public synchronized void onReplaced(long atRevision) {
    first = tail;
    compactedTo = atRevision;
    revision = atRevision;
    notifyAll(); // waiting readers have missed the checkpoint's changes
  }

  @GuardedBy("this") private void add(Change change) {
    if (tail - first == capacity) {
      compactedTo = changeAt(first).revision();
      while (first < tail && changeAt(first).revision() == compactedTo) {
        first++; // evict whole log entries only
      }
    }
    changes[(int) (tail % capacity)] = change;
    tail++;
  }

  @GuardedBy("this") private Change changeAt(long position) {
    return changes[(int) (position % capacity)];
  }

  // A lease that moves between bindings is a single change.
  private static List<Change> toLeaseChanges(
      long revision, long beforeMillis, List<BindingChange> bindings) {
    Map<LeaseKey, Change> merged = new LinkedHashMap<>();
    for (BindingChange binding : bindings) {
      for (StoredLease lease : binding.before().storedLeases()) {
        merged.merge(
            lease.key(),
            new Change(
                revision,
                beforeMillis,
                lease.key(),
                new LeaseState(binding.key(), binding.before(), lease),
                null),
            (existing, added) ->
                new Change(revision, beforeMillis, lease.key(), added.before(), existing.after()));
      }
      for (StoredLease lease : binding.after().storedLeases()) {
        merged.merge(
            lease.key(),
            new Change(
                revision,
                beforeMillis,
                lease.key(),
                null,
                new LeaseState(binding.key(), binding.after(), lease)),
            (existing, added) ->
                new Change(revision, beforeMillis, lease.key(), existing.before(), added.after()));
      }
    }
    List<Change> effective = new ArrayList<>(merged.values());
    effective.removeIf(change -> change.before() != null && change.before().equals(change.after()));
    return effective;
  }

  /**
   * Returns the position of the first change after a revision.
   *
   * @throws CompactedException if some of those changes are no longer buffered
   */
  synchronized long positionAfter(long requested) throws CompactedException {
    if (requested < compactedTo) {
      throw new CompactedException(requested, compactedTo);
    }
    long from = first;
    long to = tail;
    while (from < to) {
      long middle = (from + to) >>> 1;
      if (changeAt(middle).revision() > requested) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }

  /** Wakes all readers to check for cancellation. */
  synchronized void wake() {
    notifyAll();
  }

  /**
   * Returns the next changes, waiting up to the timeout for one.
   *
   * @param deliveredRevision the revision up to which the reader has all changes
   * @param isCancelled checked at each {@link #wake}
   * @throws CompactedException if the changes are no longer buffered
   */
  synchronized Batch read(
      long position,
      long deliveredRevision,
      int limit,
      long waitMillis,
      BooleanSupplier isCancelled)
      throws CompactedException, InterruptedException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    long remainingMillis = waitMillis;
    while (position == tail
        && deliveredRevision >= compactedTo
        && remainingMillis > 0
        && !isCancelled.getAsBoolean()) {
      wait(remainingMillis);
      remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    }
    if (position < first || deliveredRevision < compactedTo) {
      throw new CompactedException(deliveredRevision, compactedTo);
    }
    List<Change> batch = new ArrayList<>();
    long next = position;
    while (next < tail && batch.size() < limit) {
      batch.add(changeAt(next++));
    }
    if (next == tail) {
      return new Batch(batch, next, revision, timeMillis, timeMillis);
    }
    Change nextChange = changeAt(next);
    return new Batch(batch, next, nextChange.revision() - 1, nextChange.beforeMillis(), timeMillis);
  }
}
