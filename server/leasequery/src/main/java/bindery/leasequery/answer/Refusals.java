package bindery.leasequery.answer;

import bindery.leasequery.stats.QueryAudit;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.Status;

/**
 * Builds the refusal of a well-formed query. With {@code closes}, the server closes the connection
 * after its reply.
 */
public final class Refusals {
  private Refusals() {}

  public static Incoming.Refused of(LeaseQuery query, Status status, boolean closes) {
    return new Incoming.Refused(
        query.transactionId(),
        query.type().code(),
        query.requestor(),
        status,
        closes,
        query.baseTimeRequested());
  }

  public static Incoming.Refused of(ActiveQuery query, Status status, boolean closes) {
    return new Incoming.Refused(
        query.transactionId(),
        QueryAudit.queryType(new Incoming.Active(query)),
        query.requestor(),
        status,
        closes,
        query.baseTimeRequested());
  }
}
