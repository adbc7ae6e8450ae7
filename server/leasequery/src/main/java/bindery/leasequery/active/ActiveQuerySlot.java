package bindery.leasequery.active;

import bindery.leasequery.admission.Connection;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.Refusals;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits and tracks the single active leasequery that a connection may run. No other query may
 * share that connection. Confined to the connection's event loop.
 */
public final class ActiveQuerySlot {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveQuerySlot.class);

  /** The status for a query that would share a connection with an active query. */
  public static final Status NEEDS_OWN_CONNECTION =
      new Status(
          StatusCode.NOT_ALLOWED,
          "an ACTIVELEASEQUERY cannot share a connection with other queries; open another"
              + " connection");

  private final RequestorAddress requestor;
  private final ServerContext serverContext;
  private final Optional<ActiveQueryContext> offer;
  private final Connection owner;
  private final ActiveAnswerPump.Listener listener;

  // The rule is the one that matched the requestor when the query started.
  private @Nullable ActiveAnswerPump pump;
  private @Nullable RequestorRule rule;

  /**
   * Creates a free slot.
   *
   * @param offer empty if active leasequery is not offered
   * @param listener notified when the query ends, and must then call {@link #free}
   */
  public ActiveQuerySlot(
      Connection owner,
      ServerContext serverContext,
      Optional<ActiveQueryContext> offer,
      ActiveAnswerPump.Listener listener) {
    requestor = owner.requestor();
    this.offer = offer;
    this.listener = listener;
    this.serverContext = serverContext;
    this.owner = owner;
  }

  public boolean isOffered(boolean isTls) {
    return offer.filter(each -> each.options().isOffered(isTls)).isPresent();
  }

  public boolean isOccupied() {
    return pump != null;
  }

  /**
   * Starts answering an active query.
   *
   * @param isBusy whether the connection has other queries
   * @return the refusal to send; empty if the answer has started
   */
  public Optional<Incoming.Refused> start(
      ActiveQuery query, RequestorRule matchedRule, boolean isBusy) {
    ActiveQueryContext activeContext = offer.orElseThrow();
    if (isBusy) {
      return Optional.of(Refusals.of(query, NEEDS_OWN_CONNECTION, false));
    }
    if (!matchedRule.allowsActiveQuery()) {
      Status status =
          new Status(
              StatusCode.NOT_ALLOWED, "this requestor is not allowed to use active leasequery");
      return Optional.of(Refusals.of(query, status, true));
    }
    int limit = activeContext.options().maxQueries();
    if (serverContext.stats().activeQueries.incrementAndGet() > limit) {
      serverContext.stats().activeQueries.decrementAndGet();
      return Optional.of(overLimit(query, limit, "leasequery.max-active"));
    }
    int requestorLimit = serverContext.limits().maxConnections(matchedRule);
    if (!serverContext.connections().subscribe(owner, requestorLimit)) {
      serverContext.stats().activeQueries.decrementAndGet();
      return Optional.of(
          overLimit(query, requestorLimit, "leasequery.max-connections-per-requestor"));
    }
    ActiveAnswerPump newPump =
        new ActiveAnswerPump(
            query,
            matchedRule.scope(),
            serverContext,
            activeContext,
            requestor,
            owner.channel(),
            listener);
    rule = matchedRule;
    pump = newPump;
    newPump.start(serverContext.answers().admit(query));
    return Optional.empty();
  }

  private Incoming.Refused overLimit(ActiveQuery query, int limit, String option) {
    LOG.warn(
        "event=active_queries_exhausted limit={} option={} from={} refused an active"
            + " leasequery because the limit of subscriptions is reached; raise the named"
            + " option",
        limit,
        option,
        requestor);
    Status status =
        new Status(StatusCode.QUERY_TERMINATED, "too many active queries; try again later");
    return Refusals.of(query, status, true);
  }

  public void free() {
    pump = null;
    rule = null;
  }

  /** Terminates the answer if the requestor's access rule has changed. */
  public void rulesChanged(Optional<RequestorRule> newRule) {
    if (pump != null && !newRule.equals(Optional.ofNullable(rule))) {
      pump.terminate("the access rule for this requestor has changed; query again");
    }
  }

  /** Returns true, and logs the stall, if the send timeout has passed without progress. */
  public boolean isStalled(long now) {
    if (pump == null || !pump.isStalled(now)) {
      return false;
    }
    serverContext.stats().stalled.incrementAndGet();
    LOG.warn(
        "event=active_query_stalled from={} moved={} limit_ms={} disconnecting an active"
            + " leasequery requestor that read nothing within the timeout (moved is the total of"
            + " bytes sent); check the requestor and the network",
        requestor,
        pump.bytesSent(),
        offer.orElseThrow().options().sendTimeout().toMillis());
    return true;
  }

  public void terminate(String reason) {
    if (pump != null) {
      pump.terminate(reason);
    }
  }

  public void abandon() {
    if (pump != null) {
      pump.abandon();
    }
  }
}
