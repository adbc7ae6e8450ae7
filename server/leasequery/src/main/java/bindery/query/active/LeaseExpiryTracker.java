package bindery.query.active;

import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.scan.StoredBinding;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds leases that have expired and reports each once, so that active leasequeries learn of
 * expiries, which have no log entry.
 *
 * <p>It periodically scans all bindings and queues those that expire before the next scan. These
 * are few, because clients renew long before expiry; if there are many, the next scan comes sooner.
 * The caller reports changes between scans. Times are seconds since 2000. Thread-safe.
 *
 * <p>Expiry is measured in cluster time, which an idle cluster advances every 5 s. So a report can
 * be up to 6 s late.
 */
final class LeaseExpiryTracker {
  private static final long SCAN_INTERVAL_SECONDS = 600;

  static final int QUEUE_CAPACITY = 100_000;

  /** A binding with a lease that expires at that time, unless it is renewed. */
  private record Expiry(long end, BindingKey key) {}

  private final int capacity;

  @GuardedBy("this") private final NavigableSet<Expiry> queue =
      new TreeSet<>(Comparator.comparingLong(Expiry::end).thenComparing(Expiry::key));

  @GuardedBy("this") private long nextScanAt = Long.MIN_VALUE;

  @GuardedBy("this") private long reportedUntil;

  LeaseExpiryTracker() {
    this(QUEUE_CAPACITY);
  }

  LeaseExpiryTracker(int capacity) {
    this.capacity = capacity;
  }

  /**
   * Returns the time up to which expiries are certain. A silent source's server may have renewed
   * its leases since.
   */
  static long knownUntil(StoreView view) {
    long now = view.clusterTime().second();
    return Math.min(now, view.silentSince().orElse(now));
  }

  void onChange(BindingChange change) {
    enqueue(change.nextEnd(), change.key());
  }

  // A full queue drops its latest expiry, and the next scan comes in time to find it again.
  private synchronized void enqueue(long end, BindingKey key) {
    if (end < nextScanAt && queue.add(new Expiry(end, key)) && queue.size() > capacity) {
      Expiry latest = queue.last();
      queue.remove(latest);
      nextScanAt = Math.min(nextScanAt, latest.end());
    }
  }

  /** Starts tracking; only later expiries are reported. */
  synchronized void start(StoreView view) {
    reset();
    reportedUntil = knownUntil(view);
  }

  /** Continues from an earlier time, after cluster time was set back. */
  synchronized void rewind(long now) {
    reset();
    reportedUntil = now;
  }

  /** Clears the queue and forces a new scan, for example after the store was replaced. */
  synchronized void reset() {
    queue.clear();
    nextScanAt = Long.MIN_VALUE;
  }

  /** Reports each binding that has lost leases by expiry since the last call. */
  void reportExpired(StoreView view, Consumer<BindingChange> listener) {
    long until = knownUntil(view);
    long from;
    synchronized (this) {
      from = reportedUntil;
    }
    if (isScanDue(until)) {
      scan(view, until, from, listener);
    }
    for (Expiry next = poll(until); next != null; next = poll(until)) {
      StoredBinding binding = view.binding(next.key()).orElse(null);
      if (binding == null) {
        continue;
      }
      reportBinding(binding, from, until, listener);
      enqueue(binding.row().nextEnd(until), binding.key());
    }
    synchronized (this) {
      reportedUntil = reportedUntil == from ? Math.max(from, until) : reportedUntil;
    }
  }

  private static void reportBinding(
      StoredBinding binding, long from, long until, Consumer<BindingChange> listener) {
    List<LeaseKey> expired = binding.row().endedBetween(from, until);
    if (!expired.isEmpty()) {
      listener.accept(expiryChange(binding, expired, until));
    }
  }

  private static BindingChange expiryChange(
      StoredBinding binding, List<LeaseKey> expired, long now) {
    BindingState before = binding.state();
    List<StoredLease> remaining =
        before.storedLeases().stream().filter(lease -> !expired.contains(lease.key())).toList();
    return new BindingChange(
        binding.key(),
        before,
        new BindingState(
            before.relayIds(), before.remoteIds(), before.hardwareAddress(), remaining),
        binding.row().cltt(),
        now);
  }

  private synchronized boolean isScanDue(long until) {
    return until >= nextScanAt;
  }

  private synchronized @Nullable Expiry poll(long until) {
    return queue.isEmpty() || queue.first().end() > until ? null : queue.pollFirst();
  }

  // Reports all expired leases, however many, and queues those that expire before the next scan.
  // Concurrent changes are queued too; each entry is checked against the store when it is due.
  private void scan(StoreView view, long until, long from, Consumer<BindingChange> listener) {
    long horizon = until + SCAN_INTERVAL_SECONDS;
    synchronized (this) {
      nextScanAt = horizon;
      queue.removeIf(expiry -> expiry.end() <= until); // the scan finds them again
    }
    try (BindingCursor rows = view.scan(new BindingSelector.All(List.of()), true, until)) {
      while (rows.next()) {
        long end = rows.row().nextEnd(from);
        if (end >= horizon) {
          continue;
        }
        BindingKey key = rows.key();
        if (end <= until) {
          view.binding(key).ifPresent(binding -> reportBinding(binding, from, until, listener));
          end = rows.row().nextEnd(until);
        }
        enqueue(end, key);
      }
    }
  }
}
