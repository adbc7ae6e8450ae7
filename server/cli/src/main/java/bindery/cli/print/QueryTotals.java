package bindery.cli.print;

import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.command.ExitCode;
import bindery.model.HostPort;
import bindery.model.LeaseKey;
import bindery.util.Plural;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import bindery.wire.StatusCode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Accumulates the counts, outcomes and errors of a {@code bindery query} run, and derives its
 * summary and exit code.
 *
 * <p>Thread-safe. Memory is bounded by the open queries, the first errors, and one bit for each of
 * the 2^24 transaction IDs.
 */
public final class QueryTotals {
  private static final int ERRORS_MAX = 20;
  private static final int UNROUTED_LISTED_MAX = 10;

  private final boolean multipleQueries;

  @GuardedBy("this") private final Map<Integer, Counts> open = new HashMap<>();

  /** Counts of interrupted answers, subtracted as soon as the retry returns something. */
  @GuardedBy("this") private final Map<Integer, Counts> superseded = new HashMap<>();

  @GuardedBy("this") private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);

  @GuardedBy("this") private final List<String> errors = new ArrayList<>();

  @GuardedBy("this") private final TreeSet<String> servers = new TreeSet<>();

  @GuardedBy("this") private Counts counts = Counts.NONE;

  /** The first few prefixes for which no route could be built. */
  @GuardedBy("this") private final Map<LeaseKey, UnroutedPrefix> unrouted = new LinkedHashMap<>();

  @GuardedBy("this") private final BitSet unknownQueries = new BitSet();

  @GuardedBy("this") private long errorCount;

  /**
   * The amount of data received.
   *
   * @param bindings client-data messages; a binding that is split over several counts once for each
   * @param unrouted prefixes for which no route could be built
   */
  public record Counts(long bindings, long addresses, long prefixes, long unrouted) {
    public static final Counts NONE = new Counts(0, 0, 0, 0);

    private static final Counts ONE_UNROUTED = new Counts(0, 0, 0, 1);

    public Counts plus(Counts other) {
      return new Counts(
          bindings + other.bindings,
          addresses + other.addresses,
          prefixes + other.prefixes,
          unrouted + other.unrouted);
    }

    Counts minus(Counts other) {
      return new Counts(
          bindings - other.bindings,
          addresses - other.addresses,
          prefixes - other.prefixes,
          unrouted - other.unrouted);
    }

    public long leases() {
      return addresses + prefixes;
    }
  }

  private record UnroutedPrefix(int query, String reason) {}

  public QueryTotals(boolean multipleQueries) {
    this.multipleQueries = multipleQueries;
  }

  public synchronized void count(LeaseQuery query, ClientData data) {
    long prefixes = 0;
    for (LeaseOption lease : data.leases()) {
      prefixes += lease.key().kind() == LeaseKey.Kind.PREFIX ? 1 : 0;
    }
    subtractSuperseded(query);
    count(query, new Counts(1, data.leases().size() - prefixes, prefixes, 0));
  }

  synchronized void countUnrouted(LeaseQuery query, LeaseKey prefix, String reason) {
    count(query, Counts.ONE_UNROUTED);
    if (unrouted.size() < UNROUTED_LISTED_MAX) {
      unrouted.putIfAbsent(prefix, new UnroutedPrefix(query.transactionId(), reason));
    }
  }

  /** Records a route, which cancels an earlier failure to route the same prefix. */
  synchronized void countRoute(LeaseKey prefix) {
    UnroutedPrefix previous = unrouted.remove(prefix);
    if (previous != null) {
      counts = counts.minus(Counts.ONE_UNROUTED);
      open.computeIfPresent(
          previous.query(), (query, queryCounts) -> queryCounts.minus(Counts.ONE_UNROUTED));
      superseded.computeIfPresent(
          previous.query(), (query, queryCounts) -> queryCounts.minus(Counts.ONE_UNROUTED));
    }
  }

  synchronized List<String> unroutedPrefixes() {
    return unrouted.entrySet().stream()
        .map(entry -> entry.getKey() + " (" + entry.getValue().reason() + ")")
        .toList();
  }

  @GuardedBy("this") private void count(LeaseQuery query, Counts queryCounts) {
    open.merge(query.transactionId(), queryCounts, Counts::plus);
    counts = counts.plus(queryCounts);
  }

  /** Records that a query is retried. Its counts remain if the retry returns nothing. */
  public synchronized void markRetried(LeaseQuery query) {
    Counts queryCounts = open.remove(query.transactionId());
    if (queryCounts != null) {
      superseded.put(query.transactionId(), queryCounts);
    }
  }

  @GuardedBy("this") private void subtractSuperseded(LeaseQuery query) {
    Counts queryCounts = superseded.remove(query.transactionId());
    if (queryCounts != null) {
      counts = counts.minus(queryCounts);
      unrouted.values().removeIf(prefix -> prefix.query() == query.transactionId());
    }
  }

  public synchronized void recordResult(
      LeaseQuery query, QueryResult result, Optional<HostPort> server) {
    if (result.outcome() == Outcome.COMPLETE || result.outcome() == Outcome.NOTHING_FOUND) {
      subtractSuperseded(query);
    }
    superseded.remove(query.transactionId());
    open.remove(query.transactionId());
    outcomes.merge(result.outcome(), 1L, Long::sum);
    server.ifPresent(address -> servers.add(address.toString()));
    StatusCode code = result.status().code();
    if (result.outcome() == Outcome.REFUSED
        && (code.equals(StatusCode.NOT_CONFIGURED) || code.equals(StatusCode.UNKNOWN_QUERY_TYPE))) {
      unknownQueries.set(query.transactionId());
    }
    String error = errorMessage(result);
    if (!error.isEmpty()) {
      errorCount++;
      if (errors.size() < ERRORS_MAX) {
        errors.add(multipleQueries ? query.words() + ": " + error : error);
      }
    }
  }

  private static String errorMessage(QueryResult result) {
    return switch (result.outcome()) {
      case COMPLETE, NOTHING_FOUND -> "";
      case REFUSED -> "the server refused the query: " + result.status();
      case INCOMPLETE -> "the answer is incomplete: " + result.reason();
      case UNREACHABLE -> result.reason();
    };
  }

  public synchronized Counts counts() {
    return counts;
  }

  synchronized long finishedQueries() {
    return outcomes.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns true if a binding arrived or a query was answered. Otherwise the {@link #summary} would
   * report zero bindings although their number is unknown.
   */
  public synchronized boolean hasResult() {
    return counts.bindings() > 0
        || outcomeCount(Outcome.COMPLETE) + outcomeCount(Outcome.NOTHING_FOUND) > 0;
  }

  @GuardedBy("this") private long outcomeCount(Outcome outcome) {
    return outcomes.getOrDefault(outcome, 0L);
  }

  public synchronized boolean allAnswered() {
    return outcomeCount(Outcome.COMPLETE) + outcomeCount(Outcome.NOTHING_FOUND)
        == finishedQueries();
  }

  /**
   * Returns true if every query was answered completely, or refused for an unknown link or query
   * type. Such a refusal does not make a merged answer incomplete.
   */
  public synchronized boolean allAnsweredOrUnknown() {
    return outcomeCount(Outcome.COMPLETE)
            + outcomeCount(Outcome.NOTHING_FOUND)
            + unknownQueries.cardinality()
        == finishedQueries();
  }

  /** Returns the transaction IDs of the queries refused for an unknown link or query type. */
  public synchronized BitSet unknownQueries() {
    return BitSet.valueOf(unknownQueries.toLongArray());
  }

  /** Returns at most 21 error lines. */
  public synchronized List<String> errors() {
    List<String> lines = new ArrayList<>(errors);
    if (errorCount > lines.size()) {
      lines.add(Plural.of(errorCount - lines.size(), "more query", "more queries") + " failed");
    }
    return lines;
  }

  /** Returns the exit code for the worst outcome of any query. */
  public synchronized ExitCode exitCode() {
    if (outcomeCount(Outcome.UNREACHABLE) > 0
        && outcomeCount(Outcome.UNREACHABLE) == finishedQueries()) {
      return ExitCode.UNREACHABLE;
    }
    if (outcomeCount(Outcome.UNREACHABLE) + outcomeCount(Outcome.INCOMPLETE) > 0) {
      return ExitCode.INCOMPLETE;
    }
    if (outcomeCount(Outcome.REFUSED) > 0) {
      return ExitCode.REFUSED;
    }
    return outcomeCount(Outcome.COMPLETE) > 0 ? ExitCode.OK : ExitCode.NOTHING_FOUND;
  }

  public synchronized String summary(long nanos) {
    double seconds = Math.max(1e-3, nanos / 1e9);
    String from = servers.isEmpty() ? "" : ", from " + String.join(", ", servers);
    return String.format(
        Locale.ROOT,
        "%s%s, %s (%s), %,.0f bindings/s, %.3f s%s",
        multipleQueries
            ? Plural.of(finishedQueries(), "query", "queries")
                + " ("
                + outcomeCount(Outcome.NOTHING_FOUND)
                + " found nothing), "
            : "",
        Plural.of(counts.bindings(), "binding"),
        Plural.of(counts.leases(), "lease"),
        Plural.of(counts.prefixes(), "prefix", "prefixes"),
        counts.bindings() / seconds,
        nanos / 1e9,
        from);
  }

  public String formatProgress(long nanos) {
    return formatProgress(counts(), nanos);
  }

  public static String formatProgress(Counts counts, long nanos) {
    return String.format(
        Locale.ROOT,
        "%,d bindings, %,.0f/s, %d s",
        counts.bindings(),
        counts.bindings() / Math.max(1e-3, nanos / 1e9),
        nanos / 1_000_000_000L);
  }
}
