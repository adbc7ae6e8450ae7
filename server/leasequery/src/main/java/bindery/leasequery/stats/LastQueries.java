package bindery.leasequery.stats;

import bindery.v1.RequestorQuery;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Remembers the last query of each requestor address, for {@code bindery relay list} and the health
 * checks, and the last addresses that were refused. When it is full, it forgets the requestor that
 * has been idle longest. Thread-safe.
 */
public final class LastQueries {
  static final int REQUESTORS_MAX = 10_000;

  private static final int UNLISTED_MAX = 16;

  private record Entry(Supplier<RequestorQuery> query, long answeredMillis) {
    RequestorQuery format() {
      return query.get().toBuilder().setAnsweredMillis(answeredMillis).build();
    }
  }

  @GuardedBy("this") private final Map<InetAddress, Entry> oldestFirst = new LinkedHashMap<>();

  // Separate, so that a scan cannot displace the listed requestors.
  @GuardedBy("this") private final Map<InetAddress, Long> unlistedMillis = new LinkedHashMap<>();

  /**
   * Records a query, which is formatted only if it is ever listed.
   *
   * @param answeredMillis when its answer was complete; 0 if it failed
   */
  synchronized void record(
      InetAddress requestor, Supplier<RequestorQuery> query, long answeredMillis) {
    Entry previous = oldestFirst.remove(requestor);
    oldestFirst.put(
        requestor,
        new Entry(
            query,
            answeredMillis == 0 && previous != null ? previous.answeredMillis : answeredMillis));
    trim(oldestFirst, REQUESTORS_MAX);
  }

  /** Records a message of a running query, which is listed only if the requestor has no other. */
  synchronized void recordProgress(
      InetAddress requestor, Supplier<RequestorQuery> query, long millis) {
    Entry previous = oldestFirst.get(requestor);
    oldestFirst.put(requestor, new Entry(previous == null ? query : previous.query, millis));
    trim(oldestFirst, REQUESTORS_MAX);
  }

  /** Records that an address was refused because it is not in the access list. */
  public synchronized void recordUnlisted(InetAddress address) {
    unlistedMillis.remove(address);
    unlistedMillis.put(address, System.currentTimeMillis());
    trim(unlistedMillis, UNLISTED_MAX);
  }

  private static void trim(Map<InetAddress, ?> map, int sizeMax) {
    if (map.size() > sizeMax) {
      map.remove(map.keySet().iterator().next());
    }
  }

  /** Returns the queries, oldest first and without the node's name. */
  public List<RequestorQuery> list() {
    List<Entry> entries;
    synchronized (this) {
      entries = List.copyOf(oldestFirst.values());
    }
    return entries.stream().map(Entry::format).toList();
  }

  /** Returns the last addresses that were refused since this time of the wall clock. */
  public synchronized List<String> unlistedSince(long millis) {
    return unlistedMillis.entrySet().stream()
        .filter(entry -> entry.getValue() >= millis)
        .map(entry -> NetUtil.toAddressString(entry.getKey()))
        .toList();
  }
}
