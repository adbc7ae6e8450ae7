package bindery.deploy.fault;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Sustains one {@link PartialFailure} in a cluster under feed and query load: {@code
 * PartialFailureRun DIR FAILURE CUTS}. Checks every answer, which nodes answer, that the feed
 * continues, and how often the leader changes. Exits with 1 if a check fails.
 *
 * <p>{@code deploy/fault partial} holds each failure for 30 or 60 s, under the workload of {@code
 * FaultRun}. All nodes must answer afterwards. Meanwhile, these nodes must answer every query:
 *
 * <ul>
 *   <li>Connections to the leader's Raft port are dropped: both followers. The leader changes once.
 *   <li>The link between the leader and one follower is cut: all nodes. The leader changes once.
 *   <li>The link between the followers is cut: all nodes. The leader does not change.
 *   <li>The leader is isolated: the other two. The leader does not change after the election.
 *   <li>The leader is cut off for 32 s, five times: all nodes, after each cut. The leader changes
 *       once for each cut.
 *   <li>A follower is isolated, its disk stalls, or it applies a bulk feed at a tenth of its speed
 *       with a 128 MiB heap: the other two. The leader does not change.
 * </ul>
 */
final class PartialFailureRun {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);
  // The backlog can be nearly a minute of work at full speed, on processors that are shared.
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(5);
  // Several times as long as a leader waits before it transfers leadership.
  private static final Duration HOLD = Duration.ofSeconds(30);
  private static final Duration CUT = Duration.ofSeconds(32);
  private static final Duration LONG_HOLD = Duration.ofMinutes(1);
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(10);
  private static final int SHORT_STALLS = 15;

  private final PackagedProgram program;
  private final FaultCluster cluster;
  private final FaultWorkload workload;
  private final FaultRunReport report;
  private final int leader;
  private final int follower;
  private final int third;

  private PartialFailureRun(
      PackagedProgram program, FaultCluster cluster, FaultWorkload workload, FaultRunReport report)
      throws InterruptedException {
    this.program = program;
    this.cluster = cluster;
    this.workload = workload;
    this.report = report;
    leader = cluster.leader().orElseThrow();
    follower = FaultCluster.next(leader);
    third = FaultCluster.next(follower);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    PartialFailure failure = PartialFailure.valueOf(arguments[1]);
    FaultRunReport report = new FaultRunReport();
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (FaultCluster cluster = FaultCluster.start(program, directory, report)) {
      cluster.putLinks(FaultWorkload.FEEDERS);
      try (FaultWorkload workload =
          FaultWorkload.start(cluster, report, failure.name().hashCode())) {
        new PartialFailureRun(program, cluster, workload, report)
            .run(failure, Integer.parseInt(arguments[2]));
      }
      cluster.checkBackup();
    }
    System.out.println("failure=" + failure + " " + report.summary());
    System.exit(report.isClean() ? 0 : 1);
  }

  private void run(PartialFailure failure, int cuts) throws Exception {
    awaitAnswers(ALL);
    report.log(failure + ": leader at host " + leader + ", follower at host " + follower);
    switch (failure) {
      case LEADER_PORT_BLOCKED -> blockLeaderPort();
      case LEADER_LINK_CUT -> cutLeaderLink();
      case FOLLOWER_LINK_CUT -> cutFollowerLink();
      case FOLLOWER_ISOLATED -> isolateFollower();
      case LEADER_ISOLATED -> isolateLeader();
      case LEADER_CUT_REPEATEDLY -> cutLeaderRepeatedly(cuts);
      case FOLLOWER_DISK_STALLED -> stallFollowerDisk();
      case SLOW_FOLLOWER -> slowFollower();
    }
    report.log("the failure is repaired");
    long term = term();
    awaitAnswers(ALL);
    hold(PROGRESS_EVERY, ALL);
    expectElections(term, 0);
    report.expect("nodes that exited", 0L, report.counter("ended_by_itself"));
    workload.finish();
    workload.readAll();
  }

  // The former leader cannot answer: the new leader cannot connect to it to send the log.
  private void blockLeaderPort() throws Exception {
    long term = term();
    cluster.network().blockPort(leader, FaultCluster.RAFT_PORT);
    awaitLeaderAt(List.of(follower, third));
    awaitAnswers(List.of(follower, third));
    hold(HOLD, List.of(follower, third));
    expectElections(term, 1);
    cluster.network().unblockPort(leader, FaultCluster.RAFT_PORT);
  }

  private void cutLeaderLink() throws Exception {
    long term = term();
    cluster.network().cut(leader, follower);
    cluster.network().cut(follower, leader);
    awaitLeaderAt(List.of(third));
    awaitAnswers(ALL);
    hold(HOLD, ALL);
    expectElections(term, 1);
    cluster.network().reconnect(follower);
  }

  private void cutFollowerLink() throws Exception {
    long term = term();
    cluster.network().cut(third, follower);
    cluster.network().cut(follower, third);
    hold(HOLD, ALL);
    expectElections(term, 0);
    cluster.network().reconnect(follower);
  }

  private void isolateFollower() throws Exception {
    long term = term();
    cluster.network().isolate(follower, true, true);
    hold(LONG_HOLD, List.of(leader, third));
    expectElections(term, 0);
    cluster.network().reconnect(follower);
  }

  private void isolateLeader() throws Exception {
    cluster.network().isolate(leader, true, true);
    awaitLeaderAt(List.of(follower, third));
    awaitAnswers(List.of(follower, third));
    long term = term(); // the election may have taken several terms
    hold(LONG_HOLD, List.of(follower, third));
    expectElections(term, 0);
    cluster.network().reconnect(leader);
  }

  // The former leader has uncommitted entries, which it must truncate when it returns.
  private void cutLeaderRepeatedly(int cuts) throws Exception {
    for (int cut = 1; cut <= cuts; cut++) {
      int host = cluster.leader().orElseThrow();
      cluster.network().isolate(host, true, true);
      TimeUnit.MILLISECONDS.sleep(CUT.toMillis());
      cluster.network().reconnect(host);
      long startNanos = System.nanoTime();
      awaitAnswers(ALL);
      report.log(
          "cut "
              + cut
              + ": all answer after "
              + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos)
              + " ms");
    }
  }

  private void stallFollowerDisk() throws Exception {
    long term = term();
    // Each stall catches the threads at other places. None may keep the node from responding.
    VersionedGroupReader reader = workload.reader(follower);
    for (int stall = 0; stall < SHORT_STALLS; stall++) {
      long unanswered = reader.unanswered();
      withFrozenDisk(
          follower,
          () ->
              await("the follower refuses a query", HOLD, () -> reader.unanswered() > unanswered));
      awaitAnswers(ALL);
    }
    cluster.node(follower).recordDisturbance();
    withFrozenDisk(follower, () -> hold(LONG_HOLD, List.of(leader, third)));
    expectElections(term, 0);
  }

  private interface Check {
    void run() throws Exception;
  }

  private void withFrozenDisk(int host, Check check) throws Exception {
    Path disk = cluster.node(host).disk().path();
    SystemCommands.run("fsfreeze --freeze " + disk);
    try {
      check.run();
    } finally {
      SystemCommands.run("fsfreeze --unfreeze " + disk);
    }
  }

  @SuppressWarnings("try") // the throttle works while it is open
  private void slowFollower() throws Exception {
    SupervisedNode node = cluster.node(follower);
    report.expect("the follower stops", true, node.stop());
    node.setJavaOptions("-Xmx128m " + ApplyThrottle.javaOption(follower));
    node.start();
    awaitAnswers(ALL);
    long term = term();
    Process feed = startBulkFeed();
    try (ApplyThrottle throttle = ApplyThrottle.start(follower, report)) {
      hold(LONG_HOLD, List.of(leader, third));
      report.expect("the bulk feed still runs", true, feed.isAlive());
      expectElections(term, 0);
      long lag = status(leader).getRevision() - status(follower).getRevision();
      report.log("the slow follower is " + lag + " entries behind");
    } finally {
      feed.destroyForcibly().waitFor();
    }
    await(
        "the follower has caught up",
        CATCH_UP_TIMEOUT,
        () -> status(leader).getRevision() <= status(follower).getRevision());
  }

  // Renews a fixed set of clients, so that the store stays small. It runs until it is killed.
  private Process startBulkFeed() throws IOException {
    String server = SimulatedNetwork.address(leader) + ":" + FaultCluster.API_PORT;
    return new ProcessBuilder(
            program.commandLine(
                "bench", "feed", "--server", server, "--clients=50000", "--renew=100000000"))
        .inheritIO()
        .start();
  }

  private void awaitLeaderAt(List<Integer> hosts) throws Exception {
    await(
        "the leader is at one of hosts " + hosts,
        RECOVERY_TIMEOUT,
        () -> cluster.leader().filter(hosts::contains).isPresent());
  }

  private void awaitAnswers(List<Integer> hosts) throws Exception {
    for (int host : hosts) {
      VersionedGroupReader reader = workload.reader(host);
      // The first answer may belong to a query that was sent earlier.
      long wanted = reader.answered() + 2;
      await("host " + host + " answers", RECOVERY_TIMEOUT, () -> reader.answered() >= wanted);
    }
  }

  // Ends the run on failure, because the later checks depend on the condition.
  private void await(String description, Duration timeout, Callable<Boolean> condition)
      throws Exception {
    if (!report.await(description, timeout, condition)) {
      throw new AssertionError("timed out after " + timeout.toSeconds() + " s: " + description);
    }
  }

  // For this long, the hosts must answer every query and the feed must make progress.
  private void hold(Duration duration, List<Integer> hosts) throws InterruptedException {
    List<VersionedGroupReader> readers = hosts.stream().map(workload::reader).toList();
    long unanswered = unanswered(readers);
    for (long round = duration.dividedBy(PROGRESS_EVERY); round > 0; round--) {
      long acknowledged = report.counter("batches_acknowledged");
      List<Long> answered = readers.stream().map(VersionedGroupReader::answered).toList();
      TimeUnit.MILLISECONDS.sleep(PROGRESS_EVERY.toMillis());
      if (report.counter("batches_acknowledged") == acknowledged) {
        report.violation("no batch was acknowledged in " + PROGRESS_EVERY.toSeconds() + " s");
      }
      for (int i = 0; i < hosts.size(); i++) {
        if (readers.get(i).answered() == answered.get(i)) {
          report.violation(
              "host " + hosts.get(i) + " answered nothing in " + PROGRESS_EVERY.toSeconds() + " s");
        }
      }
    }
    report.expect("unanswered queries at hosts " + hosts, 0L, unanswered(readers) - unanswered);
  }

  private static long unanswered(List<VersionedGroupReader> readers) {
    return readers.stream().mapToLong(VersionedGroupReader::unanswered).sum();
  }

  private void expectElections(long termBefore, long expected) throws InterruptedException {
    report.expect("elections", expected, term() - termBefore);
  }

  private long term() throws InterruptedException {
    long term = 0;
    for (int host : ALL) {
      term = Math.max(term, cluster.status(host).map(StatusResponse::getTerm).orElse(0L));
    }
    return term;
  }

  private StatusResponse status(int host) throws InterruptedException {
    return cluster.status(host).orElseThrow();
  }
}
