package bindery.feed;

import bindery.base.LocalUsers;
import bindery.base.Scheduler;
import bindery.feed.link.LinkHandler;
import bindery.grpc.ApiServer;
import bindery.grpc.ApiTls;
import bindery.model.HostPort;
import bindery.store.StoreView;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.ReloadingTls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a real API server with the feed service on loopback, backed by any proposer. */
final class FeedServerFixture implements AutoCloseable {
  private final FeedService feed;
  private final ApiServer server;
  private final SessionRegistry sessions = new SessionRegistry(System::nanoTime);
  private final PrometheusRegistry metrics = new PrometheusRegistry();

  private FeedServerFixture(PriorityProposer proposer, FeedLimits limits, Optional<ApiTls> tls)
      throws IOException {
    Supplier<StoreView> noStore =
        () -> {
          throw new IllegalStateException("no store here");
        };
    LinkHandler links =
        new LinkHandler(
            proposer,
            () -> CompletableFuture.failedFuture(new IllegalStateException("no barrier here")),
            noStore,
            Scheduler.system());
    CheckFeederHandler checks =
        new CheckFeederHandler(
            () -> CompletableFuture.completedFuture(0),
            noStore,
            new SessionLocator(sessions, List::of),
            proposer,
            Scheduler.system());
    feed =
        new FeedService(
            proposer,
            links,
            checks,
            limits,
            new FeedMetrics(metrics),
            sessions,
            noStore,
            Scheduler.system());
    server =
        ApiServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            feed,
            List.of(),
            tls,
            LocalUsers.ALL,
            metrics);
  }

  static FeedServerFixture start(PriorityProposer proposer) {
    return start(proposer, FeedLimits.DEFAULT);
  }

  static FeedServerFixture start(PriorityProposer proposer, FeedLimits limits) {
    return start(proposer, limits, Optional.empty());
  }

  /** Starts with TLS, as part of cluster {@code edge} with members n1 to n3. */
  static FeedServerFixture start(PriorityProposer proposer, ReloadingTls tls) {
    CertificateAuthenticator authenticator =
        new CertificateAuthenticator(tls, "edge", name -> name.matches("n[1-3]"));
    return start(proposer, FeedLimits.DEFAULT, Optional.of(new ApiTls(authenticator)));
  }

  private static FeedServerFixture start(
      PriorityProposer proposer, FeedLimits limits, Optional<ApiTls> tls) {
    try {
      return new FeedServerFixture(proposer, limits, tls);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  HostPort address() {
    return new HostPort("127.0.0.1", server.port());
  }

  SessionRegistry sessions() {
    return sessions;
  }

  void setReady(boolean isReady) {
    server.setReady(isReady);
  }

  int openConnections() {
    return (int) gauge("bindery_api_connections");
  }

  double openStreams() {
    return gauge("bindery_feed_sessions");
  }

  private double gauge(String name) {
    return metrics.scrape().stream()
        .filter(metric -> metric.getMetadata().getPrometheusName().equals(name))
        .flatMap(metric -> metric.getDataPoints().stream())
        .map(GaugeDataPointSnapshot.class::cast)
        .mapToDouble(GaugeDataPointSnapshot::getValue)
        .sum();
  }

  long pendingBytes() {
    return feed.pendingBytes();
  }

  long waitingBytes() {
    return feed.waitingBytes();
  }

  /** Returns the number of items acknowledged with the outcome. */
  double itemCount(String outcome) {
    return metrics.scrape().stream()
        .filter(metric -> metric.getMetadata().getPrometheusName().equals("bindery_feed_items"))
        .flatMap(metric -> metric.getDataPoints().stream())
        .filter(point -> outcome.equals(point.getLabels().get("outcome")))
        .map(
            io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot.class
                ::cast)
        .mapToDouble(point -> point.getValue())
        .sum();
  }

  @Override
  public void close() {
    server.close();
  }
}
