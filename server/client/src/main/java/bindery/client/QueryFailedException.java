package bindery.client;

import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import bindery.wire.LeaseQuery;
import bindery.wire.Status;
import java.io.IOException;
import java.util.Optional;

/**
 * Thrown when a query has no complete answer: no server was reachable, a server refused or
 * terminated the query, or the answer was cut off. The data received so far may lack any binding.
 */
public final class QueryFailedException extends IOException {
  private static final long serialVersionUID = 1;

  private final transient LeaseQuery query;
  private final transient QueryResult result;

  QueryFailedException(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
    super(message(query, result, server));
    this.query = query;
    this.result = result;
  }

  private static String message(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
    Status status = result.status();
    String cause = result.outcome() == Outcome.REFUSED ? "refused: " + status : result.reason();
    return "query "
        + query.transactionId()
        + " failed"
        + server.map(at -> " at " + at).orElse("")
        + ": "
        + cause;
  }

  /** Returns the query that failed. */
  public LeaseQuery query() {
    return query;
  }

  /** Returns how the query ended, with the server's status. */
  public QueryResult result() {
    return result;
  }
}
