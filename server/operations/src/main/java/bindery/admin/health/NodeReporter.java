package bindery.admin.health;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feed.SessionRegistry;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.raft.ReplicatedStore;
import bindery.raft.model.ReplicaStatus;
import bindery.store.StoreView;
import bindery.v1.FeederConnection;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the report that a node sends with its peer heartbeats, twice a second: its readiness, the
 * state of the feeders, and the findings of the {@link ProblemMonitor}. It runs on its own thread,
 * so that a slow disk does not delay the heartbeats.
 *
 * <p>While the node is cut off from the cluster, it also makes long-running feeders fail over.
 */
public final class NodeReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeReporter.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final BackgroundRunner runner;
  private final ReplicatedStore replica;
  private final Scheduler scheduler;
  private final Supplier<List<HealthCheck>> readinessChecks;
  private final SessionRegistry sessions;
  private final IdQueryTracker idQueries;
  private final ProblemMonitor problems;
  private final FeederTracker feeders;
  private final LastConnectionTracker lastConnections = new LastConnectionTracker();

  private NodeReporter(
      ReplicatedStore replica,
      Supplier<List<HealthCheck>> readinessChecks,
      SessionRegistry sessions,
      IdQueryTracker idQueries,
      ProblemMonitor problems,
      Scheduler scheduler) {
    this.replica = replica;
    this.readinessChecks = readinessChecks;
    this.sessions = sessions;
    this.idQueries = idQueries;
    this.problems = problems;
    this.scheduler = scheduler;
    runner = scheduler.newRunner("node-report", 1, NodeReporter::logFailure);
    feeders = new FeederTracker(scheduler.nanoTime());
  }

  /** Starts reporting. Close the reporter before the replica. */
  public static NodeReporter start(
      ReplicatedStore replica,
      Supplier<List<HealthCheck>> readinessChecks,
      SessionRegistry sessions,
      IdQueryTracker idQueries,
      ProblemMonitor problems,
      Scheduler scheduler) {
    NodeReporter reporter =
        new NodeReporter(replica, readinessChecks, sessions, idQueries, problems, scheduler);
    reporter.runner.repeat("node-report", Duration.ZERO, INTERVAL, reporter::publish);
    return reporter;
  }

  /** Publishes a report now. The simulator also calls it, while the runner does not run. */
  public void publish() {
    NodeReport.Builder report = problems.findings().toBuilder();
    readinessChecks.get().stream()
        .filter(check -> check.verdict() == HealthCheck.Verdict.FAILED)
        .forEach(check -> report.addFailedChecks(check.type().label()));
    ReplicaStatus status = replica.status();
    List<Source> sources;
    try (StoreView view = replica.store().view()) {
      sources = view.sources();
    }
    addConnections(report, status, sources);
    addLastConnections(report, status, sources);
    idQueries.addTo(report, status.members(), scheduler.millis());
    report
        .setWaitingToJoin(status.isWaitingToJoin())
        .setReady(report.getFailedChecksCount() == 0)
        .addAllSources(trackFeeders(status, sources));
    replica.publishReport(report.build());
  }

  private void addConnections(
      NodeReport.Builder report, ReplicaStatus status, List<Source> sources) {
    List<FeederConnection> own = sessions.connections();
    report.addAllConnections(own).addAllClosedConnections(sessions.closedConnections(sources));
    for (ReplicaStatus.MemberStatus member : status.members()) {
      if (ReplicaHealthChecks.isRecentlySeen(member)) {
        List<FeederConnection> connections =
            member.self()
                ? own
                : member.report().map(NodeReport::getConnectionsList).orElse(List.of());
        connections.forEach(
            each -> report.addClusterConnections(each.toBuilder().setNode(member.member().name())));
      }
    }
  }

  private void addLastConnections(
      NodeReport.Builder report, ReplicaStatus status, List<Source> sources) {
    for (ReplicaStatus.MemberStatus member : status.members()) {
      lastConnections.observe(
          member.member().name(),
          member.self() ? report.build() : member.report().orElse(NodeReport.getDefaultInstance()));
    }
    report.addAllLastConnections(
        lastConnections.findDisconnected(sources, report.getClusterConnectionsList()));
  }

  private List<SourceReport> trackFeeders(ReplicaStatus status, List<Source> sources) {
    long now = scheduler.nanoTime();
    List<SourceReport> reports =
        feeders.update(
            sources,
            sessions.poll(now),
            status.members(),
            ReplicaHealthChecks.hasLeader(status),
            now);
    if (feeders.isCutOff(now)) {
      sessions.failOverLongRunning();
    }
    return reports;
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.warn(
        "event=node_report_failed {}; the other members see an outdated state of this node"
            + " until a retry succeeds; report a bug if it repeats",
        summary,
        failure);
  }

  @Override
  public void close() {
    runner.close();
  }
}
