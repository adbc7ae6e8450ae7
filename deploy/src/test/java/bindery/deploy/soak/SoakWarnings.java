package bindery.deploy.soak;

import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects everything that would tell an operator of a problem: {@code bindery health}, the relay's
 * readiness, the firing alerts of a real Prometheus, and warnings in the logs. Not thread-safe.
 */
final class SoakWarnings implements AutoCloseable {
  static final String FEEDER_HTTP = "127.0.0.1:8548";
  static final String RELAY_HTTP = "127.0.0.1:8549";

  private final Testbed testbed;
  private final List<RestartableProcess> processes;
  private final PrometheusProcess prometheus;
  private final Map<String, Integer> readLengths = new HashMap<>();

  /** Starts Prometheus with the shipped alerts, and watches the logs of these processes. */
  SoakWarnings(Testbed testbed, List<RestartableProcess> processes) throws IOException {
    this.testbed = testbed;
    this.processes = processes;
    prometheus =
        PrometheusProcess.start(
            testbed.directory(),
            testbed.program().home().resolve("etc/prometheus/alerts.yaml"),
            Map.of(
                "bindery", testbed.nodes().stream().map(Node::httpAddress).toList(),
                "bindery-kea", List.of(FEEDER_HTTP),
                "bindery-routes", List.of(RELAY_HTTP)));
  }

  /** Returns the warnings that were logged since the last call. */
  List<String> logged() {
    List<String> warnings = new ArrayList<>();
    for (RestartableProcess process : processes) {
      String log = process.log();
      int start = readLengths.getOrDefault(process.name(), 0);
      int end = log.lastIndexOf('\n') + 1;
      readLengths.put(process.name(), end);
      WarningMonitor.warningsIn(log.substring(start, end))
          .forEach(line -> warnings.add(process.name() + ": " + line));
    }
    return warnings;
  }

  /** Returns the warnings that are active now. */
  List<String> active() throws IOException {
    List<String> warnings = new ArrayList<>();
    CommandResult health = testbed.cluster().runInProcess("health");
    if (health.exitCode() != 0 || !health.err().isEmpty()) {
      warnings.add("health exits with " + health.exitCode() + ": " + health.err());
    }
    if (Http.status(RELAY_HTTP, "/readyz") != 200) {
      warnings.add("the relay is not ready");
    }
    prometheus
        .query("ALERTS{alertstate=\"firing\"} or up == 0")
        .forEach(series -> warnings.add("Prometheus has " + series.get("metric")));
    return warnings;
  }

  @Override
  public void close() {
    prometheus.close();
  }
}
