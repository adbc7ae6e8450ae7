package bindery.query;

import bindery.v1.RequestorQuery;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the query that represents a requestor, on one node or among several.
 *
 * <p>That is the newest one. But a healthy router also queries links without clients, such as its
 * uplink, and gets NotConfigured from every node. So that refusal does not hide the other queries
 * of a requestor that was served recently.
 */
public final class LastQueryRule {
  /** The maximum number of refused links in one row. */
  public static final int REFUSED_LINKS_MAX = 8;

  // Several times the interval of a subscription's keep-alive messages.
  private static final Duration ANSWER_AGE_MAX = Duration.ofMinutes(5);

  private LastQueryRule() {}

  /** Merges at least one row of one requestor. Of two rows with the same time, the first wins. */
  public static RequestorQuery merge(List<RequestorQuery> rows) {
    if (rows.size() == 1) {
      return rows.get(0);
    }
    List<RequestorQuery> newestFirst =
        rows.stream()
            .sorted(Comparator.comparingLong(RequestorQuery::getEndMillis).reversed())
            .toList();
    RequestorQuery newest = newestFirst.get(0);
    long servedSince = newest.getEndMillis() - ANSWER_AGE_MAX.toMillis();
    boolean isServed = rows.stream().anyMatch(row -> row.getAnsweredMillis() >= servedSince);
    return newestFirst.stream()
        .filter(row -> isServed && !isNotConfigured(row))
        .findFirst()
        .orElse(newest)
        .toBuilder()
        .clearRefusedLinks()
        .addAllRefusedLinks(
            newestFirst.stream()
                .flatMap(row -> row.getRefusedLinksList().stream())
                .distinct()
                .limit(REFUSED_LINKS_MAX)
                .toList())
        .build();
  }

  private static boolean isNotConfigured(RequestorQuery row) {
    return row.getStatus().startsWith(StatusCode.NOT_CONFIGURED.toString());
  }
}
