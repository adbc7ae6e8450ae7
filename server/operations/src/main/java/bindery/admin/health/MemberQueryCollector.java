package bindery.admin.health;

import bindery.v1.RequestorQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Collects the last queries of all members, without waiting for a reply. Not thread-safe. */
final class MemberQueryCollector {
  private final Supplier<Map<String, CompletableFuture<List<RequestorQuery>>>> clusterQueries;
  private final List<CompletableFuture<List<RequestorQuery>>> pending = new ArrayList<>();

  MemberQueryCollector(
      Supplier<Map<String, CompletableFuture<List<RequestorQuery>>>> clusterQueries) {
    this.clusterQueries = clusterQueries;
  }

  /** Sends a request to each member, unless a reply to the last one is still unread. */
  void request() {
    if (pending.isEmpty()) {
      pending.addAll(clusterQueries.get().values());
    }
  }

  /** Passes on the queries of the replies that have arrived since the last call. */
  void readReplies(Consumer<RequestorQuery> consumer) {
    for (var replies = pending.iterator(); replies.hasNext(); ) {
      CompletableFuture<List<RequestorQuery>> reply = replies.next();
      if (reply.isDone()) {
        replies.remove();
        // An unreachable member shows in the cluster's state.
        reply.exceptionally(e -> List.of()).join().forEach(consumer);
      }
    }
  }
}
