package bindery.client;

import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Receives the answers to bulk leasequeries as they arrive. The querying thread calls it and
 * continues reading only when the call returns, so a slow receiver slows the server down.
 *
 * <p>An exception from the receiver aborts the queries and closes the connection.
 */
@FunctionalInterface
public interface AnswerReceiver {
  /**
   * Receives the binding of one client on one link, or some of its leases.
   *
   * @param query the query that it answers
   * @param baseTime the reference time of ages and lifetimes, in seconds since 2000; empty if not
   *     sent
   * @param data may name the same client as an earlier call
   */
  void clientData(LeaseQuery query, OptionalLong baseTime, ClientData data);

  /**
   * Decides whether {@link Requestor} repeats a query whose answer was cut off after some data was
   * delivered.
   *
   * @param query the partly answered query
   * @return true if the receiver discards that data and wants the whole answer again; false (the
   *     default) to keep it and end the query as incomplete
   */
  default boolean restarts(LeaseQuery query) {
    return false;
  }

  /**
   * Receives the final result of a query. Only {@link Requestor} calls this, once for each query
   * and as its last call.
   *
   * @param server the server that produced the result; empty if none was reached
   */
  default void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {}

  /**
   * Reports that no server answered the remaining queries. Only {@link Requestor} calls this,
   * before it waits and retries.
   *
   * @param reason the failure at the last server
   * @param wait the delay before the retry
   */
  default void retrying(String reason, Duration wait) {}
}
