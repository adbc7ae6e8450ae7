package bindery.deploy.testbed.router;

import bindery.deploy.testbed.cluster.Cluster;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Repeatedly queries nodes for all bindings of a link in the background, and records the failures.
 *
 * <p>A query fails if its answer is interrupted or terminated, or has fewer bindings than an answer
 * that any node gave before the query began. The tests that use this class never remove bindings.
 */
public final class BackgroundRequestors implements AutoCloseable {
  private static final long PAUSE_MILLIS = 100;
  private static final long STOP_TIMEOUT_SECONDS = 60;

  private final Cluster cluster;
  private final byte[] link;
  private final ScheduledExecutorService threads;
  private final AtomicInteger queryCount = new AtomicInteger();
  private final AtomicInteger maxBindingsSeen = new AtomicInteger();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  private BackgroundRequestors(Cluster cluster, byte[] link, int nodes) {
    this.cluster = cluster;
    this.link = link;
    threads = Executors.newScheduledThreadPool(nodes);
  }

  public static BackgroundRequestors start(Cluster cluster, String link, List<Integer> nodes)
      throws IOException {
    BackgroundRequestors requestors =
        new BackgroundRequestors(cluster, InetAddress.getByName(link).getAddress(), nodes.size());
    for (int node : nodes) {
      var unused =
          requestors.threads.scheduleWithFixedDelay(
              () -> requestors.query(node), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
    return requestors;
  }

  private void query(int node) {
    int minExpected = maxBindingsSeen.get();
    long startNanos = System.nanoTime();
    try {
      SocketRequestor.Answer answer =
          SocketRequestor.send(
              cluster.node(node).leasequeryPort(), SocketRequestor.byLink(link, false));
      int bindings = answer.clientData().size();
      if (answer.finalStatus() != 0) {
        failures.add("n" + node + " ended an answer with status " + answer.finalStatus());
      } else if (bindings < minExpected) {
        failures.add(
            "n"
                + node
                + " returned "
                + bindings
                + " bindings after an earlier answer had "
                + minExpected);
      }
      maxBindingsSeen.accumulateAndGet(bindings, Math::max);
    } catch (IOException e) {
      failures.add("n" + node + ": " + e);
    }
    queryCount.incrementAndGet();
    slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
  }

  /** Returns the number of finished queries, including failed ones. */
  public int queryCount() {
    return queryCount.get();
  }

  /** Returns a description of each failed query. */
  public List<String> failures() {
    return List.copyOf(failures);
  }

  @Override
  public String toString() {
    return "%d queries, the slowest took %d ms, %d failed"
        .formatted(
            queryCount(), TimeUnit.NANOSECONDS.toMillis(slowestNanos.get()), failures.size());
  }

  /** Stops querying and waits for the queries in progress. */
  @Override
  public void close() {
    threads.shutdown();
    try {
      if (!threads.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        failures.add("a query did not finish");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
