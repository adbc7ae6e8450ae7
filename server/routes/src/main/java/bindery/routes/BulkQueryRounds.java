package bindery.routes;

import bindery.client.AnswerReceiver;
import bindery.client.ClientOptions;
import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.client.Requestor;
import bindery.model.HostPort;
import bindery.model.Ipv6Prefix;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.StatusCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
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

  // The queries of a batch share round trips and read barriers. But a node closes the connection
  // after a query that it terminates, so batches start again with one query after a failure.
  private static final int BATCH_GROWTH = 32;

  private final NodeDetector nodes = new NodeDetector();
  private final ServerSelector selector;
  private final RelayScope scope;
  private final HolderQueries holders;

  // The last poll, if the next one may request only the changes since then.
  private Optional<Round> previous = Optional.empty();
  private int partialPolls;

  BulkQueryRounds(List<HostPort> servers, ClientOptions options, RelayScope scope) {
    selector = new ServerSelector(servers, options, nodes);
    this.scope = scope;
    holders = new HolderQueries(scope, nodes);
  }

  /** Receives the bindings of a round. */
  interface BindingReceiver {
    void accept(QuerySubject subject, ClientData data, boolean isFromFallback);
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

    /** The subjects that a node answered only when no base-time was requested. */
    final Set<QuerySubject> withoutBaseTime = new HashSet<>();

    /** True if the round found a fallback server, and later rounds skip the servers before it. */
    boolean hasFoundFallback;

    /** The time spent on {@link HolderQueries}, which are small and do not lengthen the pause. */
    long holderNanos;

    private final boolean hasSkippedServers;
    private final Set<QuerySubject> byFallback = new HashSet<>();
    private final Set<HostPort> servers = new HashSet<>();
    private long bindings;

    private Round(boolean isFull, boolean hasSkippedServers) {
      this.isFull = isFull;
      this.hasSkippedServers = hasSkippedServers;
    }

    /** Returns the earliest base-time; empty if nothing was answered or an answer had none. */
    OptionalLong baseTime() {
      return answered.values().stream().allMatch(OptionalLong::isPresent)
          ? answered.values().stream().mapToLong(OptionalLong::getAsLong).min()
          : OptionalLong.empty();
    }

    /** Returns the subjects that another server than a node answered. */
    Set<QuerySubject> answeredByFallback() {
      return byFallback;
    }

    /** Counts these links as failed instead of unknown, if a skipped server may know them. */
    void keepKnown(Set<QuerySubject> links) {
      if (hasSkippedServers) {
        links.stream()
            .filter(unknown::containsKey)
            .forEach(link -> failed.put(link, unknown.remove(link)));
      }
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
    Requestor requestor = selector.requestor();
    Round round = new RoundRunner(requestor, subjects, since, receiver).run();
    requestor.hangUp();
    if (!round.byFallback.isEmpty()) {
      round.hasFoundFallback = selector.skipServersBefore(round.servers);
    } else if (!round.answered.isEmpty()
        || round.failed.values().stream()
            .anyMatch(result -> result.outcome() == Outcome.UNREACHABLE)) {
      selector.useAllServers();
    }
    if (selector.isSkipping()) {
      selector.checkSkippedServers(checkQueries(subjects, round));
    }
    return round;
  }

  // The subjects change, because a node may refuse only some links. For a subject that the fallback
  // server does not answer, even a node that cannot supply a base-time is of use.
  private List<LeaseQuery> checkQueries(Set<QuerySubject> subjects, Round round) {
    List<LeaseQuery> queries = new ArrayList<>();
    for (boolean isAnswered : List.of(true, false)) {
      List<QuerySubject> group =
          subjects.stream()
              .filter(subject -> round.answered.containsKey(subject) == isAnswered)
              .toList();
      if (!group.isEmpty()) {
        queries.add(
            scope.query(group.get(ThreadLocalRandom.current().nextInt(group.size())), isAnswered));
      }
    }
    return queries;
  }

  /** Asks the fallback server who holds some of these prefixes. */
  void queryHolders(Set<Ipv6Prefix> omitted, BiConsumer<Ipv6Prefix, ClientData> receiver)
      throws InterruptedException {
    holders.run(selector.requestor(), omitted, receiver);
  }

  /** Sends one other query to the servers that the next round would use. */
  void ask(LeaseQuery query, AnswerReceiver receiver) throws InterruptedException {
    Requestor requestor = selector.requestor();
    requestor.ask(List.of(query).iterator(), receiver);
    requestor.hangUp();
  }

  /** Makes the next round skip no server. */
  void useAllServers() {
    selector.useAllServers();
  }

  /** Sends the queries of one round in batches, and records their results. */
  private final class RoundRunner implements AnswerReceiver {
    private final Requestor requestor;
    private final Round round;
    private final Queue<QuerySubject> waiting;
    private final OptionalLong since;
    private final BindingReceiver receiver;

    // The transaction-id of a query is the index of its subject.
    private List<QuerySubject> batch = List.of();
    private boolean wantsBaseTime = true;
    private int terminatedBatches;
    private @Nullable QueryResult unreachable;

    RoundRunner(
        Requestor requestor,
        Set<QuerySubject> subjects,
        OptionalLong since,
        BindingReceiver receiver) {
      this.requestor = requestor;
      round = new Round(since.isEmpty(), selector.isSkipping());
      waiting = new ArrayDeque<>(subjects);
      this.since = since;
      this.receiver = receiver;
    }

    Round run() throws InterruptedException {
      int size = 1;
      while (!waiting.isEmpty() && unreachable == null) {
        size = queryNext(size) ? Math.min(size * BATCH_GROWTH, Requestor.BATCH_MAX) : 1;
      }
      QueryResult result = unreachable;
      if (result != null) { // Each further query would wait for the same timeouts.
        waiting.forEach(subject -> round.failed.put(subject, result));
      }
      return round;
    }

    /** Queries up to this many waiting subjects, and returns true if none failed. */
    private boolean queryNext(int size) throws InterruptedException {
      List<QuerySubject> subjects = new ArrayList<>();
      while (subjects.size() < size && !waiting.isEmpty()) {
        subjects.add(waiting.remove());
      }
      long terminations = nodes.terminations();
      long otherReplies = nodes.otherReplies();
      int waitingBefore = waiting.size();
      query(subjects);
      Optional<QuerySubject> failed =
          subjects.stream().filter(round.failed::containsKey).findFirst();
      // For example, one node lags, and the others answer NotConfigured to the same query.
      boolean canClusterWrite = subjects.size() == 1 && nodes.otherReplies() > otherReplies;
      if (failed.isPresent()
          && wantsBaseTime
          && nodes.terminations() > terminations
          && !canClusterWrite) {
        retryWithoutBaseTime(failed.get());
      }
      return failed.isEmpty() && waiting.size() == waitingBefore;
    }

    /**
     * Retries a query without base-time, which a node can answer even if the cluster cannot write
     * to its log. If that succeeds, the rest of the round does without base-time.
     */
    private void retryWithoutBaseTime(QuerySubject subject) throws InterruptedException {
      // Back off exponentially: during a first resync, thousands of queries fail either way.
      if (Integer.bitCount(++terminatedBatches) > 1) {
        return;
      }
      wantsBaseTime = false;
      query(List.of(subject));
      if (round.failed.containsKey(subject)) {
        wantsBaseTime = true;
      } else {
        waiting.addAll(round.failed.keySet());
        round.failed.clear();
      }
    }

    private void query(List<QuerySubject> subjects) throws InterruptedException {
      batch = subjects;
      requestor.ask(IntStream.range(0, batch.size()).mapToObj(this::buildQuery).iterator(), this);
    }

    private LeaseQuery buildQuery(int index) {
      return scope
          .query(batch.get(index), wantsBaseTime)
          .numbered(index)
          .changedWithin(since, OptionalLong.empty());
    }

    @Override
    public void clientData(LeaseQuery query, OptionalLong time, ClientData data) {
      round.bindings++;
      receiver.accept(batch.get(query.transactionId()), data, nodes.isLastFromFallback());
    }

    @Override
    public boolean restarts(LeaseQuery query) {
      round.restarted.add(batch.get(query.transactionId()));
      return true;
    }

    @Override
    public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
      QuerySubject subject = batch.get(query.transactionId());
      round.failed.remove(subject);
      if (result.outcome() == Outcome.COMPLETE || result.outcome() == Outcome.NOTHING_FOUND) {
        round.answered.put(subject, result.baseTime());
        server.ifPresent(round.servers::add);
        if (nodes.isLastFromFallback()) {
          round.byFallback.add(subject);
        } else if (!wantsBaseTime) {
          round.withoutBaseTime.add(subject);
        }
      } else if (subject.isLink()
          && result.outcome() == Outcome.REFUSED
          && result.status().code().equals(StatusCode.NOT_CONFIGURED)) {
        round.unknown.put(subject, result);
      } else if (batch.size() > 1
          && result.outcome() == Outcome.INCOMPLETE
          && result.status().isSuccess()) {
        waiting.add(subject); // another query may have ended the connection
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
    selector.close();
  }
}
