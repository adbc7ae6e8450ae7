package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.feeder.PythonFeeder;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills, stops and freezes real feeders and nodes, and checks which sources each node reports as
 * disconnected. Prints how long each report took. The tests build on each other.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class FeederLossLong {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  private static Cluster cluster;
  private static final List<RestartableProcess> feeders = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    PythonFeeder.generateMessages(program, directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
  }

  @AfterAll
  static void stop() {
    feeders.forEach(RestartableProcess::kill);
    cluster.close();
  }

  private static String leaseFile(String source) throws IOException {
    int number = source.hashCode() & 0xff;
    String row =
        "2001:db8:c::%x,00:03:00:01:02:00:00:00:00:%02x,3600,%d,1,3600,0,1,128,0,0,,,0,,0,0,0\n";
    long expires = System.currentTimeMillis() / 1_000 + 3_600;
    return Files.writeString(
            directory.resolve(source + ".csv"), HEADER + row.formatted(number, number, expires))
        .toString();
  }

  /** Starts a long-running feeder that tries the nodes in the given order. */
  private static RestartableProcess follow(String source, int... nodes) throws IOException {
    List<String> arguments =
        List.of(
            "kea-csv",
            leaseFile(source),
            "--follow",
            "--source=" + source,
            "--position=" + directory.resolve(source + ".position"));
    List<Node> servers = IntStream.of(nodes).mapToObj(cluster::node).toList();
    RestartableProcess feeder = Feeders.create(program, directory, source, arguments, servers);
    feeders.add(feeder);
    feeder.start();
    await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve(source + ".position")));
    return feeder;
  }

  private static void awaitMetric(String sample, long sinceNanos, int... nodes) {
    for (int node : nodes) {
      await(sample + " at n" + node)
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(300))
          .ignoreExceptions() // the node may be starting
          .until(() -> Http.body(cluster.node(node).httpAddress(), "/metrics").contains(sample));
    }
    System.out.println(sample + " after " + (System.nanoTime() - sinceNanos) / 1_000_000 + " ms");
  }

  private static String disconnected(String source, int value) {
    return "bindery_source_disconnected{source=\"" + source + "\"} " + value;
  }

  private static void assertNeverDisconnected(String source) throws IOException {
    for (int node = 1; node <= 3; node++) {
      assertThat(cluster.node(node).log()).doesNotContain("source " + source + " is disconnected");
    }
  }

  @Test
  @Order(1)
  void feeder_killedStoppedOrFrozen_isReportedAtEveryNodeUntilItReturns() throws Exception {
    program.runSuccessfully(
        "feed",
        "kea-csv",
        leaseFile("once"),
        "--source",
        "once",
        "--server",
        cluster.node(1).apiAddress());
    RestartableProcess killed = follow("killed", 1);
    RestartableProcess stopped = follow("stopped", 2);
    RestartableProcess frozen = follow("frozen", 3);
    String empty = Files.createFile(directory.resolve("empty")).toString();
    String[] options = {
      "--source=python",
      "--state=" + directory.resolve("python.state"),
      "--held=" + empty,
      "--events=" + empty,
      "--follow"
    };
    try (PythonFeeder python =
        PythonFeeder.start(program, directory, List.of(cluster.node(1).apiAddress()), options)) {
      python.awaitLogged("resync complete", 1);
    }

    long since = System.nanoTime();
    killed.kill();
    stopped.terminate();
    frozen.signal("STOP");
    for (String source : List.of("frozen", "python", "killed", "stopped")) {
      awaitMetric(disconnected(source, 1), since, 1, 2, 3);
    }
    String server = "--server=" + cluster.node(2).apiAddress();
    assertThat(program.runSuccessfully("source", "list", server).out())
        .containsPattern("(?m)^killed .* disconnected\\S* +fed$");
    assertThat(program.runSuccessfully("status", server).err())
        .contains("Warning: n2: source killed is disconnected");
    assertThat(program.runSuccessfully("health", server).err())
        .contains("feed: source frozen is disconnected");
    cluster
        .node(2)
        .awaitLog(
            log ->
                assertThat(log)
                    .contains("event=source_warning warning=disconnected source killed"));
    assertNeverDisconnected("once");

    since = System.nanoTime();
    frozen.signal("CONT");
    awaitMetric(disconnected("frozen", 0), since, 1, 2, 3);
    program.runSuccessfully("source", "remove", "stopped", server);
    assertThat(program.runSuccessfully("status", server).err()).doesNotContain("source stopped");
  }

  // The dead feeders show when a report about the moving one would have appeared.
  @Test
  @Order(2)
  void node_frozenThenKilled_reportsOnlyTheFeederThatIsGone() throws Exception {
    program.runSuccessfully("move-leader", "n1", "--server", cluster.node(1).apiAddress());
    follow("moving", 1, 2, 3);
    RestartableProcess vanished = follow("vanished", 1);
    RestartableProcess withNode = follow("with-node", 2);
    RestartableProcess leader = cluster.node(1).process();

    long since = System.nanoTime();
    leader.signal("STOP");
    try {
      vanished.kill();
      awaitMetric("bindery_cluster_state{state=\"degraded\"} 1", since, 2, 3);
      awaitMetric(disconnected("vanished", 1), since, 2, 3);
    } finally {
      leader.signal("CONT");
    }
    awaitMetric("bindery_cluster_state{state=\"healthy\"} 1", System.nanoTime(), 1, 2, 3);

    since = System.nanoTime();
    cluster.node(2).kill();
    withNode.kill();
    awaitMetric(disconnected("with-node", 1), since, 1, 3);
    cluster
        .node(3)
        .awaitLog(log -> assertThat(log).containsOnlyOnce("event=member_lost member n2"));

    since = System.nanoTime();
    cluster.node(2).start();
    awaitMetric(disconnected("with-node", 1), since, 2);
    assertNeverDisconnected("moving");
  }

  @Test
  @Order(3)
  void cluster_restarted_reportsOnlyTheFeedersThatDoNotReturn() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).kill();
    }
    long since = System.nanoTime();
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).start();
    }

    awaitMetric(disconnected("killed", 1), since, 1, 2, 3);
    assertNeverDisconnected("moving");
    assertNeverDisconnected("once");
  }
}
