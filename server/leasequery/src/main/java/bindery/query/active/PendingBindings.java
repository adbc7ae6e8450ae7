package bindery.query.active;

import bindery.model.LeaseKey;
import bindery.store.row.BindingKey;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Queues the changed bindings that still have to be sent to one subscriber, and merges repeated
 * changes of a binding.
 *
 * <p>The size is bounded per subscriber and per node. On overrun the queue is cleared, and the
 * changes must be found again by scanning the history and the bindings, as after a reconnect.
 * Thread-safe.
 *
 * <p>A slow subscriber thus gets only the latest state, as RFC 7653 allows, and may get zero
 * lifetimes for a lease that it never saw.
 */
final class PendingBindings implements AutoCloseable {
  /** The limit per subscriber, counting bindings and lost leases. */
  static final int SIZE_MAX = 16_384;

  /** The limit for all subscribers of a node, apart from {@link #GUARANTEED_SIZE} each. */
  static final int TOTAL_MAX = 32 * SIZE_MAX;

  /** The size that a subscriber may always use. */
  static final int GUARANTEED_SIZE = 64;

  /**
   * A binding that has to be sent.
   *
   * @param revision the lowest snapshot revision that has the change
   * @param lost leases that the binding lost, and may have regained
   * @param cltt the time of the exchange that ended the last of them, in seconds since 2000
   * @param untilMillis the cluster time before the first change, in milliseconds since 1970; if
   *     this is the oldest item, all changes up to then were sent
   */
  record Item(BindingKey key, long revision, Set<LeaseKey> lost, long cltt, long untilMillis) {
    private Item merge(Item later) {
      Set<LeaseKey> merged = lost;
      if (!lost.containsAll(later.lost)) {
        merged = new HashSet<>(lost);
        merged.addAll(later.lost);
      }
      return new Item(
          key,
          Math.max(revision, later.revision),
          merged,
          Math.max(cltt, later.cltt),
          Math.min(untilMillis, later.untilMillis));
    }

    private int size() {
      return 1 + lost.size();
    }
  }

  private final AtomicInteger total;

  @GuardedBy("this") private final Map<BindingKey, Item> items = new LinkedHashMap<>();

  @GuardedBy("this") private int size;

  @GuardedBy("this") private OptionalLong overrunMillis = OptionalLong.empty();

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates an empty queue.
   *
   * @param total the size of all queues of the node, which each queue updates
   */
  PendingBindings(AtomicInteger total) {
    this.total = total;
  }

  /**
   * Adds a binding, or merges it with the queued item. Triggers an overrun if a limit is exceeded.
   */
  synchronized void add(
      BindingKey key, long revision, Collection<LeaseKey> lost, long cltt, long untilMillis) {
    addFromScan(key, revision, lost, cltt, untilMillis);
    if (size > SIZE_MAX || (size > GUARANTEED_SIZE && total.get() > TOTAL_MAX)) {
      overrun(untilMillis);
    }
  }

  /**
   * Returns true if a scan may add another binding. Most of the capacity is left to live changes.
   */
  synchronized boolean hasScanCapacity() {
    return size < GUARANTEED_SIZE / 2 || (size < SIZE_MAX / 16 && total.get() < TOTAL_MAX / 2);
  }

  /**
   * Adds a binding for a scan. An overrun here would restart the scan at the same place forever.
   */
  synchronized void addFromScan(
      BindingKey key, long revision, Collection<LeaseKey> lost, long cltt, long untilMillis) {
    if (isClosed) {
      return;
    }
    if (overrunMillis.isPresent()) {
      overrun(untilMillis); // the next scan must start early enough to find this one again
      return;
    }
    Item added = new Item(key, revision, Set.copyOf(lost), cltt, untilMillis);
    Item existing = items.get(key);
    Item merged = existing == null ? added : existing.merge(added);
    items.put(key, merged);
    resize(merged.size() - (existing == null ? 0 : existing.size()));
  }

  @GuardedBy("this") private void resize(int delta) {
    size += delta;
    total.addAndGet(delta);
  }

  /**
   * Drops all items and records from when the store must be scanned.
   *
   * @param untilMillis no earlier change is missing; cluster time in milliseconds since 1970
   */
  synchronized void overrun(long untilMillis) {
    long oldest = Math.min(untilMillis, overrunMillis.orElse(Long.MAX_VALUE));
    for (Item item : items.values()) {
      oldest = Math.min(oldest, item.untilMillis);
    }
    items.clear();
    resize(-size);
    overrunMillis = OptionalLong.of(oldest);
  }

  /**
   * Clears the overrun state, so that items are accepted again.
   *
   * @return the time from which to scan, in milliseconds since 1970; empty if there was no overrun
   */
  synchronized OptionalLong takeOverrun() {
    OptionalLong since = overrunMillis;
    overrunMillis = OptionalLong.empty();
    return since;
  }

  synchronized @Nullable Item poll() {
    Iterator<Item> first = items.values().iterator();
    if (!first.hasNext()) {
      return null;
    }
    Item next = first.next();
    first.remove();
    resize(-next.size());
    return next;
  }

  synchronized int count() {
    return items.size();
  }

  /** Returns true if no item is queued and no overrun is pending. */
  synchronized boolean isEmpty() {
    return items.isEmpty() && overrunMillis.isEmpty();
  }

  /** Drops all items and ignores further ones. */
  @Override
  public synchronized void close() {
    isClosed = true;
    items.clear();
    resize(-size);
  }
}
