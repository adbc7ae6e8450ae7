package bindery.leasequery.admission;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tracks the open TCP connections, limits their number, and picks the idle ones to close. A closed
 * connection counts until its queries have ended, so that reconnecting cannot pile up queries.
 *
 * <p>Up to {@code max-connections} plus {@code max-waiting} may be open; {@link SlotQueue} decides
 * which of them are answered. While more than {@code max-connections} are open, the longest-idle
 * ones are closed (RFC 5460 7.4). Active leasequery subscriptions are counted separately. A
 * connection that waits for its PROXY header is <i>pending</i>, and counts as open.
 *
 * <p>Thread-safe.
 */
public final class ConnectionRegistry {
  public enum Admission {
    ADMITTED,
    /** The wait queue is full (S-03, T-24). */
    FULL,
    /** Its address has used up its share of the wait queue. */
    REQUESTOR_FULL,
    /** The rest of the wait queue is reserved for other requestors. */
    KEPT_FOR_OTHERS,
    STOPPING
  }

  /** For whom the last slot, and the end of the wait queue, is reserved. */
  enum ReservedFor {
    /** Nobody, because only one host may connect. */
    NOBODY,
    /** An address that has no slot. */
    ANOTHER_ADDRESS,
    /** Another access list entry, because one host in a prefix can use any number of addresses. */
    ANOTHER_ENTRY
  }

  public enum Activity {
    /** In a TLS handshake, receiving a message, or answering a query. */
    BUSY,
    /** Waiting for the next query. */
    IDLE,
    /** Being closed, with no query left. */
    CLOSING,
    /** Serving an active leasequery. */
    SUBSCRIBED
  }

  private static final class TrackedConnection {
    final Connection connection;
    final InetAddress address;
    final String entry;
    Activity activity = Activity.BUSY;
    long idleNanos;

    TrackedConnection(Connection connection, String entry) {
      this.connection = connection;
      this.address = connection.requestor().address();
      this.entry = entry;
    }
  }

  private final LeasequeryLimits limits;
  private final LongSupplier nanos;

  @GuardedBy("this") private final Map<Connection, TrackedConnection> connections = new HashMap<>();

  @GuardedBy("this") private final Set<Channel> pending = new HashSet<>();

  // Longest idle first.
  @GuardedBy("this") private final Set<TrackedConnection> idle = new LinkedHashSet<>();

  // These three count the connections that are not subscriptions.
  @GuardedBy("this") private int open;

  @GuardedBy("this") private final Map<InetAddress, Integer> openByAddress = new HashMap<>();

  @GuardedBy("this") private final Map<String, Integer> openByEntry = new HashMap<>();

  @GuardedBy("this") private final Map<InetAddress, Integer> subscribedByAddress = new HashMap<>();

  @GuardedBy("this") private int closing;

  @GuardedBy("this") private boolean isClosed;

  public ConnectionRegistry(LeasequeryLimits limits, LongSupplier nanos) {
    this.limits = limits;
    this.nanos = nanos;
  }

  /** Registers a connection whose requestor is not known yet, if the total limit allows it. */
  public synchronized Admission addPending(Channel channel) {
    if (isClosed) {
      return Admission.STOPPING;
    }
    if (free() <= 0) {
      return Admission.FULL;
    }
    pending.add(channel);
    return Admission.ADMITTED;
  }

  public synchronized void removePending(Channel channel) {
    if (pending.remove(channel)) {
      notifyAll();
    }
  }

  public synchronized List<Channel> pending() {
    return List.copyOf(pending);
  }

  @GuardedBy("this") private int free() {
    return limits.maxOpen() - open - pending.size();
  }

