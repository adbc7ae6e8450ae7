package bindery.deploy.kea.replies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.kea.SubscriberLine;
import bindery.deploy.kea.SubscriberNetwork;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.v1.UnknownInterval;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lets seeded clients and relays talk to a real Kea, and judges the cluster by what Kea replied to
 * them; see {@link AnswerChecks} and {@link HistoryChecks}. Each seed adds a population to the same
 * Kea and cluster.
 */
final class KeaTruthRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Testbed testbed;
  private final RestartableProcess feeder;
  private final boolean replaysLeaseFile;
  private final KeaRecords records = new KeaRecords();
  private final List<SubscriberLine> lines = new ArrayList<>();
  private int withoutKeaLine;

  private KeaTruthRun(Testbed testbed, RestartableProcess feeder, boolean replaysLeaseFile) {
    this.testbed = testbed;
    this.feeder = feeder;
    this.replaysLeaseFile = replaysLeaseFile;
    testbed.kea().onLeaseFileLoad(records::recordLeaseFileLoad);
  }

  static void run(Testbed testbed, String feeder) throws Exception {
    int seeds = KeaRunParameters.TRUTH_SEEDS;
    List<String> reserved =
        IntStream.range(0, seeds).mapToObj(group -> SubscriberPopulation.duid(group, 0)).toList();
    SubscriberNetwork.createPorts();
    // Kea's reclamation timer can overwrite a lease that it has just granted again. So the run
    // reclaims the expired leases itself, while no client is active.
    testbed.start(SubscriberNetwork.keaConfig(feeder.equals("kea-ha"), reserved).reclaimEvery(0));
    KeaTruthRun run =
        new KeaTruthRun(testbed, startFeeder(testbed, feeder), feeder.equals("kea-csv"));
    for (int group = 0; group < seeds; group++) {
      run.play(group, KeaRunParameters.SEED + group);
    }
    assertThat(run.withoutKeaLine).as("lines that Kea had dropped").isPositive();
  }

  private static RestartableProcess startFeeder(Testbed testbed, String kind) {
    RestartableProcess feeder =
        kind.equals("kea-ha")
            ? testbed.startFeeder(kind)
            : testbed.startFeeder(kind, "--position=" + testbed.directory().resolve("position"));
    String[] query = {
      "query", "link", "2001:db8:1::1", "--server", testbed.nodes().get(0).leasequeryAddress()
    };
    // Exit code 4 is an empty answer, which needs the links and a complete resync.
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .failFast(feeder::requireAlive)
        .until(() -> testbed.program().inProcess().run(query).exitCode() == 4);
    return feeder;
  }

  private void play(int group, long seed) throws Exception {
    long start = awaitCoverage();
    SubscriberPopulation population = new SubscriberPopulation(group, seed, records, lines);
    act(population, 2);
    var unused = awaitRightLinks();
    act(population, 4);
    long end = System.currentTimeMillis() / 1_000;
    judge(population, seed, "live updates");
    HistoryChecks history = judgeHistory(seed, start, end);
    // If the machine stalls a feeder for a second, the time of an end is rightly unknown.
    assertThat(history.unknown().keySet()).isSubsetOf(UnknownInterval.Reason.END_UNKNOWN);

    await("a lease file cleanup").atMost(TIMEOUT).until(() -> testbed.kea().cleanupCount() > 0);

    // Kea sends no update for a command. The feeder finds those when it starts.
    population.administer(testbed.kea());
    feeder.kill();
    Node victim = testbed.nodes().get((int) (seed % Testbed.NODE_COUNT));
    victim.process().kill();
    act(population, 2);
    if (seed % 2 == 0) {
      testbed.kea().process().kill();
      testbed.kea().start();
    }
    feeder.start();
    victim.process().start();
    act(population, 2);
    victim.awaitReady();
    var unused1 = awaitCoverage();
    act(population, 2);
    end = System.currentTimeMillis() / 1_000;
    judge(population, seed, "commands and restarts");
    var unused2 = judgeHistory(seed, start, end);

    if (replaysLeaseFile) {
      replayShortLeases(population, seed, start);
    }
  }

  /** Reloads the feeder while Kea's lease file still has the rows of leases that ended at once. */
  private void replayShortLeases(SubscriberPopulation population, long seed, long start)
      throws Exception {
    KeaServer kea = testbed.kea();
    kea.reload(kea.config().leaseFile(KeaConfig.LEASE_FILE, 0));
    population.flap();
    long afterEnds = System.currentTimeMillis() / 1_000 + 3;
    await().atMost(TIMEOUT).until(() -> System.currentTimeMillis() / 1_000 > afterEnds + 1);
    kea.reclaimExpiredLeases();
    var unused = awaitCoverage();
    long resyncs = countResyncs();
    feeder.reload();
    feeder.awaitCondition("a resync", () -> countResyncs() > resyncs);
    var unused1 = awaitCoverage();
    var unused2 = awaitRightLinks();
    var unused3 = judgeHistory(seed, start, afterEnds);
    kea.reload(kea.config().leaseFile(KeaConfig.LEASE_FILE, SubscriberNetwork.CLEANUP_SECONDS));
  }

  private long countResyncs() {
    return feeder.log().lines().filter(line -> line.contains("resynced")).count();
  }

  /** Waits until the feeder confirms the present, and returns the time. */
  private long awaitCoverage() {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .failFast(feeder::requireAlive)
        .until(
            () ->
                testbed
                        .program()
                        .inProcess()
                        .run(
                            "lease",
                            "history",
                            "2001:db8:1::1",
                            "--at",
                            "now",
                            "--server",
                            testbed.nodes().get(0).apiAddress())
                        .exitCode()
                    == 4);
    return System.currentTimeMillis() / 1_000;
  }

  private HistoryChecks judgeHistory(long seed, long from, long to) throws Exception {
    HistoryChecks checks = new HistoryChecks(records, seed);
    checks.judge(testbed.nodes().get((int) (seed % Testbed.NODE_COUNT)), from, to);
    System.out.printf(
        "seed %d: the history of %d lease-seconds is right; unknown: %s%n",
        seed, checks.seconds(), checks.unknown());
    return checks;
  }

  // Kea's times have whole seconds, and real clients do one thing in each.
  private void act(SubscriberPopulation population, int seconds) throws IOException {
    for (int i = 0; i < seconds; i++) {
      KeaServer.awaitNextSecond();
      population.act();
      testbed.kea().reclaimExpiredLeases();
    }
    KeaServer.awaitNextSecond();
  }

  private AnswerChecks awaitRightLinks() {
    List<AnswerChecks> passed = new ArrayList<>();
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () -> {
              feeder.requireAlive();
              AnswerChecks checks = new AnswerChecks(testbed, records, lines);
              checks.judgeLinks();
              passed.add(checks);
            });
    return passed.get(0);
  }

  private void judge(SubscriberPopulation population, long seed, String phase) throws IOException {
    AnswerChecks checks = awaitRightLinks();
    checks.judgeQueries(population.duids());
    checks.judgeLookup();
    checks.judgeRoutes();
    withoutKeaLine += checks.withoutKeaLine();
    System.out.printf(
        "seed %d, %s: %d leases are right; Kea had dropped the line of %d%n",
        seed, phase, checks.leases(), checks.withoutKeaLine());
  }
}
