package bindery.deploy.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.deploy.PackagedProgram;
import bindery.deploy.PackagedProgram.CommandResult;
import bindery.deploy.kea.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
  private static final String LINK = "2001:db8:77::";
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

  private final PackagedProgram program;
  private final FaultCluster cluster;
  private final Path directory;
  private int leases;
  private int leasesAnswered;

  private ClockFaultsRun(PackagedProgram program, FaultCluster cluster, Path directory) {
    this.program = program;
    this.cluster = cluster;
    this.directory = directory;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    PackagedProgram program = PackagedProgram.unpack(directory);
    try (FaultCluster cluster = FaultCluster.start(program, directory, new FaultRunReport())) {
      new ClockFaultsRun(program, cluster, directory).run(Fault.valueOf(arguments[1]));
    }
  }

  private void run(Fault fault) throws Exception {
    assertThat(program.run("link", "put", "a", LINK + "/64", api(1)).exitCode()).isZero();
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
      System.out.println(fault + ": all nodes have the " + leases + " leases");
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
    cluster.all().forEach(NodeProcess::kill);
    setNodeClocks(nodeClock);
    kea.setClock(serverClock);
    cluster.all().forEach(NodeProcess::start);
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
    leasesAnswered = leases;
  }

  private boolean hasAllLeases(NodeProcess node) {
    String server = SimulatedNetwork.address(node.host()) + ":" + FaultCluster.QUERY_PORT;
    CommandResult answer = program.run("query", "link", LINK + "1", "--server", server);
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
                .filter(lease -> !found.contains(address(lease)))
                .count())
        .as("leases that a successful answer of %s lacks", node.name())
        .isZero();
    return found.size() == leases;
  }

  private static String address(int lease) {
    return LINK + "1:" + Integer.toHexString(lease);
  }

  private static String api(int host) {
    return "--server=" + SimulatedNetwork.address(host) + ":" + FaultCluster.API_PORT;
  }

  /** Writes a lease file, and runs its feeder with the same clock. */
  private final class Server implements AutoCloseable {
    private final Path file;
    private final Path clock;
    private final RestartableProcess feeder;
    private int offset;

    Server(String name, int seconds) throws IOException {
      file = directory.resolve(name + ".csv");
      clock = directory.resolve(name + ".clock");
      setClock(seconds);
      Files.writeString(
          file,
          "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
              + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n");
      Map<String, String> environment = new HashMap<>();
      FakeTimeClock.attach(environment, clock);
      feeder =
          new RestartableProcess(
              name,
              program.commandLine(
                  "feed",
                  "kea-csv",
                  file.toString(),
                  "--follow",
                  "--source=" + name,
                  api(1),
                  api(2),
                  api(3)),
              environment,
              directory.resolve(name + ".log"));
      feeder.start();
    }

    void setClock(int seconds) throws IOException {
      offset = seconds;
      DurableFiles.write(clock, "%+ds%n".formatted(seconds));
    }

    void grant(int valid) throws IOException {
      StringBuilder rows = new StringBuilder();
      long expiry = Instant.now().getEpochSecond() + offset + valid;
      for (int end = leases + GROUP; leases < end; leases++) {
        rows.append(
            "%s,00:03:00:01:02:00:00:00:%02x:%02x,%d,%d,1,60,0,1,128,0,0,,,0,,1,0\n"
                .formatted(address(leases), leases >> 8, leases & 0xff, valid, expiry));
      }
      Files.writeString(file, rows, StandardOpenOption.APPEND);
    }

    @Override
    public void close() {
      feeder.close();
    }
  }
}
