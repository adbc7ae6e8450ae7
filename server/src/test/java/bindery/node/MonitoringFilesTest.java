package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.Checkout;
import bindery.apiclient.ServerList;
import bindery.cli.CommandRun;
import bindery.cli.cert.TestCertificates;
import bindery.kea.FakeCluster;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.RunningHaFeeder;
import bindery.tls.TlsFiles;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the alert rules and the dashboard against the metrics of a node, its Kea feeder and a
 * backup.
 */
@Tag("slow")
final class MonitoringFilesTest {
  private static final Path ALERTS = Checkout.file("deploy", "etc", "prometheus", "alerts.yaml");
  private static final Path DASHBOARD = Checkout.file("deploy", "etc", "grafana", "bindery.json");
  private static final Pattern METRIC = Pattern.compile("\\b(?:bindery|jvm|process)_[a-z0-9_]+");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^([a-z][a-z0-9_]+)[ {]");

  private static List<JsonNode> rules() throws IOException {
    List<JsonNode> rules = new ArrayList<>();
    JsonNode file = new YAMLMapper().readTree(ALERTS.toFile());
    file.get("groups").forEach(group -> group.get("rules").forEach(rules::add));
    return rules;
  }

  private static Set<String> metricNamesIn(Iterable<String> expressions) {
    Set<String> names = new TreeSet<>();
    for (String expression : expressions) {
      METRIC.matcher(expression).results().forEach(found -> names.add(found.group()));
    }
    names.removeIf(name -> name.startsWith("bindery_routes_")); // see RouteMetricsTest
    return names;
  }

  private static String metrics;

  @BeforeAll
  static void scrape(@TempDir Path directory) throws Exception {
    TestCertificates edge = new TestCertificates(directory.resolve("edge"), "bindery");
    TlsFiles tls = edge.node("n1", "127.0.0.1");
    try (SingleNodeCluster node = SingleNodeCluster.start(directory, tls)) {
      node.registerSource("kea");
      // The metric of problems has a series only while there is one.
      Files.writeString(tls.certificate(), "not a certificate");
      metrics =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> node.get("/metrics"), text -> text.contains("bindery_problem{"));
    }
    try (FakeKeaHaServer kea = new FakeKeaHaServer();
        FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        RunningHaFeeder feeder =
            new RunningHaFeeder(directory.resolve("kea-ha"), kea.uri(), servers)) {
      metrics += await().until(feeder::metricsPage, text -> text.contains("bindery_kea_up 1"));
    }
    // A failed backup writes the same metrics as a successful one.
    Path backup = directory.resolve("backup.prom");
    var unused =
        CommandRun.of(
            "snapshot", "save", directory.toString(), "--keep=0", "--metrics-file=" + backup);
    metrics += Files.readString(backup);
  }

  @Test
  void metrics_usedByAlertsAndDashboard_areExported() throws Exception {
    List<String> alerts = rules().stream().map(rule -> rule.get("expr").asText()).toList();
    List<String> panels = new ArrayList<>();
    for (JsonNode panel : new ObjectMapper().readTree(DASHBOARD.toFile()).get("panels")) {
      panel.get("targets").forEach(target -> panels.add(target.get("expr").asText()));
    }
    assertThat(alerts).hasSizeGreaterThan(20);
    assertThat(panels).hasSizeGreaterThan(30);

    Set<String> exported = new TreeSet<>();
    SAMPLE.matcher(metrics).results().forEach(found -> exported.add(found.group(1)));
    assertThat(exported).containsAll(metricNamesIn(alerts)).containsAll(metricNamesIn(panels));
  }

  @Test
  void metrics_ofANode_haveHelpAndFollowNamingConventions() {
    for (String line : metrics.lines().filter(l -> l.startsWith("# TYPE bindery_")).toList()) {
      String[] words = line.split(" ", -1);
      String name = words[2];
      assertThat(metrics).containsPattern("(?m)^# HELP " + name + " [A-Z0-9].*\\.$");
      assertThat(name.endsWith("_total")).as(line).isEqualTo(words[3].equals("counter"));
      assertThat(name).as("base units").doesNotMatch(".*_(millis|ms|micros|kib|mib|percent)$");
      if (words[3].equals("histogram")) {
        assertThat(name).endsWith("_seconds");
      }
    }
  }

  @Test
  void alerts_each_fireInAPromtoolTest() throws IOException {
    Set<String> tested = new TreeSet<>();
    Path resources = Checkout.file("deploy", "src", "test", "resources");
    try (DirectoryStream<Path> files = Files.newDirectoryStream(resources, "alerts*.test.yaml")) {
      for (Path file : files) {
        new YAMLMapper()
            .readTree(file.toFile())
            .findParents("exp_alerts")
            .forEach(test -> tested.add(test.get("alertname").asText()));
      }
    }

    assertThat(tested)
        .containsAll(rules().stream().map(rule -> rule.get("alert").asText()).toList());
  }

  // A range query would also show each series that has ended, with its last value.
  @Test
  void dashboard_panelsWithOneValue_showThePresent() throws IOException {
    for (JsonNode panel : new ObjectMapper().readTree(DASHBOARD.toFile()).get("panels")) {
      if (panel.get("type").asText().equals("stat")) {
        assertThat(panel.get("targets"))
            .as(panel.get("title").asText())
            .allMatch(target -> target.path("instant").asBoolean());
      }
    }
  }
}
