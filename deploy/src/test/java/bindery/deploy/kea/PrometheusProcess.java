package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs a real Prometheus that scrapes and evaluates its rules every second. An alert counts as
 * active once its expression is true; {@code AlertRulesIT} tests the delay until it fires.
 */
final class PrometheusProcess implements AutoCloseable {
  private static final String ADDRESS = "127.0.0.1:9090";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper MAPPER = new ObjectMapper();

  // These depend on the machine's load and disk, or stay active for minutes after an election.
  private static final Set<String> IGNORED =
      Set.of(
          "BinderyCommitSlow",
          "BinderyFeedSlow",
          "BinderySourceWarning",
          "BinderySourceIncomplete",
          "BinderyDiskFilling",
          "BinderyDiskFault",
          "BinderyLeaderChanges",
          "BinderyProposalsFail",
          "BinderyAnswersTerminated",
          "BinderyAnswersWithheld");

  private final RestartableProcess process;

  private PrometheusProcess(RestartableProcess process) {
    this.process = process;
  }

  /**
   * Starts Prometheus without waiting for it.
   *
   * @param jobs the targets of each job
   */
  static PrometheusProcess start(Path directory, Path rules, Map<String, List<String>> jobs)
      throws IOException {
    StringBuilder config =
        new StringBuilder(
            """
            global: { scrape_interval: 1s, evaluation_interval: 1s }
            rule_files: [ "%s" ]
            scrape_configs:
            """
                .formatted(rules));
    jobs.forEach(
        (job, targets) ->
            config.append(
                "- { job_name: %s, static_configs: [ { targets: [ \"%s\" ] } ] }\n"
                    .formatted(job, String.join("\", \"", targets))));
    RestartableProcess process =
        new RestartableProcess(
            "prometheus",
            List.of(
                "prometheus",
                "--config.file=" + Files.writeString(directory.resolve("prometheus.yml"), config),
                "--storage.tsdb.path=" + directory.resolve("prometheus"),
                "--web.listen-address=" + ADDRESS),
            Map.of(),
            directory.resolve("prometheus.log"));
    process.start();
    return new PrometheusProcess(process);
  }

  private static JsonNode get(String path) throws IOException {
    try (InputStream in =
        URI.create("http://" + ADDRESS + "/api/v1/" + path).toURL().openStream()) {
      return MAPPER.readTree(in).get("data");
    }
  }

  /** Returns the series that an expression selects now. Fails if the expression is invalid. */
  JsonNode query(String expression) throws IOException {
    return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .get("result");
  }

  /** Waits until an expression selects this many series. */
  void awaitSeries(String expression, int count) {
    eventually(() -> assertThat(query(expression)).as(expression).hasSize(count));
  }

  /** Waits until exactly these alerts are active, apart from the ignored ones. */
  void awaitAlerts(String... names) {
    eventually(
        () -> {
          Set<String> active = new TreeSet<>(get("alerts").findValuesAsText("alertname"));
          active.removeAll(IGNORED);
          assertThat(active).containsExactlyInAnyOrder(names);
        });
  }

  private void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class) // not listening yet
        .failFast(process::requireAlive)
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    process.close();
  }
}
