package bindery.admin.health;

import bindery.v1.RequestorQuery;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the requestors whose last query at this node failed, and that no node has answered instead.
 *
 * <p>A failed query alone is normal: routers retry, fail over, and ask for links that have no
 * clients. So any answer since {@link #ANSWER_AGE_MAX} before the failure excuses it. The other
 * members are asked only while a failure has no such answer. Times are by the wall clock. Not
 * thread-safe.
 */
final class FailedQueryTracker {
  private static final Duration ANSWER_AGE_MAX = Duration.ofMinutes(5);
  private static final Duration RETRY_TIME = Duration.ofMinutes(1);
  // The operator who mistypes a query on the node's host sees the error.
  private static final Set<String> OWN_HOST = Set.of("127.0.0.1", "::1");

  private final MemberQueryCollector members;
  // Both are by requestor, and hold only those whose last query failed.
  private final Map<String, Long> answeredMillis = new HashMap<>();
  private final Map<String, Long> failingSinceMillis = new HashMap<>();

  FailedQueryTracker(MemberQueryCollector members) {
    this.members = members;
  }

  /** Takes this node's last queries, and returns those whose requestors have had time to retry. */
  List<RequestorQuery> update(List<RequestorQuery> lastQueries, long nowMillis) {
    Map<String, RequestorQuery> failed = new LinkedHashMap<>();
    for (RequestorQuery query : lastQueries) {
      if (isFailure(query)
          && nowMillis - query.getEndMillis() < IdQueryTracker.QUERY_AGE_MAX.toMillis()) {
        failed.put(query.getRequestor(), query);
        recordAnswer(query);
      }
    }
    members.readReplies(this::recordAnswer);
    answeredMillis.keySet().retainAll(failed.keySet());
    failed.values().removeIf(this::isExcused);
    failingSinceMillis.keySet().retainAll(failed.keySet());
    failed.keySet().forEach(requestor -> failingSinceMillis.putIfAbsent(requestor, nowMillis));
    if (!failed.isEmpty()) {
      members.request();
    }
    return failed.values().stream()
        .filter(
            query ->
                nowMillis - failingSinceMillis.getOrDefault(query.getRequestor(), nowMillis)
                    >= RETRY_TIME.toMillis())
        .toList();
  }

  private void recordAnswer(RequestorQuery query) {
    answeredMillis.merge(query.getRequestor(), query.getAnsweredMillis(), Math::max);
  }

  private boolean isExcused(RequestorQuery query) {
    return query.getEndMillis() - answeredMillis.getOrDefault(query.getRequestor(), 0L)
        <= ANSWER_AGE_MAX.toMillis();
  }

  private static boolean isAnswered(RequestorQuery query) {
    return query.getOutcome().equals("answered") || query.getOutcome().equals("empty");
  }

  private static boolean isFailure(RequestorQuery query) {
    // This is the right answer for a router that checks a spoofed source address.
    boolean isForeignAddress =
        query.getQuery().startsWith("address ") && query.getStatus().startsWith("NotConfigured");
    return !isAnswered(query) && !isForeignAddress && !isFromOwnHost(query);
  }

  static boolean isFromOwnHost(RequestorQuery query) {
    return OWN_HOST.contains(query.getRequestor());
  }
}
