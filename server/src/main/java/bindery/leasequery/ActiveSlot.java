package bindery.leasequery;

import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place of a connection for the one active query that it may have, beside which it has no
 * other: who may take it, and what answers. For the connection's event loop alone.
 */
final class ActiveSlot {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveSlot.class);

  /** Why there is no other query beside an active one. */
  static final Status OWN_CONNECTION =
      new Status(
          StatusCode.NOT_ALLOWED,
          "an ACTIVELEASEQUERY has its connection to itself (expected another one)");

  private final InetSocketAddress requestor;
  private final FrontParts parts;
  private final Channel channel;
  private final ConnectionHandler owner;

  // With the entry that held for the requestor when it began.
  private @Nullable ActivePump pump;
  private @Nullable RequestorRule rule;

  /**
   * A free one.
   *
   * @param owner told when the query is over; frees the slot then
   */
  ActiveSlot(
      InetSocketAddress requestor, FrontParts parts, Channel channel, ConnectionHandler owner) {
    this.requestor = requestor;
    this.parts = parts;
    this.channel = channel;
    this.owner = owner;
  }

  /** Whether an active query is answered. */
  boolean isTaken() {
    return pump != null;
  }

  /**
   * Begins to answer a query.
   *
   * @param allowed the requestor's entry
   * @param isBusy whether the connection has other queries
   * @return what the requestor is told if it may not have it; empty if it has begun
   */
  Optional<Incoming.Refused> begin(ActiveQuery query, RequestorRule allowed, boolean isBusy) {
    ActiveFront front = parts.active().orElseThrow();
    if (isBusy) {
      return Optional.of(refused(query, OWN_CONNECTION, false));
    }
    if (!allowed.mayFollow()) {
      Status status =
          new Status(StatusCode.NOT_ALLOWED, "this requestor may not ask by active leasequery");
      return Optional.of(refused(query, status, true));
    }
    int limit = front.options().maxQueries();
    if (!parts.stats().activeBegun(limit)) {
      return Optional.of(overLimit(query, limit, "leasequery.max-active"));
    }
    int ownLimit = parts.limits().maxConnections(allowed);
    if (!parts.connections().subscribe(owner, ownLimit)) {
      parts.stats().activeEnded();
      return Optional.of(overLimit(query, ownLimit, "leasequery.max-connections-per-requestor"));
    }
    ActivePump begun =
        new ActivePump(query, allowed.scope(), parts, front, requestor, channel, owner);
    rule = allowed;
    pump = begun;
    begun.start(parts.answers().admit(query));
    return Optional.empty();
  }

  private Incoming.Refused overLimit(ActiveQuery query, int limit, String option) {
    if (parts.notices().admits()) {
      LOG.warn(
          "event=active_queries_exhausted limit={} option={} from={}", limit, option, requestor);
    }
    Status status =
        new Status(StatusCode.QUERY_TERMINATED, "too many active queries; ask again later");
    return refused(query, status, true);
  }

  private static Incoming.Refused refused(ActiveQuery query, Status status, boolean closes) {
    return new Incoming.Refused(
        query.transactionId(),
        QueryAudit.type(new Incoming.Active(query)),
        query.requestor(),
        status,
        closes,
        query.baseTimeRequested());
  }

  /** The query is over. */
  void free() {
    pump = null;
    rule = null;
  }

  /** Ends the answer if its requestor may be told something else now. */
  void rulesChanged(Optional<RequestorRule> now) {
    if (pump != null && !now.equals(Optional.ofNullable(rule))) {
      pump.terminate("what this requestor may be told has changed; ask again");
    }
  }

  /** Whether its requestor has taken nothing for longer than it may, which is then reported. */
  boolean isStalled(long now) {
    if (pump == null || !pump.isStalled(now)) {
      return false;
    }
    new StallNotice(requestor, parts.stats())
        .ofActive(pump.moved(), parts.active().orElseThrow().options().sendTimeout());
    return true;
  }

  /** Ends the answer with QueryTerminated, if there is one. */
  void terminate(String reason) {
    if (pump != null) {
      pump.terminate(reason);
    }
  }

  /** Ends the answer without another octet, if there is one: the connection is gone. */
  void abandon() {
    if (pump != null) {
      pump.abandon();
    }
  }
}
