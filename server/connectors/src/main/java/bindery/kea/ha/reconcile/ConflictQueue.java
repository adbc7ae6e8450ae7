package bindery.kea.ha.reconcile;

import bindery.kea.ha.state.HaContext;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.util.Plural;
import bindery.v1.Conflict;
import bindery.v1.LeaseKind;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the conflicts that the cluster has reported, until they are due for a lookup in Kea. Each
 * lease has one entry, with its latest conflict.
 *
 * <p>The queue is only in memory, because a reconciliation finds every difference again. So an
 * overflow only has to open a gap. Thread-safe.
 */
public final class ConflictQueue {
  /** The longest time for an update to reach the partner server; Kea times out after 10 s. */
  static final Duration PROPAGATION_DELAY = Duration.ofSeconds(12);

  // After this, the second of the conflicting updates is over, and Kea's state of it is final.
  private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

  /**
   * Holds one conflict.
   *
   * @param hasPropagated whether the update that caused it has had time to reach both servers
   * @param onNewerGrant runs if a correction has given the cluster a later grant; must not block
   */
  record Entry(
      LeaseKey key,
      Conflict conflict,
      long reportedNanos,
      long dueNanos,
      boolean hasPropagated,
      Runnable onNewerGrant) {}

  private final int capacity;
  private final HaContext context;

  // Each map has one delay, so its order of insertion is the order in which entries become due.
  @GuardedBy("this") private final Map<LeaseKey, Entry> fresh = new LinkedHashMap<>();

  @GuardedBy("this") private final Map<LeaseKey, Entry> postponed = new LinkedHashMap<>();

  public ConflictQueue(int capacity, HaContext context) {
    this.capacity = capacity;
    this.context = context;
  }

  /** Adds the conflict of one of Kea's updates, which cannot wait for room. */
  public void offer(Conflict conflict) {
    offer(conflict, () -> {});
  }

  synchronized void offer(Conflict conflict, Runnable onNewerGrant) {
    if (size() < capacity) {
      add(conflict, onNewerGrant);
    } else {
      context
          .gaps()
          .open("more than " + Plural.of(capacity, "lease") + " wait to be compared with Kea");
    }
  }

  /**
   * Adds a conflict even beyond the capacity. The caller must stop sending while the queue {@link
   * #isHalfFull}, so that only its items in flight can exceed it.
   */
  void add(Conflict conflict) {
    add(conflict, () -> {});
  }

  private synchronized void add(Conflict conflict, Runnable onNewerGrant) {
    LeaseKey key = keyOf(conflict.getKind(), conflict.getAddress(), conflict.getPrefixLength());
    Entry waiting = postponed.getOrDefault(key, fresh.get(key));
    if (waiting == null || !waiting.conflict().equals(conflict)) {
      postponed.remove(key);
      fresh.remove(key);
      long now = context.scheduler().nanoTime();
      fresh.put(key, new Entry(key, conflict, now, after(FIRST_DELAY), false, onNewerGrant));
    }
  }

  static LeaseKey keyOf(LeaseKind kind, ByteString octets, int prefixLength) {
    Ipv6Address address = Ipv6Address.of(octets.toByteArray());
    return kind == LeaseKind.PREFIX
        ? LeaseKey.ofPrefix(new Ipv6Prefix(address, prefixLength))
        : LeaseKey.ofAddress(address);
  }

  /** Puts an entry back for the propagation delay, unless its lease has a newer conflict. */
  synchronized void postpone(Entry entry) {
    if (!fresh.containsKey(entry.key())) {
      postponed.put(
          entry.key(),
          new Entry(
              entry.key(),
              entry.conflict(),
              entry.reportedNanos(),
              after(PROPAGATION_DELAY),
              true,
              entry.onNewerGrant()));
    }
  }

  private long after(Duration delay) {
    return context.scheduler().nanoTime() + delay.toNanos();
  }

  /** Returns whether a reconciliation must wait. The other half is left for Kea's updates. */
  synchronized boolean isHalfFull() {
    return 2L * size() >= capacity;
  }

  synchronized int size() {
    return fresh.size() + postponed.size();
  }

  /** Removes and returns at most {@code limit} entries that are due. */
  synchronized List<Entry> takeDue(int limit) {
    long now = context.scheduler().nanoTime();
    List<Entry> due = new ArrayList<>();
    for (Map<LeaseKey, Entry> entries : List.of(postponed, fresh)) {
      entries.values().stream()
          .takeWhile(entry -> now - entry.dueNanos() >= 0)
          .limit(limit - due.size())
          .forEach(due::add);
      due.forEach(entry -> entries.remove(entry.key()));
    }
    return due;
  }

  synchronized void clear() {
    fresh.clear();
    postponed.clear();
  }
}
