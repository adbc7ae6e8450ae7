package bindery.query;

import bindery.model.LeaseKey;
import bindery.store.BindingKey;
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
 * The bindings that are still to be told to one requestor: each once, however often it changed.
 *
 * <p>Bounded, alone and together with those of all others: where a requestor takes less than
 * happens, what is here is forgotten, and what has changed is to be looked up in the rows again.
 * Any thread.
 */
final class PendingBindings implements AutoCloseable {
  /** The most bindings and lost leases together. */
  static final int SIZE_MAX = 16_384;

  /** The most that all requestors of a node may have together, save {@link #SHARE} of each. */
  static final int TOTAL_MAX = 32 * SIZE_MAX;

  /** What a requestor may always have. */
  static final int SHARE = 64;

  /**
   * A binding to be told.
   *
   * @param key which one
   * @param revision a snapshot must hold it to tell it
   * @param lost leases that it had, and may have again
   * @param cltt the exchange that ended the last of them, seconds since 2000
   * @param untilMillis until when nothing was known of it: all is told up to then if it is the
   *     oldest here; cluster time, milliseconds since 1970
   */
  record Item(BindingKey key, long revision, Set<LeaseKey> lost, long cltt, long untilMillis) {
    private Item and(Item later) {
      Set<LeaseKey> both = lost;
      if (!lost.containsAll(later.lost)) {
        both = new HashSet<>(lost);
        both.addAll(later.lost);
      }
      return new Item(
          key,
          Math.max(revision, later.revision),
          both,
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
   * None yet.
   *
   * @param total what all requestors of the node have, counted by each of these
   */
  PendingBindings(AtomicInteger total) {
    this.total = total;
  }

  /** Adds a binding, or what was lost of one that is there. */
  synchronized void add(
      BindingKey key, long revision, Collection<LeaseKey> lost, long cltt, long untilMillis) {
    addFound(key, revision, lost, cltt, untilMillis);
    if (size > SIZE_MAX || (size > SHARE && total.get() > TOTAL_MAX)) {
      overrun(untilMillis);
    }
  }

  /** Returns true if a scan may add another binding. It leaves most of the room to live changes. */
  synchronized boolean hasRoom() {
    return size < SHARE / 2 || (size < SIZE_MAX / 16 && total.get() < TOTAL_MAX / 2);
  }

  /**
   * Adds a binding for a scan. An overrun here would restart the scan at the same place forever.
   */
  synchronized void addFound(
      BindingKey key, long revision, Collection<LeaseKey> lost, long cltt, long untilMillis) {
    if (isClosed) {
      return;
    }
    if (overrunMillis.isPresent()) {
      overrun(untilMillis); // the next scan must start early enough to find this one again
      return;
    }
    Item fresh = new Item(key, revision, Set.copyOf(lost), cltt, untilMillis);
    Item held = items.get(key);
    Item both = held == null ? fresh : held.and(fresh);
    items.put(key, both);
    resize(both.size() - (held == null ? 0 : held.size()));
  }

  @GuardedBy("this") private void resize(int by) {
    size += by;
    total.addAndGet(by);
  }

  /**
   * Forgets all: what has changed since then is to be looked up.
   *
   * @param untilMillis until when all was known, cluster time in milliseconds since 1970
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
   * Takes notes again, if something was forgotten.
   *
   * @return since when changes are to be looked up, milliseconds since 1970; empty if nothing was
   *     forgotten
   */
  synchronized OptionalLong takeOverrun() {
    OptionalLong since = overrunMillis;
    overrunMillis = OptionalLong.empty();
    return since;
  }

  /** The next binding, taken out; null if there is none. */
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

  /** How many bindings there are. */
  synchronized int count() {
    return items.size();
  }

  /** Whether nothing is to be told or looked up. */
  synchronized boolean isEmpty() {
    return items.isEmpty() && overrunMillis.isEmpty();
  }

  /** Forgets all, and takes nothing any more. */
  @Override
  public synchronized void close() {
    isClosed = true;
    items.clear();
    resize(-size);
  }
}
