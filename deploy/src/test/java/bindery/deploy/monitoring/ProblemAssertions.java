package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import java.time.Duration;
import java.util.List;

/** Looks for problems in a node's {@code bindery health}, in its console, and in the alerts. */
record ProblemAssertions(
    PackagedProgram program, Node node, BrowserTab tab, PrometheusProcess prometheus) {
  static final Duration TIMEOUT = Duration.ofMinutes(8);

  /** Asserts that the command and the banner show these problems as ones that can cost routes. */
  void assertShown(List<String> names) {
    // On a busy machine, the command can time out before it has connected.
    String health =
        await()
            .atMost(Cluster.TIMEOUT)
            .until(
                () -> program.inProcess().run("health", "--server", node.apiAddress()).err(),
                text -> text.contains("node " + node.name() + ": "));
    for (String name : names) {
      assertThat(health).contains("[" + name + ", can cost routes]");
      tab.awaitTrue(
          "[...document.querySelectorAll('#state.bad .badge.bad')].some(badge => badge.textContent == '%s')"
              .formatted(name));
    }
  }

  void awaitFiring(String alert, String labels) {
    awaitSeries("ALERTS{alertstate='firing', alertname='Bindery%s', %s}".formatted(alert, labels));
  }

  void awaitSeries(String expression) {
    await(expression)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> !prometheus.query(expression).isEmpty());
  }
}
