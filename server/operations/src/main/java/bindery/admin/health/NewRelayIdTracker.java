package bindery.admin.health;

import bindery.v1.RequestorQuery;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finds the requestors whose last query by relay-ID found nothing at this node. That happens to a
 * router that replaces another, because the leases keep the old relay-ID until they are renewed.
 *
 * <p>An empty answer implies that a source supplies other relay-IDs, or the node would have
 * withheld it. The finding ends when any node answers the requestor with leases, or after {@link
 * #AGE_MAX}. An empty answer by link ends it too: the router has applied the remedy, and only the
 * last of its links is visible here. If several nodes gave an empty answer, the last one reports
 * it. Times are by the wall clock. Not thread-safe.
 */
final class NewRelayIdTracker {
  private static final Duration AGE_MAX = Duration.ofDays(1);
  // A reply can have thousands of rows, and a router without customers is reported for a day.
  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(30);

  private record Answer(RequestorQuery query, boolean isLocal) {
    boolean hasLeases() {
      return query.getBindings() > 0;
    }

    boolean isEmptyBy(String type) {
      return query.getOutcome().equals("empty") && query.getQuery().startsWith(type + " ");
    }

    boolean isRelevant() {
      return hasLeases() || isEmptyBy("relay") || isEmptyBy("link");
    }
  }

  private final MemberQueryCollector members;
  // Holds only requestors that this node still remembers, so it has the same bound.
  private final Map<String, Answer> answerByRequestor = new LinkedHashMap<>();
  private long requestedMillis;

  NewRelayIdTracker(MemberQueryCollector members) {
    this.members = members;
  }

  /** Takes this node's last queries, and returns the queries by relay-ID that found nothing. */
  List<RequestorQuery> update(List<RequestorQuery> lastQueries, long nowMillis) {
    members.readReplies(query -> record(new Answer(query, /* isLocal= */ false)));
    lastQueries.forEach(query -> record(new Answer(query, /* isLocal= */ true)));
    answerByRequestor
        .keySet()
        .retainAll(
            lastQueries.stream().map(RequestorQuery::getRequestor).collect(Collectors.toSet()));
    List<RequestorQuery> empty =
        answerByRequestor.values().stream()
            .filter(answer -> answer.isLocal() && answer.isEmptyBy("relay"))
            .map(Answer::query)
            .filter(query -> nowMillis - query.getEndMillis() < AGE_MAX.toMillis())
            .toList();
    if (!empty.isEmpty() && Math.abs(nowMillis - requestedMillis) >= REQUEST_INTERVAL.toMillis()) {
      requestedMillis = nowMillis;
      members.request();
    }
    return empty;
  }

  private void record(Answer answer) {
    if (answer.isRelevant() && !FailedQueryTracker.isFromOwnHost(answer.query())) {
      answerByRequestor.merge(answer.query().getRequestor(), answer, NewRelayIdTracker::choose);
    }
  }

  private static Answer choose(Answer known, Answer next) {
    // A relay-ID that has had leases is not new. A poll for its recent changes can be empty.
    if (known.query().getQuery().equals(next.query().getQuery())
        && known.hasLeases() != next.hasLeases()) {
      return known.hasLeases() ? known : next;
    }
    long laterMillis = next.query().getEndMillis() - known.query().getEndMillis();
    // The members' replies also have this node's own queries.
    return laterMillis > 0 || (laterMillis == 0 && next.isLocal()) ? next : known;
  }
}
