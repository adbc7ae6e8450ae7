package bindery.deploy.feed;

import static bindery.deploy.judge.MessageAssertions.assertNoJavaInternals;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.feeder.KeaLeaseFileWriter;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.Terminal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code bindery feed kea-csv --follow} on a lease file that is continuously written and
 * cleaned up, while the tailer and a node are killed. At the end every node must hold exactly the
 * leases in the file. Also tests what operators see of a feeder that is quiet or has stopped.
 */
final class LeaseFileTailingIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long SEED = 20_261_128L;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
  }

  private static String log() {
    return cluster.feeders().get(0).log();
  }

  private static long countLogLines(String text) {
    return log().lines().filter(line -> line.contains(text)).count();
  }

  private static void awaitLogged(String text, long times) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(countLogLines(text)).as(log()).isGreaterThanOrEqualTo(times));
  }

  /** Waits until the saved position changes. */
  private static void awaitPositionSaved() throws IOException {
    Path position = directory.resolve("position");
    String before = Files.exists(position) ? Files.readString(position) : "";
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions() // absent during a resync
        .until(() -> !Files.readString(position).equals(before));
  }

  /** Waits until the saved position refers to the file that Kea currently writes. */
  private static void awaitPositionInCurrentFile(Path leases) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                Files.readString(directory.resolve("position"))
                    .contains("inode " + Files.getAttribute(leases, "unix:ino")));
  }

  @Test
  void follow_withCleanupsAndKills_matchesLeaseFile() throws Exception {
    Path leases = directory.resolve("kea-leases6.csv");
    Path config = directory.resolve("kea-dhcp6.conf");
    Files.writeString(config, KeaLeaseFileWriter.KEA_CONFIG);
    KeaLeaseFileWriter kea = KeaLeaseFileWriter.start(leases, SEED);
    RestartableProcess tailer =
        cluster.startFeeder(
            "kea1",
            "kea-csv",
            leases.toString(),
            "--follow",
            "--source=kea1",
            "--position=" + directory.resolve("position"),
            "--kea-config=" + config);
    awaitPositionSaved();
    for (int i = 0; i < 4; i++) {
      tailer.kill();
      tailer.start();
      awaitPositionSaved();
      awaitPositionSaved();
    }
    cluster.node(1).kill();
    awaitPositionSaved(); // through another node
    tailer.kill();
    cluster.node(1).start();
    tailer.start();
    awaitPositionSaved();

    await("a long and a short cleanup").atMost(Cluster.TIMEOUT).until(() -> kea.cleanupCount() > 1);
    kea.disableCleanup();
    awaitPositionInCurrentFile(leases);
    assertThat(tailer.stop(Duration.ofSeconds(20))).as(tailer::log).isZero();
    long before = countLogLines("resuming from");
    tailer.start();
    awaitLogged("resuming from", before + 1);
    kea.stop();

    cluster.node(1).awaitReady();
    Map<String, String> expected = kea.expectedLeases();
    assertThat(expected).hasSizeGreaterThan(1_000);
    for (Node node : cluster.nodes()) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(KeaLeaseFileWriter.leasesAt(node)).isEqualTo(expected));
    }
    assertThat(tailer.stop(Duration.ofSeconds(20))).as(tailer::log).isZero();
    assertThat(log()).doesNotContain("malformed 1").doesNotContain("rejected 1");
    assertNoJavaInternals(log());
    cluster.nodes().forEach(node -> assertNoJavaInternals(node.log()));
  }

  private static JsonNode quietSource() throws IOException {
    String status = Http.body(cluster.node(2).httpAddress(), "/status.json");
    for (JsonNode source : new ObjectMapper().readTree(status).get("sources")) {
      if (source.get("name").asText().equals("quiet")) {
        return source;
      }
    }
    return MissingNode.getInstance();
  }

  @Test
  void follow_quietAndThenStopped_showsTheTrueLastContactAndOneWarning() throws Exception {
    Path leases = directory.resolve("quiet.csv");
    List<String> sample = Files.readAllLines(program.home().resolve("sample/kea-leases6.csv"));
    Files.write(leases, sample.subList(0, 1));
    List<String> arguments = List.of("kea-csv", leases.toString(), "--follow", "--source=quiet");
    String console = "http://" + cluster.node(2).httpAddress() + "/";
    try (RestartableProcess feeder =
            Feeders.create(program, directory, "quiet", arguments, cluster.nodes());
        BrowserTab tab = BrowserTab.open(directory.resolve("browser"), console)) {
      feeder.start();
      feeder.awaitLog("resynced");
      await().atMost(TIMEOUT).until(() -> quietSource().path("quiet_millis").asLong() > 5_000);

      assertThat(cluster.run("source", "list").out()).containsPattern("quiet +\\S+ +0s ago");
      assertThat(cluster.run("status").out())
          .containsPattern("source quiet +fed, last contact 0s ago");
      tab.awaitTrue("/quiet[^]*\\s0 s ago/.test(document.getElementById('sources').innerText)");
      assertThat(feeder.stop()).isZero();
    }

    String warning = "feed: source quiet is disconnected";
    for (Node node : cluster.nodes()) {
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  Http.body(node.httpAddress(), "/readyz")
                      .contains("source quiet is disconnected"));
    }
    JsonNode stopped = quietSource();
    assertThat(stopped.get("heard_millis").asLong())
        .isPositive()
        .isLessThan(stopped.get("quiet_millis").asLong());
    PackagedProgram.CommandResult redirected = cluster.run("health");
    assertThat(redirected.exitCode()).as(redirected.err()).isZero();
    assertThat(redirected.err().lines()).filteredOn(line -> line.contains(warning)).hasSize(3);
    String health =
        "bindery health --fail-on-route-risk " + String.join(" ", cluster.serverOptions());
    try (Terminal terminal = new Terminal(program, directory, health + "; echo exit $?")) {
      assertThat(terminal.awaitScreen())
          .startsWith("Routers may lack routes (")
          .containsOnlyOnce(warning)
          .contains("Warning: nodes n1, n2, n3: " + warning)
          .endsWith("exit 3\n");
    }
  }
}
