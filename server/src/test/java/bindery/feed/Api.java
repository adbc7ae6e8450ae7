package bindery.feed;

import bindery.grpc.ApiServer;
import bindery.grpc.ApiTls;
import bindery.model.HostPort;
import bindery.tls.Authenticator;
import bindery.tls.LiveTls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A real API endpoint on loopback before any log. */
final class Api implements AutoCloseable {
  private final FeedService feed;
  private final ApiServer server;
  private final PrometheusRegistry metrics = new PrometheusRegistry();

  private Api(EntryProposer proposals, FeedLimits limits, Optional<ApiTls> tls) throws IOException {
    Links links =
        new Links(
            proposals,
            () -> CompletableFuture.failedFuture(new IllegalStateException("no barrier here")),
            () -> {
              throw new IllegalStateException("no store here");
            });
    feed = new FeedService(proposals, links, limits, new FeedMetrics(metrics));
    server =
        ApiServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            feed,
            List.of(),
            tls,
            metrics);
  }

  static Api before(EntryProposer proposals) {
    return before(proposals, FeedLimits.DEFAULT);
  }

  static Api before(EntryProposer proposals, FeedLimits limits) {
    return before(proposals, limits, Optional.empty());
  }

  /** Of cluster {@code edge}, whose members are n1 to n3, with TLS. */
  static Api before(EntryProposer proposals, LiveTls tls) {
    Authenticator callers = new Authenticator(tls, "edge", name -> name.matches("n[1-3]"));
    return before(proposals, FeedLimits.DEFAULT, Optional.of(new ApiTls(callers)));
  }

  private static Api before(EntryProposer proposals, FeedLimits limits, Optional<ApiTls> tls) {
    try {
      return new Api(proposals, limits, tls);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  HostPort address() {
    return new HostPort("127.0.0.1", server.port());
  }

  void setReady(boolean isReady) {
    server.setReady(isReady);
  }

  /** Connections that are open. */
  int connections() {
    return (int) gauge("bindery_api_connections");
  }

  /** Streams that have not ended. */
  double streams() {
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

  long bytesHeld() {
    return feed.bytesHeld();
  }

  long bytesWaiting() {
    return feed.bytesWaiting();
  }

  /** Items acknowledged with that outcome. */
  double counted(String outcome) {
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
