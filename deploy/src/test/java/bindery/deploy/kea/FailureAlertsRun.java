package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.Router;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Plays the scenario of {@link FailureAlertsIT}. It starts Kea, its feeder, three nodes, a relay's
 * route service and Prometheus. It first tests reloads, which need the same programs.
 */
final class FailureAlertsRun {
  private static final String FEEDER_HTTP = "127.0.0.1:5475";
  private static final String ROUTES_HTTP = "127.0.0.1:5474";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ATTEMPTS_MAX = 5;
  private static final String LINK = "2001:db8:a::1";

  private final Testbed testbed;
  private final PrometheusProcess prometheus;
  private final RestartableProcess feeder;
  private final RestartableProcess routes;

  private FailureAlertsRun(
      Testbed testbed,
      PrometheusProcess prometheus,
      RestartableProcess feeder,
      RestartableProcess routes) {
    this.testbed = testbed;
    this.prometheus = prometheus;
    this.feeder = feeder;
    this.routes = routes;
  }

  static void run(Testbed testbed) throws Exception {
    testbed.start(LoadNetwork.forHaFeeder(false));
    Path etc = testbed.program().binDirectory().resolveSibling("etc");
    Map<String, List<String>> jobs =
        Map.of(
            "bindery", testbed.nodes().stream().map(Node::httpAddress).toList(),
            "bindery-kea", List.of(FEEDER_HTTP),
            "bindery-routes", List.of(ROUTES_HTTP));
    try (PrometheusProcess prometheus =
        PrometheusProcess.start(testbed.directory(), etc.resolve("prometheus/alerts.yaml"), jobs)) {
      addLease(testbed, 1);
      addLease(testbed, 2);
      RestartableProcess feeder = testbed.startFeeder("kea-ha", "--http", FEEDER_HTTP);
      feeder.awaitLog("event=kea_gap_closed");
      addRelayInterface();
      String server = testbed.nodes().get(0).leasequeryAddress();
      RestartableProcess routes =
          new Router(testbed, "routes", List.of(server))
              .start("--link", LINK, "--http", ROUTES_HTTP);
      prometheus.awaitSeries("up == 1", Testbed.NODE_COUNT + 2);
      prometheus.awaitSeries("bindery_routes_kept == 2", 1);
      prometheus.awaitAlerts();

      FailureAlertsRun run = new FailureAlertsRun(testbed, prometheus, feeder, routes);
      run.reloadAfterAdministratorsCommands();
      run.checkDashboard(etc.resolve("grafana/bindery.json"));
      run.loseRoutes();
      run.killKea();
      run.killFeeder();
      run.killNode();
    }
  }

  private static void addLease(Testbed testbed, int client) throws IOException {
    String lease =
        """
        { "type": "IA_PD", "ip-address": "3fff:a:%1$d::", "prefix-len": 56, "subnet-id": 1,
          "duid": "%3$s", "iaid": 1, "user-context": {
            "ISC": { "relays": [ { "hop": 0, "link": "%2$s", "peer": "fe80::%1$d" } ] } } }
        """
            .formatted(client, LINK, duid(client));
    testbed.kea().execute("lease6-add", lease);
  }

  private static String duid(int client) {
    return "0003000102000000000" + client;
  }

  private static void addRelayInterface() {
    SystemCommands.run("ip link add access up type veth peer name cpe");
    SystemCommands.run("ip link set cpe up");
    SystemCommands.run("ip address add " + LINK + "/64 dev access nodad");
  }

