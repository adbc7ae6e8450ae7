package bindery.deploy.fault;

import bindery.apiclient.ApiException;
import bindery.deploy.fault.FaultSchedule.Step;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.v1.HashResponse;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Injects faults into a cluster under feed and query load, and checks every answer: {@code FaultRun
 * DIR SEED FAULTS}. Prints events to standard error and a summary to standard output. Exits with 1
 * if a guarantee was violated.
 *
 * <p>{@code deploy/fault} runs this class on three nodes of the packaged program. Each has its own
 * network namespace, 512 MiB disk and clock. Four feeders write, and one requestor per node queries
 * continuously. The seed selects the faults ({@code FaultKind}), which are injected two at a time,
 * or three at a time with five nodes.
 *
 * <p>If the system property {@code fault.released} names the tar file of a release, the nodes start
 * with that release, and are upgraded and rolled back between the faults.
 *
 * <p>At the end, all nodes must recover automatically, have the same {@code bindery hash}, and
 * return every acknowledged update.
 */
final class FaultRun {
  // Enough to lose the quorum.
  private static final int OVERLAPPING_MAX = FaultCluster.HOSTS / 2 + 1;
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final int HASH_ATTEMPTS = 4;
  private static final long POLL_MILLIS = 500;

  private final FaultCluster cluster;
  private final FaultWorkload workload;
  private final FaultRunReport report;
  private final List<ActiveFault> active = new ArrayList<>();

  private record ActiveFault(FaultKind fault, int host, long endNanos) {}

  private FaultRun(FaultCluster cluster, FaultWorkload workload, FaultRunReport report) {
    this.cluster = cluster;
    this.workload = workload;
    this.report = report;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    long seed = Long.parseLong(arguments[1]);
    int faults = Integer.parseInt(arguments[2]);
    FaultRunReport report = new FaultRunReport();
    PackagedProgram program = PackagedProgram.unpack(directory);
    PackagedProgram initialProgram = program;
    List<Step> steps = FaultSchedule.generate(seed, faults);
    String released = System.getProperty("fault.released");
    if (released != null) {
      initialProgram = PackagedProgram.unpackRelease(directory, Path.of(released));
      steps = FaultSchedule.withUpgrade(seed, steps);
    }
    try (FaultCluster cluster = FaultCluster.start(program, initialProgram, directory, report)) {
      cluster.putLinks(RoamingFeeder.LAST_PLACE);
      try (FaultWorkload workload = FaultWorkload.start(cluster, report, seed);
          MirrorWorkload mirrors = new MirrorWorkload(report, seed)) {
        new FaultRun(cluster, workload, report).run(steps, mirrors);
      }
      cluster.checkBackup();
    }
    System.out.println("seed=" + seed + " faults=" + faults + " " + report.summary());
    System.exit(report.isClean() ? 0 : 1);
  }

  private void run(List<Step> steps, MirrorWorkload mirrors) throws Exception {
    for (Step step : steps) {
      TimeUnit.MILLISECONDS.sleep(step.delay().toMillis());
      repairDue(OVERLAPPING_MAX - 1);
      int host = step.isAtLeader() ? cluster.leader().orElse(step.host()) : step.host();
      if (step.fault().destroysData()) {
        injectDataLoss(step, host);
      } else {
        inject(step, host);
      }
    }
    repairDue(0);
    awaitHealthy();
    workload.finish();
    mirrors.finish();
    compareStores();
    workload.readAll();
  }

  private void inject(Step step, int host) throws InterruptedException {
    report.increment("faults");
    report.increment("fault_" + step.fault());
    report.log(step.fault() + " at host " + host + " for " + step.hold().toMillis() + " ms");
    if (step.fault().restartsFeeder()) {
      workload.restartFeeder(host);
    }
    step.fault().inject(cluster, host, new Random(step.seed()));
    active.add(new ActiveFault(step.fault(), host, System.nanoTime() + step.hold().toNanos()));
  }

