package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.model.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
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

  /** Calls each node on its own thread and returns the replies in the order of the servers. */
  static <T> List<Reply<T>> callAll(ApiArguments api, NodeCall<T> call)
      throws InterruptedException {
    List<ServerList> nodes = api.individualServers();
    ExecutorService executor = Executors.newFixedThreadPool(nodes.size());
    try {
      List<Future<Reply<T>>> futures = new ArrayList<>();
      for (ServerList node : nodes) {
        futures.add(executor.submit(() -> callOne(node, api.timeout(), call)));
      }
      List<Reply<T>> replies = new ArrayList<>();
      for (Future<Reply<T>> future : futures) {
        replies.add(future.get());
      }
      return replies;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      executor.shutdownNow();
    }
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
