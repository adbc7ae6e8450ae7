package bindery.raft.peer;

import bindery.base.FutureFailure;
import bindery.peer.v1.LastQueriesReply;
import bindery.peer.v1.LastQueriesRequest;
import bindery.util.NetworkErrors;
import bindery.v1.RequestorQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Exchanges the requestors' last leasequeries between members, so that one node can report them for
 * the whole cluster. It uses the Raft port, which every member can reach. Thread-safe.
 */
public final class LastQueriesExchange {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private volatile Supplier<List<RequestorQuery>> local = List::of;

  /** Sets the supplier of this node's queries. */
  public void setLocal(Supplier<List<RequestorQuery>> queries) {
    local = queries;
  }

  /** Answers another member's request. */
  public void serve(LastQueriesRequest request, StreamObserver<LastQueriesReply> reply) {
    reply.onNext(LastQueriesReply.newBuilder().addAllQueries(local.get()).build());
    reply.onCompleted();
  }

  /**
   * Requests the queries of all members, including this node, by member name. Each reply completes
   * within 5 s, or fails with a message for the operator.
   */
  public Map<String, CompletableFuture<List<RequestorQuery>>> collect(Peers peers) {
    Map<String, CompletableFuture<List<RequestorQuery>>> replies = new HashMap<>();
    for (String name : peers.others()) {
      peers
          .client(name)
          .ifPresent(
              client ->
                  replies.put(
                      name,
                      client
                          .lastQueries(TIMEOUT)
                          .thenApply(LastQueriesReply::getQueriesList)
                          .exceptionallyCompose(e -> CompletableFuture.failedFuture(explain(e)))));
    }
    replies.put(peers.self(), CompletableFuture.completedFuture(local.get()));
    return replies;
  }

  private static IOException explain(Throwable failure) {
    return new IOException(
        Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED
            ? "no reply within " + TIMEOUT.toSeconds() + " s"
            : NetworkErrors.describe(FutureFailure.root(failure)),
        failure);
  }
}