  // Repairs the faults that are due, and waits until at most this many remain.
  private void repairDue(int remainingMax) throws InterruptedException {
    active.sort(Comparator.comparingLong(ActiveFault::endNanos));
    while (!active.isEmpty()) {
      ActiveFault first = active.get(0);
      long remainingNanos = first.endNanos() - System.nanoTime();
      if (remainingNanos > 0 && active.size() <= remainingMax) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(Math.max(0, remainingNanos));
      first.fault().repair(cluster, first.host());
      active.remove(0);
    }
  }

  private void awaitHealthy() throws InterruptedException, IOException {
    Optional<String> problem = cluster.awaitHealthy();
    problem.ifPresent(
        text ->
            report.violation("all faults are repaired, but the cluster is not healthy: " + text));
  }

  // Data must not be lost on two nodes at once, so the others must be healthy first.
  private void injectDataLoss(Step step, int host) throws IOException, InterruptedException {
    repairDue(0);
    awaitHealthy();
    inject(new Step(step.fault(), host, false, step.delay(), Duration.ZERO, step.seed()), host);
    repairDue(0);
    SupervisedNode node = cluster.node(host);
    if (step.fault() == FaultKind.LOST_DISK) {
      replace(host);
    } else {
      report.log(node.name() + ": " + node.damage());
      node.start();
      if (recovers(node)) {
        report.increment("damage_borne");
      } else {
        report.increment("damage_refused");
        report.log(node.name() + " refuses to start: " + node.lastError());
        if (!node.lastError().contains(node.dataDirectory().toString())) {
          report.violation(
              node.name()
                  + " does not name its data directory in the error about "
                  + node.damage()
                  + ": "
                  + node.lastError());
        }
        if (node.damage().startsWith("store/") && !node.hasLogged("damaged again")) {
          report.violation(node.name() + " did not repair its store: " + node.lastError());
        }
        replace(host);
      }
    }
    awaitHealthy();
  }

  private void replace(int host) throws IOException, InterruptedException {
    cluster
        .replace(host)
        .ifPresent(text -> report.violation("host " + host + " could not be replaced: " + text));
    report.increment("members_replaced");
  }

  // Returns whether the node catches up. It may exit once, to repair its store.
  private boolean recovers(SupervisedNode node) throws InterruptedException {
    long endNanos = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
    long committed = 0;
    while (System.nanoTime() - endNanos < 0) {
      if (node.unexpectedExits() > 1) {
        return false;
      }
      if (committed == 0) {
        committed = committedElsewhere(node); // the others may be down with damage of their own
      }
      Optional<StatusResponse> status = cluster.status(node.host());
      if (status.isPresent() && committed > 0 && status.get().getRevision() >= committed) {
        return true;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    report.violation(node.name() + " neither recovered nor exited after " + node.damage());
    return false;
  }

  private long committedElsewhere(SupervisedNode node) throws InterruptedException {
    long committed = 0;
    for (int host = 1; host <= FaultCluster.HOSTS; host++) {
      if (host != node.host()) {
        committed =
            Math.max(
                committed, cluster.status(host).map(StatusResponse::getCommittedIndex).orElse(0L));
      }
    }
    return committed;
  }

  private void compareStores() throws InterruptedException, IOException {
    String failure = "";
    for (int i = 0; i < HASH_ATTEMPTS; i++) {
      awaitHealthy(); // a node that finds damage during the scan is repaired
      try {
        Map<Integer, HashResponse> hashes = cluster.hashes();
        Set<ByteString> values =
            hashes.values().stream().map(HashResponse::getHash).collect(Collectors.toSet());
        if (values.size() != 1) {
          report.violation("the nodes have different content hashes: " + hashes);
        }
        for (int host = 1; host <= FaultCluster.HOSTS; host++) {
          for (String error : cluster.verify(host)) {
            report.violation(cluster.node(host).name() + ": " + error);
          }
        }
        return;
      } catch (ApiException e) {
        failure = String.valueOf(e.getMessage());
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
    report.violation("the nodes could not be compared: " + failure);
  }
}
