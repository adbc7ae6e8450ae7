package bindery.admin;

import bindery.model.DaemonThreads;
import bindery.peer.v1.NodeReport;
import bindery.raft.Replica;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the report that a node sends with its peer heartbeats, twice a second. It has its own
 * thread, so that a slow disk does not delay the heartbeats.
 */
public final class NodeReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeReporter.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("node-report"));
  private final Replica replica;
  private final Readiness readiness;

  private NodeReporter(Replica replica, Readiness readiness) {
    this.replica = replica;
    this.readiness = readiness;
  }

  /** Starts reporting. Close the reporter before the replica. */
  public static NodeReporter start(Replica replica, Readiness readiness) {
    NodeReporter reporter = new NodeReporter(replica, readiness);
    var unused =
        reporter.scheduler.scheduleWithFixedDelay(
            reporter::publish, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return reporter;
  }

  private void publish() {
    try {
      NodeReport.Builder report = NodeReport.newBuilder();
      readiness.readinessChecks().stream()
          .filter(check -> check.verdict() == HealthCheck.Verdict.FAILED)
          .forEach(check -> report.addFailedChecks(check.type().label()));
      replica.publishReport(report.setReady(report.getFailedChecksCount() == 0).build());
    } catch (RuntimeException e) {
      if (!scheduler.isShutdown()) {
        LOG.warn(
            "event=node_report_failed {}; the other members see an outdated state of this node"
                + " until a retry succeeds; report a bug if it repeats",
            e.toString());
      }
    }
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
