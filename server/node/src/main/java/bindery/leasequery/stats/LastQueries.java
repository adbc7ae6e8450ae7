package bindery.leasequery.stats;

import bindery.v1.RequestorQuery;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Remembers the last query of each requestor address, for {@code bindery relay list}. When it is
 * full, it forgets the requestor that has been idle longest. Thread-safe.
 */
public final class LastQueries {
  static final int REQUESTORS_MAX = 10_000;

  @GuardedBy("this") private final Map<InetAddress, Supplier<RequestorQuery>> oldestFirst = new LinkedHashMap<>();

  /** Records a query, which is formatted only if it is ever listed. */
  synchronized void record(InetAddress requestor, Supplier<RequestorQuery> query) {
    oldestFirst.remove(requestor);
    oldestFirst.put(requestor, query);
    if (oldestFirst.size() > REQUESTORS_MAX) {
      oldestFirst.remove(oldestFirst.keySet().iterator().next());
    }
  }

  /** Returns the queries, oldest first and without the node's name. */
  public List<RequestorQuery> list() {
    List<Supplier<RequestorQuery>> queries;
    synchronized (this) {
      queries = List.copyOf(oldestFirst.values());
    }
    return queries.stream().map(Supplier::get).toList();
  }
}
