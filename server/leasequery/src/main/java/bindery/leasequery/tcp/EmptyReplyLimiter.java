package bindery.leasequery.tcp;

import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts consecutive empty replies on a connection, to disconnect a requestor that is guessing
 * client identifiers or addresses. Confined to the connection's event loop.
 */
final class EmptyReplyLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(EmptyReplyLimiter.class);

  private final RequestorAddress requestor;
  private final ServerContext serverContext;
  private int consecutive;

  EmptyReplyLimiter(RequestorAddress requestor, ServerContext serverContext) {
    this.requestor = requestor;
    this.serverContext = serverContext;
  }

  /** Records the outcome of a query; returns true if the connection must be closed. */
  boolean recordAndCheckLimit(QueryOutcome outcome) {
    if (outcome != QueryOutcome.EMPTY) {
      consecutive = outcome == QueryOutcome.ANSWERED ? 0 : consecutive;
      return false;
    }
    consecutive++;
    int limit = serverContext.limits().maxEmptyReplies();
    if (limit == 0 || consecutive < limit) {
      return false;
    }
    if (consecutive == limit) {
      serverContext.stats().emptyRepliesExceeded.incrementAndGet();
      LOG.warn(
          "event=empty_replies_exceeded from={} count={}"
              + " option=leasequery.max-empty-replies closing the connection after this many"
              + " consecutive queries found nothing; look for a scan, or for a relay whose"
              + " leases are not fed",
          requestor,
          consecutive);
    }
    return true;
  }
}
