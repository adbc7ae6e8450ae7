package bindery.leasequery.stats;

import bindery.v1.RequestorQuery;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the last query of each requestor address, for {@code bindery relay list}. When it is
 * full, it forgets the requestor that has been idle longest. Thread-safe.
 */
public final class LastQueries {
  static final int REQUESTORS_MAX = 10_000;

  @GuardedBy("this") private final Map<String, RequestorQuery> oldestFirst = new LinkedHashMap<>();

  synchronized void record(RequestorQuery query) {
    oldestFirst.remove(query.getRequestor());
    oldestFirst.put(query.getRequestor(), query);
    if (oldestFirst.size() > REQUESTORS_MAX) {
      oldestFirst.remove(oldestFirst.keySet().iterator().next());
    }
  }

  /** Returns the queries, oldest first and without the node's name. */
  public synchronized List<RequestorQuery> list() {
    return List.copyOf(oldestFirst.values());
  }
}
