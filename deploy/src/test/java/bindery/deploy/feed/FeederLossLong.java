package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import bindery.deploy.testbed.feeder.PythonFeeder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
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
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";

  @TempDir private static Path directory;

  private static PackagedProgram program;
  private static DevClusterProcess cluster;
  private static final List<Process> feeders = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    PythonFeeder.generateMessages(program, directory);
    cluster = DevClusterProcess.start(program, directory.resolve("cluster"));
  }

  @AfterAll
  static void stop() {
    feeders.forEach(Process::destroyForcibly);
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
  private static Process follow(String source, int... nodes) throws IOException {
    Process feeder =
        program.start(
            directory.resolve(source + ".log"),
            List.of(),
            "feed",
            "kea-csv",
            leaseFile(source),
            "--follow",
            "--source",
            source,
            "--position",
            directory.resolve(source + ".position").toString(),
            "--server",
            IntStream.of(nodes).mapToObj(cluster::apiAddress).collect(Collectors.joining(",")));
    feeders.add(feeder);
    await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve(source + ".position")));
    return feeder;
  }

  private static void signal(String name, long pid) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start().waitFor())
        .isZero();
  }

  private static String metrics(int node) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + cluster.httpPort(node) + "/metrics");
    return HTTP.send(
            HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private static void awaitMetric(String sample, long sinceNanos, int... nodes) {
    for (int node : nodes) {
      await(sample + " at n" + node)
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(300))
          .ignoreExceptions() // the node may be starting
          .until(() -> metrics(node).contains(sample));
    }
    System.out.println(sample + " after " + (System.nanoTime() - sinceNanos) / 1_000_000 + " ms");
  }

  private static String disconnected(String source, int value) {
    return "bindery_source_disconnected{source=\"" + source + "\"} " + value;
  }

  private static void assertNeverDisconnected(String source) throws IOException {
    for (int node = 1; node <= 3; node++) {
      assertThat(cluster.log(node)).doesNotContain("source " + source + " is disconnected");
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
        cluster.apiAddress(1));
    Process killed = follow("killed", 1);
    Process stopped = follow("stopped", 2);
    Process frozen = follow("frozen", 3);
    String empty = Files.createFile(directory.resolve("empty")).toString();
    String[] options = {
      "--source=python",
      "--state=" + directory.resolve("python.state"),
      "--held=" + empty,
      "--events=" + empty,
      "--follow"
    };
    try (PythonFeeder python =
        PythonFeeder.start(program, directory, List.of(cluster.apiAddress(1)), options)) {
      python.awaitLogged("resync complete", 1);
    }

    long since = System.nanoTime();
    killed.destroyForcibly();
    stopped.destroy();
    signal("STOP", frozen.pid());
    for (String source : List.of("frozen", "python", "killed", "stopped")) {
      awaitMetric(disconnected(source, 1), since, 1, 2, 3);
    }
    String server = "--server=" + cluster.apiAddress(2);
    assertThat(program.runSuccessfully("source", "list", server).out())
        .containsPattern("(?m)^killed .* disconnected\\S* +fed$");
    assertThat(program.runSuccessfully("status", server).err())
        .contains("Warning: n2: source killed is disconnected");
    assertThat(program.runSuccessfully("health", server).err())
        .contains("feed: source frozen is disconnected");
    assertThat(cluster.log(2)).contains("event=source_warning warning=disconnected source killed");
    assertNeverDisconnected("once");

    since = System.nanoTime();
    signal("CONT", frozen.pid());
    awaitMetric(disconnected("frozen", 0), since, 1, 2, 3);
    program.runSuccessfully("source", "remove", "stopped", server);
    assertThat(program.runSuccessfully("status", server).err()).doesNotContain("source stopped");
  }

  // The dead feeders show when a report about the moving one would have appeared.
  @Test
  @Order(2)
  void node_frozenThenKilled_reportsOnlyTheFeederThatIsGone() throws Exception {
    program.runSuccessfully("move-leader", "n1", "--server", cluster.apiAddress(1));
    follow("moving", 1, 2, 3);
    Process vanished = follow("vanished", 1);
    Process withNode = follow("with-node", 2);
    long leader = Long.parseLong(Files.readString(directory.resolve("cluster/n1/pid")).strip());

    long since = System.nanoTime();
    signal("STOP", leader);
    try {
      vanished.destroyForcibly();
      awaitMetric("bindery_cluster_state{state=\"degraded\"} 1", since, 2, 3);
      awaitMetric(disconnected("vanished", 1), since, 2, 3);
    } finally {
      signal("CONT", leader);
    }
    awaitMetric("bindery_cluster_state{state=\"healthy\"} 1", System.nanoTime(), 1, 2, 3);

    since = System.nanoTime();
    cluster.kill9(2);
    withNode.destroyForcibly();
    awaitMetric(disconnected("with-node", 1), since, 1, 3);
    assertThat(cluster.log(3)).containsOnlyOnce("event=member_lost member n2");

    since = System.nanoTime();
    cluster.restart(2);
    awaitMetric(disconnected("with-node", 1), since, 2);
    assertNeverDisconnected("moving");
  }

  @Test
  @Order(3)
  void cluster_restarted_reportsOnlyTheFeedersThatDoNotReturn() throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.kill9(node);
    }
    long since = System.nanoTime();
    for (int node = 1; node <= 3; node++) {
      cluster.restart(node);
    }

    awaitMetric(disconnected("killed", 1), since, 1, 2, 3);
    assertNeverDisconnected("moving");
    assertNeverDisconnected("once");
  }
}
