package bindery.leasequery.admission;

import bindery.query.QueryScope;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Holds one access list entry: an address prefix, the queries that it may send, and its own limits.
 * An empty limit means that the server's default applies.
 *
 * @param from a prefix such as {@code 2001:db8::/32} or {@code 192.0.2.0/24}, or a single address
 * @param maxConnections connections answered at once, per address
 * @param maxQueries concurrent queries per address
 * @param dataTimeout overrides {@link LeasequeryLimits#dataTimeout}
 * @param allowsActiveQuery whether active leasequery is allowed, where the server offers it
 */
public record RequestorRule(
    String from,
    QueryScope scope,
    OptionalInt maxConnections,
    OptionalInt maxQueries,
    Optional<Duration> dataTimeout,
    boolean allowsActiveQuery) {
  /** Creates a rule that allows active leasequery. */
  public RequestorRule(
      String from,
      QueryScope scope,
      OptionalInt maxConnections,
      OptionalInt maxQueries,
      Optional<Duration> dataTimeout) {
    this(from, scope, maxConnections, maxQueries, dataTimeout, true);
  }

  public RequestorRule {
    AccessList.validatePrefix(from);
    maxConnections.ifPresent(count -> LeasequeryLimits.checkCount("max-connections", count));
    maxQueries.ifPresent(count -> LeasequeryLimits.checkCount("max-queries", count));
    dataTimeout.ifPresent(time -> LeasequeryLimits.checkTimeout("data-timeout", time));
  }

  /** Creates a rule that allows all queries, with the default limits. */
  public static RequestorRule of(String from) {
    return new RequestorRule(
        from, QueryScope.ALL, OptionalInt.empty(), OptionalInt.empty(), Optional.empty());
  }
}
