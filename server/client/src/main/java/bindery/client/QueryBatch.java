package bindery.client;

import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import bindery.wire.LeaseQuery;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks a batch of queries across servers and retries until each has a final result. Not
 * thread-safe.
 */
final class QueryBatch {
  /** Keyed by the caller's transaction-id, in the caller's order. */
  private final Map<Integer, Pending> pending = new LinkedHashMap<>();

  private final AnswerReceiver receiver;
  private final int serverCount;

  /**
   * A query without a final result.
   *
   * @param last the result of the last attempt; empty before the first
   * @param server the server that produced it; empty if none was reached
   * @param refusedBy the servers that refused the query permanently
   */
  private record Pending(
      LeaseQuery query,
      Optional<QueryResult> last,
      Optional<HostPort> server,
      Set<HostPort> refusedBy) {
    Pending withResult(QueryResult result, HostPort attemptedAt) {
      Set<HostPort> refusing = new HashSet<>(refusedBy);
      if (isRefusal(result)) {
        refusing.add(attemptedAt);
      }
      return new Pending(query, Optional.of(result), Optional.of(attemptedAt), refusing);
    }
  }

  /**
   * The result of an attempt over one connection.
   *
   * @param anyCompleted whether any query got its final result
   * @param anyAnswered whether any of these results is not a refusal
   * @param isTerminated whether the server answered any query with QueryTerminated
   */
  record Round(boolean anyCompleted, boolean anyAnswered, boolean isTerminated) {
    static final Round NOTHING = new Round(false, false, false);

    Round and(Round other) {
      return new Round(
          anyCompleted || other.anyCompleted,
          anyAnswered || other.anyAnswered,
          isTerminated || other.isTerminated);
    }
  }

  /**
   * Creates a batch of unsent queries.
   *
   * @param serverCount the number of available servers
   * @throws IllegalArgumentException if two queries have the same transaction-id
   */
  QueryBatch(List<LeaseQuery> queries, AnswerReceiver receiver, int serverCount) {
    this.receiver = receiver;
    this.serverCount = serverCount;
    for (LeaseQuery query : queries) {
      Pending fresh = new Pending(query, Optional.empty(), Optional.empty(), Set.of());
      if (pending.put(query.transactionId(), fresh) != null) {
        throw new IllegalArgumentException(
            "two queries have the same transaction-id "
                + query.transactionId()
                + " (expected unique ids)");
      }
    }
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns whether any pending query has not been refused by this server. */
  boolean hasQueriesFor(HostPort server) {
    return pending.values().stream().anyMatch(entry -> !entry.refusedBy().contains(server));
  }

  /**
   * Sends the pending queries that this server has not refused, and completes those with a final
   * result.
   */
  Round sendThrough(LeasequeryClient client) {
    HostPort server = client.server();
    List<Pending> toSend =
        pending.values().stream().filter(entry -> !entry.refusedBy().contains(server)).toList();
    List<LeaseQuery> queries = toSend.stream().map(Pending::query).toList();
    List<LeaseQuery> sent =
        queries.stream().map(query -> query.numbered(client.nextTransactionId())).toList();
    // Maps the connection's transaction-ids back to the caller's queries.
    Map<Integer, LeaseQuery> originals = new HashMap<>();
    for (int i = 0; i < sent.size(); i++) {
      originals.put(sent.get(i).transactionId(), queries.get(i));
    }
    List<QueryResult> results =
        client.ask(
            sent,
            (query, baseTime, data) ->
                receiver.clientData(
                    Optional.ofNullable(originals.get(query.transactionId())).orElseThrow(),
                    baseTime,
                    data));
    Round round = Round.NOTHING;
    for (int i = 0; i < toSend.size(); i++) {
      Pending entry = toSend.get(i).withResult(results.get(i), server);
      boolean isFinal = isFinal(entry, results.get(i));
      round =
          round.and(
              new Round(
                  isFinal, isFinal && !isRefusal(results.get(i)), isTerminated(results.get(i))));
      pending.put(entry.query().transactionId(), entry);
      if (isFinal) {
        complete(entry);
      }
    }
    return round;
  }

  private boolean isFinal(Pending entry, QueryResult result) {
    return switch (result.outcome()) {
      case COMPLETE, NOTHING_FOUND -> true;
      case REFUSED ->
          result.status().code().equals(StatusCode.MALFORMED_QUERY)
              || entry.refusedBy().size() == serverCount;
      case INCOMPLETE -> result.clientDataCount() > 0 && !receiver.restarts(entry.query());
      case UNREACHABLE -> false;
    };
  }

  private static boolean isTerminated(QueryResult result) {
    return result.status().code().equals(StatusCode.QUERY_TERMINATED);
  }

  private static boolean isRefusal(QueryResult result) {
    return result.outcome() == Outcome.REFUSED && !isTerminated(result);
  }

  /**
   * Records an unreachable server. A result from another server takes precedence. If no server was
   * reached, the reason lists them all.
   */
  void recordUnreachable(String reason) {
    pending.replaceAll(
        (number, entry) ->
            entry.server().isPresent()
                ? entry
                : new Pending(
                    entry.query(),
                    Optional.of(unreachable(entry.last(), reason)),
                    Optional.empty(),
                    Set.of()));
  }

  private static QueryResult unreachable(Optional<QueryResult> before, String reason) {
    String known = before.map(QueryResult::reason).orElse("");
    String all = known.isEmpty() ? reason : known.contains(reason) ? known : known + "; " + reason;
    return new QueryResult(Outcome.UNREACHABLE, Status.SUCCESS, all, OptionalLong.empty(), 0);
  }

  /** Completes the refused queries, after every other server has been tried. */
  void completeRefused() {
    complete(QueryBatch::isRefusal);
  }

  /** Completes all queries with their last result. */
  void completeAll() {
    complete(result -> true);
  }

  private void complete(Predicate<QueryResult> isFinal) {
    List<Pending> finished = new ArrayList<>();
    for (Pending entry : pending.values()) {
      if (entry.last().filter(isFinal).isPresent()) {
        finished.add(entry);
      }
    }
    finished.forEach(this::complete);
  }

  private void complete(Pending entry) {
    pending.remove(entry.query().transactionId());
    receiver.ended(entry.query(), entry.last().orElseThrow(), entry.server());
  }

  void notifyRetry(Duration wait) {
    QueryResult last = pending.values().iterator().next().last().orElseThrow();
    String reason = last.outcome() == Outcome.REFUSED ? last.status().toString() : last.reason();
    receiver.retrying(reason, wait);
  }
}
