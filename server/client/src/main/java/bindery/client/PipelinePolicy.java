package bindery.client;

import bindery.wire.LeaseQuery;
import bindery.wire.ServerMessage;

/**
 * Adapts the number of pipelined queries to the server behind a connection. A proxy may lead each
 * connection to another server, so every connection starts with {@link
 * ClientOptions#outstandingMax}.
 */
@FunctionalInterface
public interface PipelinePolicy {
  /**
   * Returns how many queries may be unanswered on the connection from now on. Called on the
   * querying thread for each LEASEQUERY-REPLY, before its data is delivered.
   *
   * @param query as it was sent, with the connection's transaction-id
   * @return at least 1. The unanswered queries are also limited to 64 KiB
   */
  int outstandingMax(LeaseQuery query, ServerMessage.Reply reply);
}