  /**
   * Registers a new or pending connection, if the limits allow it.
   *
   * @param rule the entry that matches the requestor
   * @param reservedFor for whom the end of the wait queue is reserved
   */
  public synchronized Admission add(
      Connection connection, RequestorRule rule, ReservedFor reservedFor) {
    TrackedConnection tracked = new TrackedConnection(connection, AccessList.network(rule.from()));
    int addressCount = openByAddress.getOrDefault(tracked.address, 0);
    removePending(connection.channel());
    int free = free();
    if (isClosed) {
      return Admission.STOPPING;
    }
    if (free <= 0) {
      return Admission.FULL;
    }
    if (addressCount >= limits.maxOpen(rule)) {
      return Admission.REQUESTOR_FULL;
    }
    int reserved = limits.waiting().reserved();
    boolean hasFullShare =
        switch (reservedFor) {
          case NOBODY -> false;
          case ANOTHER_ADDRESS -> addressCount > 0;
          case ANOTHER_ENTRY -> openByEntry.getOrDefault(tracked.entry, 0) >= reserved;
        };
    if (hasFullShare && free <= reserved) {
      return Admission.KEPT_FOR_OTHERS;
    }
    connections.put(connection, tracked);
    count(tracked);
    return Admission.ADMITTED;
  }

  public synchronized void update(Connection connection, Activity activity) {
    TrackedConnection tracked = connections.get(connection);
    if (tracked != null && tracked.activity != activity) {
      uncount(tracked);
      tracked.activity = activity;
      count(tracked);
    }
  }

  /** Counts a connection as a subscription, unless its address already has {@code limit}. */
  public synchronized boolean subscribe(Connection connection, int limit) {
    if (subscribedByAddress.getOrDefault(connection.requestor().address(), 0) >= limit) {
      return false;
    }
    update(connection, Activity.SUBSCRIBED);
    return true;
  }

  /** Returns whether more than {@code max-connections} are open and not yet being closed. */
  public synchronized boolean isOverLimit() {
    return open - closing > limits.maxConnections();
  }

  /** Closes the longest-idle connections that are over the limit and past their grace period. */
  public void evictIdle() {
    List<Connection> evicted = new ArrayList<>();
    synchronized (this) {
      long now = nanos.getAsLong();
      while (isOverLimit() && !idle.isEmpty()) {
        TrackedConnection oldest = idle.iterator().next();
        if (now - oldest.idleNanos <= limits.waiting().idleGrace().toNanos()) {
          break;
        }
        update(oldest.connection, Activity.CLOSING);
        evicted.add(oldest.connection);
      }
    }
    evicted.forEach(Connection::evict);
  }

  public synchronized void remove(Connection connection) {
    TrackedConnection removed = connections.remove(connection);
    if (removed != null) {
      uncount(removed);
    }
    notifyAll();
  }

  @GuardedBy("this") private void count(TrackedConnection tracked) {
    if (tracked.activity == Activity.SUBSCRIBED) {
      subscribedByAddress.merge(tracked.address, 1, Integer::sum);
      return;
    }
    open++;
    openByAddress.merge(tracked.address, 1, Integer::sum);
    openByEntry.merge(tracked.entry, 1, Integer::sum);
    if (tracked.activity == Activity.CLOSING) {
      closing++;
    } else if (tracked.activity == Activity.IDLE) {
      tracked.idleNanos = nanos.getAsLong();
      idle.add(tracked);
    }
  }

  @GuardedBy("this") private void uncount(TrackedConnection tracked) {
    if (tracked.activity == Activity.SUBSCRIBED) {
      decrement(subscribedByAddress, tracked.address);
      return;
    }
    open--;
    decrement(openByAddress, tracked.address);
    decrement(openByEntry, tracked.entry);
    if (tracked.activity == Activity.CLOSING) {
      closing--;
    }
    idle.remove(tracked);
  }

  static <K> void decrement(Map<K, Integer> counts, K key) {
    counts.computeIfPresent(key, (unused, count) -> count == 1 ? null : count - 1);
  }

  public synchronized List<Connection> all() {
    return List.copyOf(connections.keySet());
  }

  /** Refuses new connections from now on, and returns the existing ones. */
  public synchronized List<Connection> close() {
    isClosed = true;
    return all();
  }

  /** Waits until no connection is left; returns false on timeout. */
  public synchronized boolean awaitEmpty(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!connections.isEmpty() || !pending.isEmpty()) {
      long remaining = deadline - System.nanoTime();
      if (remaining <= 0) {
        return false;
      }
      wait(remaining / 1_000_000, (int) (remaining % 1_000_000));
    }
    return true;
  }
}
