package bindery.leasequery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the open connections, limits their number, and picks the idle ones to close. A closed
 * connection counts until its queries have ended, so that reconnecting cannot pile up queries.
 *
 * <p>Up to {@code max-connections} plus {@code max-waiting} may be open; {@link SlotQueue} decides
 * which of them are answered. While more than {@code max-connections} are open, the longest-idle
 * ones are closed (RFC 5460 7.4). Active leasequery subscriptions are counted apart.
 *
 * <p>Thread-safe.
 */
final class Connections {
  /** Whether a new connection may stay. */
  enum Admission {
    /** It may. */
    ADMITTED,
    /** The wait queue is full (S-03, T-24). */
    FULL,
    /** Its address has used up its share of the wait queue. */
    REQUESTOR_FULL,
    /** The rest of the wait queue is reserved for other requestors. */
    KEPT_FOR_OTHERS,
    /** The server is stopping. */
    STOPPING
  }

  /** For whom the last slot, and the end of the wait queue, is reserved. */
  enum KeptFor {
    /** For nobody: only one host may connect. */
    NOBODY,
    /** For an address that has none. */
    ANOTHER_ADDRESS,
    /** For another entry of the list: one host of a prefix may have any number of addresses. */
    ANOTHER_ENTRY
  }

  /** What a connection is doing. */
  enum Activity {
    /** It is in a TLS handshake, receives a message, or has a query outstanding. */
    BUSY,
    /** It waits for the requestor's next query. */
    IDLE,
    /** It has no more work and is being closed. */
    CLOSING,
    /** It serves an active leasequery. */
    SUBSCRIBED
  }

  private static final class Member {
    final ConnectionHandler connection;
    final InetAddress address;
    final String entry;
    Activity activity = Activity.BUSY;
    long idleNanos;

    Member(ConnectionHandler connection, String entry) {
      this.connection = connection;
      this.address = connection.requestor().getAddress();
      this.entry = entry;
    }
  }

  private final LeasequeryLimits limits;

  @GuardedBy("this") private final Map<ConnectionHandler, Member> members = new HashMap<>();

  // Longest idle first.
  @GuardedBy("this") private final Set<Member> idle = new LinkedHashSet<>();

  // These three count the connections that are not subscriptions.
  @GuardedBy("this") private int open;

  @GuardedBy("this") private final Map<InetAddress, Integer> openByAddress = new HashMap<>();

  @GuardedBy("this") private final Map<String, Integer> openByEntry = new HashMap<>();

  @GuardedBy("this") private final Map<InetAddress, Integer> subscribedByAddress = new HashMap<>();

  @GuardedBy("this") private int closing;

  @GuardedBy("this") private boolean isClosed;

  Connections(LeasequeryLimits limits) {
    this.limits = limits;
  }

  /**
   * Registers a new connection, if the limits allow it.
   *
   * @param rule the entry that matches the requestor
   * @param reservedFor for whom the end of the wait queue is reserved
   */
  synchronized Admission add(
      ConnectionHandler connection, RequestorRule rule, KeptFor reservedFor) {
    Member member = new Member(connection, AccessList.network(rule.from()));
    int own = openByAddress.getOrDefault(member.address, 0);
    int free = limits.maxOpen() - open;
    if (isClosed) {
      return Admission.STOPPING;
    }
    if (free <= 0) {
      return Admission.FULL;
    }
    if (own >= limits.maxOpen(rule)) {
      return Admission.REQUESTOR_FULL;
    }
    int reserved = limits.waiting().reserved();
    boolean hasItsShare =
        switch (reservedFor) {
          case NOBODY -> false;
          case ANOTHER_ADDRESS -> own > 0;
          case ANOTHER_ENTRY -> openByEntry.getOrDefault(member.entry, 0) >= reserved;
        };
    if (hasItsShare && free <= reserved) {
      return Admission.KEPT_FOR_OTHERS;
    }
    members.put(connection, member);
    count(member);
    return Admission.ADMITTED;
  }

  /** Records what a connection is doing now. */
  synchronized void update(ConnectionHandler connection, Activity activity) {
    Member member = members.get(connection);
    if (member != null && member.activity != activity) {
      uncount(member);
      member.activity = activity;
      count(member);
    }
  }

  /** Counts a connection as a subscription, unless its address already has {@code limit}. */
  synchronized boolean subscribe(ConnectionHandler connection, int limit) {
    if (subscribedByAddress.getOrDefault(connection.requestor().getAddress(), 0) >= limit) {
      return false;
    }
    update(connection, Activity.SUBSCRIBED);
    return true;
  }

  /** Returns whether more than {@code max-connections} are open and not yet being closed. */
  synchronized boolean isOverLimit() {
    return open - closing > limits.maxConnections();
  }

  /** Closes the longest-idle connections that are over the limit and past their grace period. */
  void evictIdle() {
    List<ConnectionHandler> evicted = new ArrayList<>();
    synchronized (this) {
      long now = System.nanoTime();
      while (isOverLimit() && !idle.isEmpty()) {
        Member oldest = idle.iterator().next();
        if (now - oldest.idleNanos <= limits.waiting().idleGrace().toNanos()) {
          break;
        }
        update(oldest.connection, Activity.CLOSING);
        evicted.add(oldest.connection);
      }
    }
    evicted.forEach(ConnectionHandler::evict);
  }

  /** Forgets a connection that is closed and has no query left. */
  synchronized void remove(ConnectionHandler connection) {
    Member gone = members.remove(connection);
    if (gone != null) {
      uncount(gone);
    }
    notifyAll();
  }

  @GuardedBy("this") private void count(Member member) {
    if (member.activity == Activity.SUBSCRIBED) {
      subscribedByAddress.merge(member.address, 1, Integer::sum);
      return;
    }
    open++;
    openByAddress.merge(member.address, 1, Integer::sum);
    openByEntry.merge(member.entry, 1, Integer::sum);
    if (member.activity == Activity.CLOSING) {
      closing++;
    } else if (member.activity == Activity.IDLE) {
      member.idleNanos = System.nanoTime();
      idle.add(member);
    }
  }

  @GuardedBy("this") private void uncount(Member member) {
    if (member.activity == Activity.SUBSCRIBED) {
      decrement(subscribedByAddress, member.address);
      return;
    }
    open--;
    decrement(openByAddress, member.address);
    decrement(openByEntry, member.entry);
    if (member.activity == Activity.CLOSING) {
      closing--;
    }
    idle.remove(member);
  }

  /** Lowers a count by one, and removes it when it reaches zero. */
  static <K> void decrement(Map<K, Integer> counts, K key) {
    counts.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
  }

  /** Returns all connections, including those that wait and subscriptions. */
  synchronized List<ConnectionHandler> all() {
    return List.copyOf(members.keySet());
  }

  /** Refuses new connections from now on, and returns the existing ones. */
  synchronized List<ConnectionHandler> close() {
    isClosed = true;
    return all();
  }

  /** Waits until no connection is left; returns false on timeout. */
  synchronized boolean awaitNone(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!members.isEmpty()) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return false;
      }
      wait(left / 1_000_000, (int) (left % 1_000_000));
    }
    return true;
  }
}
