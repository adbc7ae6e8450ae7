package bindery.deploy.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.process.RestartableProcess;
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
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs a real Prometheus that scrapes and evaluates its rules every second. An alert counts as
 * active once its expression is true; {@code AlertRulesIT} tests the delay until it fires.
 */
public final class PrometheusProcess implements AutoCloseable {
  private static final String ADDRESS = "127.0.0.1:9090";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private static final Set<String> MACHINE_DEPENDENT =
      Set.of(
          "BinderyCommitSlow",
          "BinderyFeedSlow",
          "BinderyDiskFilling",
          "BinderyDiskFault",
          "BinderyLeaderChanges",
          "BinderyProposalsFail");

  // These can stay active for minutes after an injected failure.
  private static final Set<String> LINGERING =
      Set.of(
          "BinderySourceWarning",
          "BinderySourceIncomplete",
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
  public static PrometheusProcess start(Path directory, Path rules, Map<String, List<String>> jobs)
      throws IOException {
    return start(directory, rules, jobs, "");
  }

  /** Starts Prometheus with further top-level configuration, without waiting for it. */
  public static PrometheusProcess start(
      Path directory, Path rules, Map<String, List<String>> jobs, String moreConfig)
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
    config.append(moreConfig);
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
  public JsonNode query(String expression) throws IOException {
    return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .get("result");
  }

  /** Waits until an expression selects this many series. */
  public void awaitSeries(String expression, int count) {
    eventually(() -> assertThat(query(expression)).as(expression).hasSize(count));
  }

  /**
   * Waits until exactly these alerts are active, apart from lingering and machine-dependent ones.
   */
  public void awaitAlerts(String... names) {
    awaitAlertsExcept(LINGERING, names);
  }

  /**
   * Waits until no alert is active, apart from those that depend on the machine's load and disk.
   */
  public void awaitNoAlerts() {
    // On a busy machine, a read barrier can time out.
    awaitAlertsExcept(Set.of("BinderyAnswersTerminated"));
  }

  /** Returns the alerts that have fired in the last day, apart from machine-dependent ones. */
  public Set<String> firedAlerts() throws IOException {
    Set<String> fired =
        new TreeSet<>(
            query("count_over_time(ALERTS{alertstate='firing'}[1d])")
                .findValuesAsText("alertname"));
    fired.removeAll(MACHINE_DEPENDENT);
    return fired;
  }

  /** Waits until every rule has been evaluated after this call. */
  public void awaitEvaluation() {
    Instant start = Instant.now();
    eventually(
        () ->
            assertThat(get("rules").findValuesAsText("lastEvaluation"))
                .isNotEmpty()
                .allMatch(time -> OffsetDateTime.parse(time).toInstant().isAfter(start)));
  }

  private void awaitAlertsExcept(Set<String> ignored, String... names) {
    eventually(
        () -> {
          Set<String> active = new TreeSet<>(get("alerts").findValuesAsText("alertname"));
          active.removeAll(MACHINE_DEPENDENT);
          active.removeAll(ignored);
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
