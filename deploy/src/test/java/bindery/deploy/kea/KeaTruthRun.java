package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.AnswerJudge;
import bindery.deploy.judge.GrantLedger;
import bindery.deploy.judge.HistoryJudge;
import bindery.deploy.testbed.client.SubscriberLine;
import bindery.deploy.testbed.client.SubscriberPopulation;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.v1.UnknownInterval;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Lets seeded clients and relays talk to a real Kea, and judges the cluster by what Kea replied to
 * them; see {@link AnswerJudge} and {@link HistoryJudge}. Each seed adds a population to the same
 * Kea and cluster.
 *
 * <p>Arguments: {@code DIRECTORY FEEDER FIRST-SEED SEEDS}, where FEEDER is kea-csv or kea-ha.
 */
final class KeaTruthRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final KeaTestbed testbed;
  private final RestartableProcess feeder;
  private final GrantLedger ledger = new GrantLedger();
  private final List<SubscriberLine> lines = new ArrayList<>();
  private int withoutKeaLine;

  private KeaTruthRun(KeaTestbed testbed, RestartableProcess feeder) {
    this.testbed = testbed;
    this.feeder = feeder;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    String feeder = arguments[1];
    long firstSeed = Long.parseLong(arguments[2]);
    int seeds = Integer.parseInt(arguments[3]);
    List<String> reserved =
        IntStream.range(0, seeds).mapToObj(group -> SubscriberPopulation.duid(group, 0)).toList();
    String config = SubscriberNetwork.keaConfig(feeder.equals("kea-ha"), reserved);
    Path home = directory.resolve("kea");
    SubscriberNetwork.createPorts();
    KeaTestbed.run(
        directory,
        KeaProcess.onHost(0, KeaVersion.SID, config, home, Map.of()),
        testbed -> {
          KeaTruthRun run = new KeaTruthRun(testbed, startFeeder(testbed, feeder, home));
          for (int group = 0; group < seeds; group++) {
            run.play(group, firstSeed + group);
          }
          assertThat(run.withoutKeaLine).as("lines that Kea had dropped").isPositive();
          assertThat(testbed.kea().cleanupCount()).as("lease file cleanups").isPositive();
        });
  }

  private static RestartableProcess startFeeder(KeaTestbed testbed, String kind, Path keaHome) {
    List<String> command = new ArrayList<>(List.of("feed", kind, "--source", "kea1"));
    command.addAll(List.of("--kea-config", keaHome.resolve("etc/kea-dhcp6.conf").toString()));
    command.addAll(
        kind.equals("kea-ha")
            ? List.of("--kea", "http://127.0.0.1:8005/")
            : List.of(
                keaHome.resolve("var-lib/kea-leases6.csv").toString(),
                "--follow",
                "--position",
                testbed.directory().resolve("position").toString()));
    command.addAll(KeaTestbed.serverOptions());
    RestartableProcess feeder = testbed.startFeeder(kind, command);
    String[] query = {
      "query", "link", "2001:db8:1::1", "--server", testbed.nodes().get(0).leasequeryAddress()
    };
    // Exit code 4 is an empty answer, which needs the links and a complete resync.
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .failFast(feeder::requireAlive)
        .until(() -> testbed.program().run(query).exitCode() == 4);
    return feeder;
  }

  private void play(int group, long seed) throws Exception {
    long start = awaitCoverage();
    int keaStarts = testbed.kea().process().startCount();
    SubscriberPopulation population = new SubscriberPopulation(group, seed, ledger, lines);
    act(population, 2);
    var unused = awaitRightLinks();
    act(population, 4);
    long end = System.currentTimeMillis() / 1_000;
    judge(population, seed, "live updates");
    HistoryJudge history = judgeHistory(seed, start, end);
    if (testbed.kea().process().startCount() == keaStarts) {
      // If the machine stalls a feeder for a second, the time of an end is rightly unknown.
      assertThat(history.unknown().keySet()).isSubsetOf(UnknownInterval.Reason.END_UNKNOWN);
    }

    // Kea sends no update for a command. The feeder finds those when it starts.
    population.administer(testbed.kea());
    feeder.kill();
    KeaTestbedNode victim = testbed.nodes().get((int) (seed % KeaTestbed.NODE_COUNT));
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

  private HistoryJudge judgeHistory(long seed, long from, long to) throws Exception {
    HistoryJudge judge = new HistoryJudge(ledger, seed);
    judge.judge(testbed.nodes().get((int) (seed % KeaTestbed.NODE_COUNT)), from, to);
    System.out.printf(
        "seed %d: the history of %d lease-seconds is right; unknown: %s%n",
        seed, judge.seconds(), judge.unknown());
    return judge;
  }

  // Kea's times have whole seconds, and real clients do one thing in each.
  private static void act(SubscriberPopulation population, int seconds) throws IOException {
    for (int i = 0; i < seconds; i++) {
      awaitNextSecond();
      population.act();
    }
    awaitNextSecond();
  }

  static void awaitNextSecond() {
    long second = System.currentTimeMillis() / 1_000;
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> System.currentTimeMillis() / 1_000 > second);
  }

  private AnswerJudge awaitRightLinks() {
    List<AnswerJudge> passed = new ArrayList<>();
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () -> {
              feeder.requireAlive();
              AnswerJudge judge = new AnswerJudge(testbed, ledger, lines);
              judge.judgeLinks();
              passed.add(judge);
            });
    return passed.get(0);
  }

  private void judge(SubscriberPopulation population, long seed, String phase) throws IOException {
    AnswerJudge judge = awaitRightLinks();
    judge.judgeQueries(population.duids());
    judge.judgeLookup();
    judge.judgeRoutes();
    withoutKeaLine += judge.withoutKeaLine();
    System.out.printf(
        "seed %d, %s: %d leases are right; Kea had dropped the line of %d%n",
        seed, phase, judge.leases(), judge.withoutKeaLine());
  }
}
