package bindery.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that a setup from the manual causes no source warning, no warning in a log and no alert.
 * Start it before the load, so that the test does not wait for Prometheus.
 */
public final class WarningMonitor implements AutoCloseable {
  // A busy test machine causes these, whatever the setup is. A source warning that lasts still
  // fails the check of the metrics.
  private static final Pattern OVERLOAD =
      Pattern.compile(
          "warning=(behind|clock|gap|unconfirmed)|did not acknowledge a lease update"
              + "|event=(not_ready|member_lost|member-stands-still|leader|disk-"
              + "|clock-|follower_too_slow|partial_partition|leasequery_waiting|repeats_left_out"
              + "|feed_tried_again|feed_waits|feed_goes_on|kea_cluster_unreachable)"
              + "|^Warning: source \\S+ is behind,");

  // Lines without an event are from libraries, which report pauses and timeouts.
  private static final Pattern WARNING = Pattern.compile("(WARN|ERROR) .*event=|^Warning: ");

  private final Testbed testbed;
  private final PrometheusProcess prometheus;

  private WarningMonitor(Testbed testbed, PrometheusProcess prometheus) {
    this.testbed = testbed;
    this.prometheus = prometheus;
  }

  /** Monitors the testbed's nodes, and the {@code kea-ha} feeders with these HTTP addresses. */
  public static WarningMonitor start(Testbed testbed, String... feeders) throws IOException {
    List<String> nodes = testbed.nodes().stream().map(Node::httpAddress).toList();
    return new WarningMonitor(
        testbed,
        PrometheusProcess.start(
            testbed.directory(),
            testbed.program().binDirectory().resolveSibling("etc/prometheus/alerts.yaml"),
            feeders.length == 0
                ? Map.of("bindery", nodes)
                : Map.of("bindery", nodes, "bindery-kea", List.of(feeders))));
  }

  /** Waits until no source warning and no alert is active. */
  public void awaitNoActiveWarnings() {
    prometheus.awaitSeries(
        "timestamp(up{job=\"bindery\"}) > " + Instant.now().getEpochSecond(), Testbed.NODE_COUNT);
    prometheus.awaitSeries("max(bindery_source_warning) == 0", 1);
    prometheus.awaitEvaluation();
    prometheus.awaitNoAlerts();
  }

  /** Checks the current warnings and alerts, and the logs of all nodes and feeders. */
  public void assertNoWarnings() {
    awaitNoActiveWarnings();
    // The testbed's nodes have no TLS, and say so before they serve.
    Stream<String> nodeLogs =
        testbed.nodes().stream()
            .map(node -> node.process().log())
            .map(log -> log.substring(log.indexOf("event=serving")));
    Stream<RestartableProcess> others =
        Stream.concat(testbed.cluster().feeders().stream(), testbed.processes().stream());
    assertThat(
            Stream.concat(nodeLogs, others.map(RestartableProcess::log))
                .flatMap(log -> warningsIn(log).stream()))
        .isEmpty();
  }

  /** Returns the warnings and errors of a log, except those that a busy machine causes. */
  public static List<String> warningsIn(String log) {
    return log.lines().filter(WARNING.asPredicate().and(OVERLOAD.asPredicate().negate())).toList();
  }

  @Override
  public void close() {
    prometheus.close();
  }
}
