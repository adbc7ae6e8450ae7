package bindery.routes;

import bindery.client.AnswerReceiver;
import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.client.Requestor;
import bindery.client.RetryOptions;
import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs rounds of bulk queries (RFC 5460), one query for each link or relay-ID of a relay. One
 * thread queries; any thread may close it.
 */
final class BulkQueryRounds implements AutoCloseable {
  /** Up to this many bindings, every poll requests the full answer. */
  static final int SMALL_ANSWER_MAX = 20_000;

  private static final int FULL_POLL_INTERVAL = 10;

  // The clocks of two servers with the same leases may differ, and a repeated binding does no harm.
  private static final long OVERLAP_SECONDS = 60;

  // Pipelined queries share read barriers at a node. A few are not worth a second connection.
  private static final int PIPELINE_MIN = 16;
  private static final int PIPELINE_BATCH = 64;

  // The caller schedules retries.
  private static final RetryOptions NO_RETRY =
      new RetryOptions(1, Duration.ofMillis(1), Duration.ofMillis(1));

  private final Requestor sequential;
  private final Requestor pipelined;
  private final RelayScope scope;

  // The last poll, if the next one may request only the changes since then.
  private Optional<Round> previous = Optional.empty();
  private int partialPolls;

  BulkQueryRounds(List<HostPort> servers, ClientOptions options, RelayScope scope) {
    sequential =
        new Requestor(servers, options.withOutstandingMax(1), NO_RETRY, ExchangeObserver.NONE);
    pipelined = new Requestor(servers, options, NO_RETRY, ExchangeObserver.NONE);
    this.scope = scope;
  }

  /** Receives the bindings of a round. Nodes send a base-time, and Kea does not. */
  interface BindingReceiver {
    void accept(QuerySubject subject, ClientData data, boolean isFromCluster);
  }

  static final class Round {
    /** True if all bindings were requested, not only recent changes. */
    final boolean isFull;

    /** The answered subjects, each with its base-time if the server sent one. */
    final Map<QuerySubject, OptionalLong> answered = new HashMap<>();

    /** The links that the server does not know, such as the link to the servers. */
    final Map<QuerySubject, QueryResult> unknown = new LinkedHashMap<>();

    /** The other subjects without a complete answer. */
    final Map<QuerySubject, QueryResult> failed = new LinkedHashMap<>();

    /** The subjects whose answer began twice; the first part may contain leases that have ended. */
    final Set<QuerySubject> restarted = new HashSet<>();

    private final Set<HostPort> servers = new HashSet<>();
    private long bindings;

    private Round(boolean isFull) {
      this.isFull = isFull;
    }

    /** Returns the earliest base-time; empty if nothing was answered or an answer had none. */
    OptionalLong baseTime() {
      return answered.values().stream().allMatch(OptionalLong::isPresent)
          ? answered.values().stream().mapToLong(OptionalLong::getAsLong).min()
          : OptionalLong.empty();
    }

    /** Returns the subjects that a server without base-time answered, such as Kea. */
    Set<QuerySubject> answeredByFallback() {
      return answered.entrySet().stream()
          .filter(entry -> entry.getValue().isEmpty())
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    }

    /** Returns the most relevant result that is not an answer. */
    Optional<QueryResult> failure() {
      return failed.values().stream().findFirst().or(() -> unknown.values().stream().findFirst());
    }
  }

  /** Requests all bindings of these subjects. */
  Round queryAll(Set<QuerySubject> subjects, BindingReceiver receiver) throws InterruptedException {
    return queryRound(subjects, OptionalLong.empty(), receiver);
  }

  /**
   * Polls subjects that have no subscription. Only a full answer shows that a lease has ended. If
   * that answer is large, nine of ten polls request only the changes (RFC 7653 6.3.2).
   */
  Round poll(Set<QuerySubject> subjects, BindingReceiver receiver) throws InterruptedException {
    Optional<Round> last = previous.filter(round -> round.answered.keySet().containsAll(subjects));
    OptionalLong since =
        last.isPresent()
            ? OptionalLong.of(Math.max(0, last.get().baseTime().orElse(0) - OVERLAP_SECONDS))
            : OptionalLong.empty();
    Round round = queryRound(subjects, since, receiver);
    partialPolls = round.isFull ? 0 : partialPolls + 1;
    boolean mayContinue =
        last.isEmpty()
            ? round.bindings > SMALL_ANSWER_MAX
            : partialPolls < FULL_POLL_INTERVAL - 1 && round.servers.equals(last.get().servers);
    previous = Optional.of(round).filter(next -> mayContinue && next.baseTime().isPresent());
    return round;
  }

