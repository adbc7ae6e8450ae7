package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.ApplyThread;
import bindery.deploy.testbed.cluster.ClientIndexTable;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.RestartableProcess;
import com.sun.jdi.ThreadReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes the problems {@code apply-lag}, {@code clock}, {@code store} and {@code start}, and finds
 * each in {@code bindery health}, in the console's banner, and as a pending alert. {@code
 * AlertRulesIT} tests the delays.
 *
 * <p>The node is alone, so that it cannot repair its store. It runs at level 6, because no other
 * level refuses queries after a clock jump.
 */
final class NodeProblemsLong {
  private static final String HOST = "127.0.0.1";
  private static final String SNAPSHOT = "../server/src/test/resources/released/level-6/snapshot";
  // The base-time of the answers that were recorded with the snapshot.
  private static final Instant SNAPSHOT_TIME = Instant.ofEpochSecond(1_798_418_328);

  private final Path directory;
  private final PackagedProgram program;
  private final Node node;

  NodeProblemsLong(@TempDir Path directory) throws Exception {
    this.directory = directory;
    program = PackagedProgram.unpack(directory);
    node =
        Node.onLoopback(program, directory.resolve("n1"))
            .set("store.scrub-interval", "2s")
            .set("leasequery.stop-delay", "30s");
  }

  @Test
  void eachProblem_isInHealthBannerAndAlerts() throws Throwable {
    try (node) {
      startAnHourAfterSnapshot();
      try (PrometheusProcess prometheus =
              PrometheusProcess.start(
                  directory,
                  program.home().resolve("etc/prometheus/alerts.yaml"),
                  Map.of("bindery", List.of(node.httpAddress())));
          FaultyFeeders feeders = new FaultyFeeders(node.apiAddress());
          BrowserTab tab =
              BrowserTab.open(directory.resolve("browser"), "http://" + node.httpAddress() + "/")) {
        ProblemAssertions problems = new ProblemAssertions(program, node, tab, prometheus);

        ThreadReference applier = ApplyThread.attach(HOST);
        check(problems, "apply-lag", "ApplyLag", () -> stall(applier));
        applier.virtualMachine().dispose();

        check(problems, "clock", "ClockJumped", () -> feeders.reportClock(SNAPSHOT_TIME));
        assertThat(
                program
                    .run("query", "link", "2001:db8:a::1", "--server", node.leasequeryAddress())
                    .err())
            .contains("clock has jumped");

        check(problems, "store", "StoreDamaged", this::damageStore);
        check(problems, "start", "NotReady", node.process()::terminate);
      }
    }
  }

  private static void check(ProblemAssertions problems, String name, String alert, Executable cause)
      throws Throwable {
    String active = "ALERTS{alertname='Bindery%s'}".formatted(alert);
    problems.prometheus().awaitSeries("bindery_ready == 1", 1);
    problems.prometheus().awaitEvaluation();
    problems.prometheus().awaitSeries(active, 0);

    cause.execute();

    problems.prometheus().awaitSeries(active, 1);
    problems.assertShown(List.of(name));
  }

  private void startAnHourAfterSnapshot() throws IOException {
    program.runSuccessfully(
        "snapshot",
        "restore",
        Path.of(SNAPSHOT).toAbsolutePath().toString(),
        "--data=" + node.dataDirectory(),
        "--node=" + node.name());
    long offset = Duration.between(Instant.now(), SNAPSHOT_TIME).plusHours(1).toSeconds();
    Map<String, String> environment =
        new HashMap<>(RestartableProcess.javaOptions(ApplyThread.javaOption(HOST)));
    FakeTimeClock.attach(
        environment, Files.writeString(directory.resolve("clock"), "%+ds".formatted(offset)));
    node.process().setEnvironment(environment);
    node.start().awaitReady();
  }

  // Each scrub commits an entry, which then waits for the thread.
  private void stall(ThreadReference applier) {
    applier.suspend();
    node.process().awaitCondition("not ready", () -> node.httpStatus("/readyz") == 503);
  }

  private void damageStore() throws IOException {
    node.process()
        .awaitCondition("compacted", () -> ClientIndexTable.isCompacted(node.dataDirectory()));
    ClientIndexTable.flipBit(node.dataDirectory());
  }
}
