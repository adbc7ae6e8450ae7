package bindery.routes;

import bindery.client.PipelinePolicy;
import bindery.client.Requestor;
import bindery.model.Duid;
import bindery.wire.LeaseQuery;
import bindery.wire.ServerMessage;
import bindery.wire.StatusCode;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes nodes from other servers by their replies, and allows pipelining only to nodes,
 * because Kea 3.0 loses pipelined queries.
 *
 * <p>A node sends a base-time on request, even with a refusal, and Kea never does. If a query
 * requests none, the DUID from such an earlier reply identifies the cluster. Not thread-safe.
 */
final class NodeDetector implements PipelinePolicy {
  private @Nullable Duid clusterId;
  private boolean isLastFromFallback;
  private long terminations;
  private long otherReplies;

  @Override
  public int outstandingMax(LeaseQuery query, ServerMessage.Reply reply) {
    boolean isFromNode =
        query.baseTimeRequested()
            ? reply.baseTime().isPresent()
            : reply.serverId().equals(clusterId);
    isLastFromFallback = !isFromNode;
    if (!isFromNode) {
      return 1;
    }
    clusterId = reply.serverId();
    if (reply.status().code().equals(StatusCode.QUERY_TERMINATED)) {
      terminations++;
      return 1; // the node reads no further query on this connection
    }
    otherReplies++;
    return Requestor.BATCH_MAX;
  }

  /** Returns whether another server than a node sent the last reply. */
  boolean isLastFromFallback() {
    return isLastFromFallback;
  }

  /** Returns how many queries nodes have refused with QueryTerminated. */
  long terminations() {
    return terminations;
  }

  /** Returns how many other replies nodes have sent. */
  long otherReplies() {
    return otherReplies;
  }
}