  private Round queryRound(Set<QuerySubject> subjects, OptionalLong since, BindingReceiver receiver)
      throws InterruptedException {
    Round round = new Round(since.isEmpty());
    List<QuerySubject> all = List.copyOf(subjects);
    RoundReceiver answers = new RoundReceiver(round, all, receiver);
    int next = 0;
    // Kea 3.0 loses pipelined queries. So pipeline only if the server sends base-time, as nodes do.
    while (next < all.size() && round.answered.isEmpty()) {
      queryOne(next++, since, answers);
    }
    if (round.baseTime().isPresent() && all.size() - next > PIPELINE_MIN) {
      sequential.hangUp();
      int failures = round.failed.size();
      while (next < all.size() && round.failed.size() == failures) {
        int end = Math.min(all.size(), next + PIPELINE_BATCH);
        pipelined.ask(
            IntStream.range(next, end).mapToObj(i -> buildQuery(all, i, since)).iterator(),
            answers);
        // A server closes the connection after a query that it terminates, and the others fail too.
        next = round.failed.size() == failures ? end : next;
      }
      pipelined.hangUp();
    }
    for (; next < all.size(); next++) {
      if (!round.answered.containsKey(all.get(next)) && !round.unknown.containsKey(all.get(next))) {
        queryOne(next, since, answers);
      }
    }
    sequential.hangUp();
    return round;
  }

  private LeaseQuery buildQuery(List<QuerySubject> all, int index, OptionalLong since) {
    return scope.query(all.get(index)).numbered(index).changedWithin(since, OptionalLong.empty());
  }

  private void queryOne(int index, OptionalLong since, RoundReceiver answers)
      throws InterruptedException {
    LeaseQuery query = buildQuery(answers.subjects, index, since);
    QueryResult unreachable = answers.unreachable;
    if (unreachable == null) {
      sequential.ask(List.of(query).iterator(), answers);
    } else { // Each further query would wait for the same timeouts.
      answers.ended(query, unreachable, Optional.empty());
    }
  }

  /** Receives the answers of one round. The number of a query is the index of its subject. */
  private static final class RoundReceiver implements AnswerReceiver {
    private final Round round;
    private final List<QuerySubject> subjects;
    private final BindingReceiver receiver;
    private @Nullable QueryResult unreachable;

    RoundReceiver(Round round, List<QuerySubject> subjects, BindingReceiver receiver) {
      this.round = round;
      this.subjects = subjects;
      this.receiver = receiver;
    }

    @Override
    public void clientData(LeaseQuery query, OptionalLong time, ClientData data) {
      round.bindings++;
      receiver.accept(subjects.get(query.transactionId()), data, time.isPresent());
    }

    @Override
    public boolean restarts(LeaseQuery query) {
      round.restarted.add(subjects.get(query.transactionId()));
      return true;
    }

    @Override
    public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
      QuerySubject subject = subjects.get(query.transactionId());
      round.failed.remove(subject);
      if (result.outcome() == Outcome.COMPLETE || result.outcome() == Outcome.NOTHING_FOUND) {
        round.answered.put(subject, result.baseTime());
        server.ifPresent(round.servers::add);
      } else if (subject.isLink()
          && result.outcome() == Outcome.REFUSED
          && result.status().code().equals(StatusCode.NOT_CONFIGURED)) {
        round.unknown.put(subject, result);
      } else {
        round.failed.put(subject, result);
        unreachable = result.outcome() == Outcome.UNREACHABLE ? result : null;
      }
    }
  }

  static String describe(QueryResult result) {
    return result.outcome() == Outcome.REFUSED
        ? "the server refused the query: " + result.status()
        : result.reason().isEmpty() ? result.status().toString() : result.reason();
  }

  @Override
  public void close() {
    sequential.close();
    pipelined.close();
  }
}
