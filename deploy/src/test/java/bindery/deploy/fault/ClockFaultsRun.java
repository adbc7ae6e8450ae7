package bindery.deploy.fault;

import static bindery.deploy.fault.LeaseFileTestbed.LINK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Sets the clocks of three nodes and of a lease file's feeder: {@code ClockFaultsRun DIR FAULT}. No
 * query may fail because of a clock, or lack a lease that the nodes had served. The answers must
 * become complete without a command.
 */
final class ClockFaultsRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  // Longer than the nodes and the feeder take to log their new times.
  private static final Duration STEADY = Duration.ofSeconds(12);
  private static final int HOUR = 3_600;
  private static final int OUTAGE = 600;
  private static final int GROUP = 100;

  enum Fault {
    /** After an outage, the nodes start an hour ahead. */
    AHEAD_AFTER_OUTAGE(0, 0),
    /** The running nodes jump an hour ahead, together with a second source. */
    JUMP_WITH_SECOND_SOURCE(0, 0),
    /** All clocks have always been an hour ahead, and are corrected together. */
    STEPPED_BACK(HOUR, HOUR),
    /** After three hours without power, the nodes start with their old time. */
    BEHIND_AT_BOOT(0, 0),
    /** The server has always been six minutes slow, and the nodes have an outage. */
    SLOW_SERVER_AFTER_OUTAGE(0, -360);

    private final int nodesAtStart;
    private final int serverAtStart;

    Fault(int nodesAtStart, int serverAtStart) {
      this.nodesAtStart = nodesAtStart;
      this.serverAtStart = serverAtStart;
    }
  }

  private final LeaseFileTestbed testbed;
  private final FaultCluster cluster;
  private int leasesAnswered;

  private ClockFaultsRun(LeaseFileTestbed testbed) {
    this.testbed = testbed;
    cluster = testbed.cluster();
  }

  public static void main(String[] arguments) throws Exception {
    Fault fault = Fault.valueOf(arguments[1]);
    LeaseFileTestbed.run(Path.of(arguments[0]), testbed -> new ClockFaultsRun(testbed).run(fault));
  }

  private void run(Fault fault) throws Exception {
    setNodeClocks(fault.nodesAtStart);
    try (Server kea = new Server("kea", fault.serverAtStart)) {
      kea.grant(24 * HOUR);
      kea.grant(fault == Fault.BEHIND_AT_BOOT ? 4 * HOUR : HOUR / 2);
      awaitCompleteAnswers(Duration.ZERO);
      switch (fault) {
        case AHEAD_AFTER_OUTAGE -> {
          restartNodes(OUTAGE + HOUR, kea, OUTAGE);
          setNodeClocks(OUTAGE);
        }
        case JUMP_WITH_SECOND_SOURCE -> jumpWithSecondSource();
        case STEPPED_BACK -> {
          setNodeClocks(0);
          kea.setClock(0);
        }
        case BEHIND_AT_BOOT -> {
          restartNodes(0, kea, 3 * HOUR);
          setNodeClocks(3 * HOUR);
        }
        case SLOW_SERVER_AFTER_OUTAGE -> restartNodes(OUTAGE, kea, OUTAGE + fault.serverAtStart);
      }
      kea.grant(300);
      awaitCompleteAnswers(STEADY);
      System.out.println(fault + ": all nodes have the " + testbed.leases() + " leases");
    }
  }

  private void jumpWithSecondSource() throws IOException {
    try (Server second = new Server("second", 0)) {
      second.grant(24 * HOUR);
      awaitCompleteAnswers(Duration.ZERO);
      second.setClock(HOUR);
      setNodeClocks(HOUR);
      awaitCompleteAnswers(STEADY);
    }
  }

  private void setNodeClocks(int seconds) {
    cluster.all().forEach(node -> node.setClock(Duration.ofSeconds(seconds)));
  }

  private void restartNodes(int nodeClock, Server kea, int serverClock) throws IOException {
    cluster.all().forEach(SupervisedNode::kill);
    setNodeClocks(nodeClock);
    kea.setClock(serverClock);
    cluster.all().forEach(SupervisedNode::start);
    kea.grant(HOUR / 2);
    awaitCompleteAnswers(Duration.ZERO);
  }

  private void awaitCompleteAnswers(Duration during) {
    await()
        .during(during)
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(
            () ->
                cluster.all().stream().filter(this::hasAllLeases).count() == cluster.all().size());
    leasesAnswered = testbed.leases();
  }

  private boolean hasAllLeases(SupervisedNode node) {
    CommandResult answer = testbed.queryLink(node.host());
    if (answer.exitCode() != 0 && answer.exitCode() != 4) {
      assertThat(answer.err()).as("the reason for a failed query").doesNotContain("expired");
      return false;
    }
    List<String> found =
        Pattern.compile(LINK + "1:\\p{XDigit}+")
            .matcher(answer.out())
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(
            IntStream.range(0, leasesAnswered)
                .filter(lease -> !found.contains(LeaseFileTestbed.address(lease)))
                .count())
        .as("leases that a successful answer of %s lacks", node.name())
        .isZero();
    return found.size() == testbed.leases();
  }

  /** Writes a lease file, and runs its feeder with the same clock. */
  private final class Server implements AutoCloseable {
    private final String name;
    private final Path clock;
    private final RestartableProcess feeder;
    private int offset;

    Server(String name, int seconds) throws IOException {
      this.name = name;
      clock = testbed.file(name + ".clock");
      setClock(seconds);
      Map<String, String> environment = new HashMap<>();
      FakeTimeClock.attach(environment, clock);
      feeder = testbed.startFeeder(name, environment);
    }

    void setClock(int seconds) throws IOException {
      offset = seconds;
      DurableFiles.write(clock, "%+ds%n".formatted(seconds));
    }

    void grant(int valid) throws IOException {
      testbed.append(name, GROUP, Instant.now().plusSeconds(offset), valid);
    }

    @Override
    public void close() {
      feeder.close();
    }
  }
}
