package bindery.leasequery.tcp;

import bindery.base.LocalUsers;
import bindery.leasequery.active.ActiveAnswerPump;
import bindery.leasequery.active.ActiveQueryContext;
import bindery.leasequery.active.ActiveQuerySlot;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.Connection;
import bindery.leasequery.admission.RequestorQueryLimiter;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.AnswerBatcher;
import bindery.leasequery.answer.AnswerOpener;
import bindery.leasequery.answer.AnswerPump;
import bindery.leasequery.answer.Refusals;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.model.Duid;
import bindery.query.AnswerFactory;
import bindery.query.QueryScope;
import bindery.query.SharedBarrier;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryDecoder;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the queries of one connection through {@link AdmissionControl}, and runs their answers.
 * Confined to the connection's event loop, except {@link #onPermitGranted}.
 */
final class ConnectionQueries
    implements AnswerPump.Listener, ActiveAnswerPump.Listener, RequestorQueryLimiter.Waiter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionQueries.class);

  private final ConnectionHandler connection;
  private final RequestorAddress requestor;
  private final ServerContext server;
  private final AdmissionControl admission;
  private final ConnectionDeadlines deadlines;
  private final EmptyReplyLimiter emptyReplyLimiter;
  private final ActiveQuerySlot activeSlot;
  private final ConnectionSlot slot;
  private final AnswerBatcher batcher;

  // At most maxQueriesPerConnection, by transaction-id.
  private final Map<Integer, AnswerPump> outstanding = new HashMap<>();

  private @Nullable Incoming deferred; // waits for a permit
  private @Nullable Incoming unchecked; // waits for the check of its local user
  private boolean isUserAdmitted;
  private RequestorRule lastRule; // kept after the requestor is removed from the access list
  private long bytesOfEndedAnswers;

  ConnectionQueries(
      ConnectionHandler connection,
      RequestorRule rule,
      ServerContext server,
      Optional<ActiveQueryContext> active,
      ConnectionDeadlines deadlines,
      Supplier<SharedBarrier> barriers) {
    this.connection = connection;
    this.server = server;
    this.deadlines = deadlines;
    requestor = connection.requestor();
    admission = server.admission();
    lastRule = rule;
    batcher = new AnswerBatcher(server, connection.channel(), barriers);
    emptyReplyLimiter = new EmptyReplyLimiter(requestor, server);
    activeSlot = new ActiveQuerySlot(connection, server, active, this);
    slot =
        new ConnectionSlot(
            server,
            connection.channel().eventLoop(),
            onGrant -> admission.newTicket(requestor.address(), currentOrLastRule(), onGrant),
            connection::advance);
  }

  private Optional<RequestorRule> rule() {
    return admission.rule(requestor.address());
  }

  private RequestorRule currentOrLastRule() {
    lastRule = rule().orElse(lastRule);
    return lastRule;
  }

  ConnectionSlot slot() {
    return slot;
  }

  ActiveQuerySlot activeSlot() {
    return activeSlot;
  }

  boolean hasBulkQuery() {
    return !outstanding.isEmpty() || deferred != null || unchecked != null;
  }

  boolean isBusy() {
    return hasBulkQuery() || activeSlot.isOccupied();
  }

  boolean hasRoom() {
    return deferred == null
        && unchecked == null
        && outstanding.size() < server.limits().maxQueriesPerConnection();
  }

  Incoming decode(byte[] message, Duid serverId, boolean isTls) {
    Duid addressee = currentOrLastRule().scope().addressee(message, serverId);
    return activeSlot.isOffered(isTls)
        ? QueryDecoder.decodeActive(message, addressee)
        : QueryDecoder.decode(message, addressee);
  }

  /** Answers, defers, refuses or discards any message but STARTTLS. */
  void start(Incoming incoming) {
    if (!isUserAdmitted && startUserCheck(incoming)) {
      return;
    }
    if (incoming instanceof Incoming.Active) {
      server.stats().activeQueriesReceived.incrementAndGet();
    }
    Optional<RequestorRule> rule = rule();
    if (incoming instanceof Incoming.Discard discard) {
      discard(0, discard.reason());
    } else if (rule.isEmpty()) {
      discard(incoming, Connection.NOT_LISTED);
    } else if (incoming instanceof Incoming.Active request) {
      activeSlot.start(request.query(), rule.get(), isBusy()).ifPresent(this::start);
    } else if (incoming instanceof Incoming.Query request && activeSlot.isOccupied()) {
      start(Refusals.of(request.query(), ActiveQuerySlot.NEEDS_OWN_CONNECTION, false));
    } else if (admission.acquirePermit(requestor.address(), this)) {
      answer(incoming, rule.get().scope());
    } else {
      deferred = incoming;
    }
  }

  /**
   * Returns true if a query must wait for the check of its local user. The check starts only with a
   * query, so that neither STARTTLS nor a health check causes one.
   */
  private boolean startUserCheck(Incoming incoming) {
    if (!(incoming instanceof Incoming.Query || incoming instanceof Incoming.Active)) {
      return false;
    }
    if (connection.isTls()
        || requestor.proxy() != null
        || !(connection.channel().localAddress() instanceof InetSocketAddress local)
        || !server.localUsers().needsCheck(requestor.socketAddress(), local)) {
      isUserAdmitted = true;
      return false;
    }
    unchecked = incoming;
    var unused =
        server
            .localUsers()
            .check(LocalUsers.Port.LEASEQUERY_TCP, requestor.socketAddress(), local)
            .thenAcceptAsync(this::onUserChecked, connection.channel().eventLoop());
    return true;
  }

  private void onUserChecked(Optional<LocalUsers.Refusal> refusal) {
    Incoming query = unchecked;
    if (query == null) {
      return; // terminated or abandoned meanwhile
    }
    unchecked = null;
    try {
      isUserAdmitted = refusal.isEmpty();
      start(refusal.map(found -> refused(query, server.refuse(found))).orElse(query));
      connection.advance();
    } catch (RuntimeException e) {
      connection.fail(e);
    }
  }

  private static Incoming refused(Incoming query, Status status) {
    return query instanceof Incoming.Active request
        ? Refusals.of(request.query(), status, true)
        : Refusals.of(((Incoming.Query) query).query(), status, true);
  }

  @Override
  public void onPermitGranted() {
    connection.channel().eventLoop().execute(this::answerDeferred);
  }

  /** Answers the deferred query with the permit just granted, or returns the permit. */
  private void answerDeferred() {
    Incoming query = deferred;
    deferred = null;
    Optional<RequestorRule> rule = rule();
    if (query != null && rule.isPresent()) {
      answer(query, rule.get().scope());
    } else {
      admission.releasePermit(requestor.address());
      if (query != null) {
        discard(query, Connection.NOT_LISTED);
      }
    }
    connection.advance();
  }

  private void answer(Incoming incoming, QueryScope scope) {
    AnswerFactory answers = server.answers();
    if (incoming instanceof Incoming.Query request) {
      LeaseQuery query = scope.complete(request.query());
      AnswerOpener opener =
          (point, endReason) ->
              point == null || endReason != null
                  ? answers.terminated(query, String.valueOf(endReason))
                  : answers.start(query, scope, point);
      createPump(incoming, query.transactionId(), opener)
          .ifPresent(pump -> batcher.add(pump, query, scope));
    } else if (incoming instanceof Incoming.Refused refused) {
      AnswerOpener opener = (point, endReason) -> answers.refused(refused);
      createPump(incoming, refused.transactionId(), opener).ifPresent(AnswerPump::start);
    } else {
      throw new IllegalArgumentException("cannot answer this kind of message: " + incoming);
    }
  }

  private Optional<AnswerPump> createPump(
      Incoming incoming, int transactionId, AnswerOpener opener) {
    if (outstanding.containsKey(transactionId)) {
      admission.releasePermit(requestor.address());
      discard(
          incoming,
          String.format(
              "transaction-id %06x is already in use on this connection (expected a different one"
                  + " for each query)",
              transactionId));
      return Optional.empty();
    }
    AnswerPump pump =
        new AnswerPump(
            transactionId,
            QueryAudit.queryType(incoming),
            opener,
            QueryAudit.of(requestor, incoming),
            server.scanExecutor(),
            server.stats(),
            connection.channel(),
            this,
            server.nanos());
    outstanding.put(transactionId, pump);
    return Optional.of(pump);
  }

  private void discard(Incoming query, String reason) {
    QueryAudit.of(requestor, query)
        .logUnanswered(server.stats().lastQueries, QueryOutcome.DISCARDED);
    discard(QueryAudit.queryType(query), reason);
  }

  /** Drops a message without a reply and stops reading (V-04). */
  private void discard(int queryType, String reason) {
    server.stats().queries(Transport.TCP, queryType, QueryOutcome.DISCARDED).incrementAndGet();
    LOG.warn(
        "event=message_discarded from={} reason=\"{}\" discarded a message that is not a"
            + " valid query; closing the connection without replying to it; check the requestor",
        requestor,
        reason);
    connection.drain();
  }

  @Override
  public void onAdmitted(AnswerPump pump) {
    slot.start(pump);
  }

  @Override
  public void onAnswerEnded(AnswerPump pump, boolean closesConnection) {
    outstanding.remove(pump.transactionId());
    bytesOfEndedAnswers += pump.bytesSent();
    slot.onAnswerEnded(pump);
    admission.releasePermit(requestor.address());
    deadlines.restartWaitTimer();
    deadlines.restartIdleTimer();
    if (closesConnection || emptyReplyLimiter.recordAndCheckLimit(pump.outcome())) {
      connection.drain();
    } else {
      connection.advance();
    }
  }

  @Override
  public void onActiveAnswerEnded() {
    activeSlot.free();
    connection.drain();
  }

  @Override
  public void onWriteFailed(Throwable cause) {
    connection.fail(cause);
  }

  /** Terminates all queries and the connection if one has waited too long for other connections. */
  void checkWait() {
    // Below the connection limit a deferred query waits only for its own requestor's answers.
    boolean isWaiting =
        slot.isQueued()
            || (deferred != null && outstanding.isEmpty() && server.connections().isOverLimit());
    if (!isWaiting || !deadlines.isWaitOverdue()) {
      return;
    }
    long millis = server.limits().waiting().maxWait().toMillis();
    server.stats().waitTimeouts.incrementAndGet();
    LOG.warn(
        "event=connection_wait_timeout from={} waited_ms={} waiting={} option={} a query"
            + " waited longer than leasequery.max-wait for a free slot, so its connection is"
            + " closed; raise the named option, or look for slow relays",
        requestor,
        millis,
        server.stats().connectionsWaiting.get(),
        slot.isQueued() ? "leasequery.max-connections" : "leasequery.max-queries-per-requestor");
    terminate("the server is busy: the query waited " + millis + " ms; try again later");
    connection.drain();
  }

  /** Reports a requestor that has stopped reading, and then returns true. */
  boolean checkStalled() {
    Collection<AnswerPump> pumps = outstanding.values();
    return activeSlot.isStalled(server.nanos().getAsLong())
        || deadlines.checkAnswersStalled(
            bytesOfEndedAnswers + pumps.stream().mapToLong(AnswerPump::bytesSent).sum(),
            pumps.stream().anyMatch(AnswerPump::isWaitingForRequestor));
  }

  void checkAnswerTimes() {
    Duration limit = server.limits().maxAnswerTime();
    for (AnswerPump pump : List.copyOf(outstanding.values())) {
      if (pump.ageNanos() > limit.toNanos()
          && pump.terminate("the answer exceeded the time limit of " + limit.toSeconds() + " s")) {
        server.stats().answerTimeouts.incrementAndGet();
      }
      // At every check, so that no memtable stays pinned for much more than a second.
      pump.releaseIterators();
    }
  }

  /** Ends all queries, including the deferred one, with QueryTerminated. */
  void terminate(String reason) {
    Incoming query = leaveQueues(reason);
    if (query != null) {
      admission.permits().forceAcquire(requestor.address());
      answer(query, QueryScope.ALL); // it gets only QueryTerminated, so the scope is unused
    }
    List.copyOf(outstanding.values()).forEach(pump -> pump.terminate(reason));
    activeSlot.terminate(reason);
  }

  /** Ends all queries without sending anything more, because the socket is closed. */
  void abandon() {
    Incoming query = leaveQueues("the connection is closed");
    if (query != null) {
      server
          .stats()
          .queries(Transport.TCP, QueryAudit.queryType(query), QueryOutcome.CUT_OFF)
          .incrementAndGet();
      QueryAudit.of(requestor, query)
          .logUnanswered(server.stats().lastQueries, QueryOutcome.CUT_OFF);
    }
    List.copyOf(outstanding.values()).forEach(AnswerPump::abandon);
    activeSlot.abandon();
  }

  /** Stops all waiting, and returns the query that waited for a permit or for its user's check. */
  private @Nullable Incoming leaveQueues(String reason) {
    slot.cancel();
    admission.permits().cancelWait(requestor.address(), this);
    Incoming query =
        unchecked == null
            ? deferred
            : refused(unchecked, new Status(StatusCode.QUERY_TERMINATED, reason));
    deferred = null;
    unchecked = null;
    return query;
  }
}
