package bindery.deploy.fault;

import java.util.List;

/** Runs a {@link RoamingFeeder} and a {@link QueryMirror} for each query type, each on a thread. */
final class MirrorWorkload implements AutoCloseable {
  private static final long STOP_MILLIS = 120_000;

  private final Findings findings;
  private final RoamingFeeder feeder;
  private final Thread feeding;
  private final List<QueryMirror> mirrors;

  /** Starts all threads. The links of the feeder must exist. */
  MirrorWorkload(Findings findings, long seed) {
    this.findings = findings;
    feeder = new RoamingFeeder(findings, seed);
    feeding = Workload.started(feeder, findings);
    mirrors = QueryMirror.ofEachType(findings);
    mirrors.forEach(mirror -> Workload.started(mirror, findings));
  }

  /** Stops the feeder, and compares each mirror with a bulk answer. */
  void finish() throws Exception {
    feeder.stop();
    feeding.join(STOP_MILLIS);
    for (QueryMirror mirror : mirrors) {
      mirror.compare();
    }
    if (findings.counted("roaming_batches") == 0 || findings.counted("mirror_subscriptions") == 0) {
      findings.violation("the mirrors were not exercised");
    }
  }

  @Override
  public void close() {
    feeding.interrupt();
    mirrors.forEach(QueryMirror::close);
  }
}
