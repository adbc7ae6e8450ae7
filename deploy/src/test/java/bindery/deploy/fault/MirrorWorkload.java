package bindery.deploy.fault;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.process.FaultRunReport;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Tests active leasequery during faults: runs a {@link RoamingFeeder}, and a {@link QueryMirror}
 * for each query type, each on its own thread.
 */
final class MirrorWorkload implements AutoCloseable {
  private static final long STOP_MILLIS = 120_000;

  private final FaultRunReport report;
  private final RoamingFeeder feeder;
  private final Thread feeding;
  private final List<QueryMirror> mirrors;

  /** Starts all threads. The links of the feeder must exist. */
  MirrorWorkload(FaultRunReport report, long seed) {
    this.report = report;
    feeder = new RoamingFeeder(report, seed);
    feeding = FaultWorkload.startThread(feeder, report);
    mirrors = QueryMirror.ofEachType(report);
    mirrors.forEach(mirror -> FaultWorkload.startThread(mirror, report));
  }

  /** Stops the feeder, and compares each mirror with a bulk answer. */
  void finish() throws Exception {
    awaitExercised();
    feeder.stop();
    feeding.join(STOP_MILLIS);
    for (QueryMirror mirror : mirrors) {
      mirror.compare();
    }
  }

  private void awaitExercised() {
    try {
      await()
          .atMost(Cluster.TIMEOUT)
          .until(
              () ->
                  report.counter("roaming_batches") > 0
                      && report.counter("mirror_subscriptions") > 0);
    } catch (ConditionTimeoutException e) {
      report.violation("the mirrors were not exercised");
    }
  }

  @Override
  public void close() {
    feeding.interrupt();
    mirrors.forEach(QueryMirror::close);
  }
}
