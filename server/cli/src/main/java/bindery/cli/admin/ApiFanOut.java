package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.model.HostPort;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the same admin API call to every given node in parallel. */
final class ApiFanOut {
  private ApiFanOut() {}

  interface NodeCall<T> {
    T call(AdminClient node) throws ApiException, InterruptedException;
  }

  record Reply<T>(HostPort server, @Nullable T response, @Nullable ApiException failure) {
    Optional<T> findResponse() {
      return Optional.ofNullable(response);
    }
  }

  /**
   * Holds the replies in the order of the servers.
   *
   * @param clusterError present if the servers belong to different clusters
   */
  record ComparedReplies<T>(List<Reply<T>> replies, Optional<String> clusterError) {}

  /** Calls each node on its own thread and returns the replies in the order of the servers. */
  static <T> List<Reply<T>> callAll(ApiArguments api, NodeCall<T> call)
      throws InterruptedException {
    ExecutorService executor = Executors.newCachedThreadPool();
    try {
      return await(submitAll(executor, api.individualServers(), api.timeout(), call));
    } finally {
      executor.shutdownNow();
    }
  }

  /**
   * Like {@link #callAll}, but also compares the clusters of the nodes that return their status.
   * Both calls run at the same time, so that an unreachable node costs only one timeout.
   *
   * @param nodes returns new lists of one server each, which this method closes
   */
  static <T> ComparedReplies<T> callAllAndCompare(
      Supplier<List<ServerList>> nodes, Duration timeout, NodeCall<T> call)
      throws InterruptedException {
    ExecutorService executor = Executors.newCachedThreadPool();
    try {
      List<Future<Reply<T>>> replies = submitAll(executor, nodes.get(), timeout, call);
      List<Future<Reply<StatusResponse>>> statuses =
          replies.size() > 1
              ? submitAll(executor, nodes.get(), timeout, AdminClient::status)
              : List.of();
      return new ComparedReplies<>(await(replies), ClusterComparison.findError(await(statuses)));
    } finally {
      executor.shutdownNow();
    }
  }

  private static <T> List<Future<Reply<T>>> submitAll(
      ExecutorService executor, List<ServerList> nodes, Duration timeout, NodeCall<T> call) {
    List<Future<Reply<T>>> futures = new ArrayList<>();
    for (ServerList node : nodes) {
      futures.add(executor.submit(() -> callOne(node, timeout, call)));
    }
    return futures;
  }

  private static <T> List<Reply<T>> await(List<Future<Reply<T>>> futures)
      throws InterruptedException {
    List<Reply<T>> replies = new ArrayList<>();
    try {
      for (Future<Reply<T>> future : futures) {
        replies.add(future.get());
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    return replies;
  }

  private static <T> Reply<T> callOne(ServerList node, Duration timeout, NodeCall<T> call)
      throws InterruptedException {
    HostPort server = node.addresses().get(0);
    try (node) {
      return new Reply<>(server, call.call(new AdminClient(node, timeout)), null);
    } catch (ApiException e) {
      return new Reply<>(server, null, e);
    }
  }
}
