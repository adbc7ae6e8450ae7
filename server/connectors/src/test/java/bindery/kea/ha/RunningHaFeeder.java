package bindery.kea.ha;

import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.metric.PrometheusTextFormatter;
import bindery.util.DaemonThreads;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs {@code feed kea-ha} in the test's process, until it is closed. */
public final class RunningHaFeeder implements AutoCloseable {
  private final KeaHaFeeder feeder;
  private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final Thread thread;

  /**
   * Starts a feeder of the source kea1, and waits until it listens. The caller closes the servers.
   */
  public RunningHaFeeder(Path state, URI kea, ServerList servers) throws IOException {
    this(
        new KeaHaFeeder(
            HaFeederFixture.options(
                state, List.of(kea), HaFeederFixture.LONG_INTERVAL, Optional.empty()),
            servers,
            servers));
  }

  /** Starts the feeder, and waits until it listens or has failed. */
  public RunningHaFeeder(KeaHaFeeder feeder) {
    this.feeder = feeder;
    feeder.onListening(address::complete);
    thread = new DaemonThreads("kea-ha-main").newThread(this::run);
    thread.start();
    await().atMost(HaFeederFixture.TIMEOUT).until(address::isDone);
  }

  private void run() {
    try {
      feeder.run();
    } catch (Exception | StackOverflowError e) {
      failure.complete(e);
      address.completeExceptionally(e);
    }
  }

  public KeaHaFeeder feeder() {
    return feeder;
  }

  /** Completes with what has ended the feeder, unless that was {@link #close}. */
  public CompletableFuture<Throwable> fatalError() {
    return failure;
  }

  public InetSocketAddress address() {
    return address.join();
  }

  public void reload() {
    feeder.reload();
  }

  public MetricSnapshots metrics() {
    return feeder.runtime().pages().registry().scrape();
  }

  public String metricsPage() {
    return PrometheusTextFormatter.format(metrics());
  }

  @Override
  public void close() {
    feeder.runtime().stop();
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> !thread.isAlive());
  }
}
