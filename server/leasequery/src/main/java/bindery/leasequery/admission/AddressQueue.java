package bindery.leasequery.admission;

import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Orders waiting requests by address. An address enters at the place that the age of its query
 * gives it, and moves to the end each time it is served.
 *
 * <p>The order of the calls would not do: after an election, each event loop queues all of its
 * queries at once, so the oldest query of one loop would follow the newest of the other. Not
 * thread-safe.
 *
 * @param <T> a request
 */
final class AddressQueue<T> {
  private record Turn(long nanos, long serial) implements Comparable<Turn> {
    @Override
    public int compareTo(Turn other) {
      return Long.signum(nanos == other.nanos ? serial - other.serial : nanos - other.nanos);
    }
  }

  private final Map<InetAddress, Turn> turns = new HashMap<>();
  private final TreeMap<Turn, Set<T>> requests = new TreeMap<>();
  private long serial;

  /** Adds a request whose query arrived at a time of {@link System#nanoTime}. */
  void add(InetAddress address, long arrivalNanos, T request) {
    Turn turn = turns.computeIfAbsent(address, unused -> new Turn(arrivalNanos, serial++));
    requests.computeIfAbsent(turn, unused -> new LinkedHashSet<>()).add(request);
  }

  /** Removes a request; returns false if it was not queued. */
  boolean remove(InetAddress address, T request) {
    Turn turn = turns.get(address);
    Set<T> own = turn == null ? null : requests.get(turn);
    if (own == null || !own.remove(request)) {
      return false;
    }
    if (own.isEmpty()) {
      requests.remove(turns.remove(address));
    }
    return true;
  }

  /** Moves the remaining requests of an address after all others. */
  void moveToEnd(InetAddress address) {
    Turn turn = turns.get(address);
    if (turn != null) {
      Turn last = new Turn(requests.lastKey().nanos(), serial++);
      turns.put(address, last);
      requests.put(last, Objects.requireNonNull(requests.remove(turn)));
    }
  }

  /** Returns the requests of each address, oldest first, beginning with the next address. */
  Collection<Set<T>> inOrder() {
    return requests.values();
  }

  boolean isEmpty() {
    return turns.isEmpty();
  }
}