  private void reloadAfterAdministratorsCommands() throws IOException {
    feeder.awaitLog("event=kea_corrected updated=2 ");
    // The cluster keeps the count of removals only briefly, so a stalled feeder reports "unknown".
    for (int i = 0; i < ATTEMPTS_MAX && !feeder.log().contains(" removed=0 "); i++) {
      var unused = reconcile();
    }
    assertThat(feeder.log()).contains(" removed=0 ");
    String report = replaceLeases();
    // After a stall, the feeder can also have found the changes in Kea's lease file first.
    for (int i = 0; i < ATTEMPTS_MAX && !report.contains(" updated=2 removed=1 "); i++) {
      addLease(testbed, 2);
      var unused = reconcile();
      deleteLease(3);
      deleteLease(4);
      report = replaceLeases();
    }

    assertThat(report).contains("event=kea_corrected updated=2 removed=1 ");
    try (InputStream page = URI.create("http://" + FEEDER_HTTP + "/status").toURL().openStream()) {
      assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
          .contains("reconciliation: complete\n", "changed: 2\n", "removed: 1\n");
    }
    for (Node node : testbed.nodes()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(NodeLeaseQueries.byLink(node, LINK))
                      .extracting(ParsedClientData::client)
                      .containsExactlyInAnyOrder(duid(1), duid(3), duid(4)));
    }
    prometheus.awaitSeries("bindery_kea_corrected_leases_total{change='removed'} == 1", 1);

    RestartableProcess node = testbed.nodes().get(1).process();
    node.reload();
    node.awaitLog("event=reload_ignored");
    routes.reload();
    routes.awaitLog("event=routes_resync_requested");
    prometheus.awaitSeries("bindery_routes_kept == 3", 1);
    prometheus.awaitAlerts();
  }

  private String replaceLeases() throws IOException {
    deleteLease(2);
    addLease(testbed, 3);
    addLease(testbed, 4);
    return reconcile();
  }

  private void deleteLease(int client) throws IOException {
    String lease = "{ \"type\": \"IA_PD\", \"ip-address\": \"3fff:a:%d::\" }".formatted(client);
    testbed.kea().execute("lease6-del", lease);
  }

  /** Reloads the feeder, and returns its new log lines once it has reported the result. */
  private String reconcile() {
    int start = feeder.log().length();
    feeder.reload();
    return await()
        .atMost(TIMEOUT)
        .failFast(feeder::requireAlive)
        .until(() -> feeder.log().substring(start), log -> log.contains("event=kea_corrected "));
  }

  // Prometheus must accept every query, and those about the cluster, Kea and routes must have data.
  private void checkDashboard(Path dashboard) throws IOException {
    for (String panel : new ObjectMapper().readTree(dashboard.toFile()).findValuesAsText("expr")) {
      String query =
          panel
              .replace("$job", "bindery")
              .replace("$instance", ".*")
              .replace("$__rate_interval", "1m");
      if (query.matches(".*bindery_(cluster|kea|routes)_.*")) {
        prometheus.awaitSeries("count(" + query + ")", 1);
      } else {
        assertThat(prometheus.query(query)).as(query).isNotNull();
      }
    }
  }

  private void loseRoutes() {
    SystemCommands.run("ip link delete access");
    prometheus.awaitAlerts("BinderyRoutesMissing");

    addRelayInterface();
    prometheus.awaitAlerts();
  }

  private void killKea() {
    testbed.kea().process().kill();
    prometheus.awaitAlerts("BinderyKeaUnreachable", "BinderyKeaGapOpen");
  }

  private void killFeeder() {
    prometheus.awaitSeries("bindery_source_disconnected == 0", Testbed.NODE_COUNT);
    feeder.kill();
    prometheus.awaitSeries("bindery_source_disconnected == 1", Testbed.NODE_COUNT);
    prometheus.awaitAlerts("BinderyFeederDown", "BinderySourceDisconnected");
  }

  // It is also the relay's only server.
  private void killNode() {
    testbed.nodes().get(0).process().kill();
    prometheus.awaitAlerts(
        "BinderyNodeDown",
        "BinderyClusterDegraded",
        "BinderyVoterMissing",
        "BinderyRoutesNotUpdated",
        "BinderyFeederDown",
        "BinderySourceDisconnected");
  }
}
