package bindery.deploy.monitoring;

import static bindery.deploy.monitoring.ProblemAssertions.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.monitoring.AlertmanagerProcess;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes the problems that can cost routes in three packaged nodes, and finds each in {@code
 * bindery health}, in the console's banner, and as a firing alert. Then it kills two nodes, and
 * counts the pages. All delays are the real ones, so it takes about 12 minutes. {@link
 * NodeProblemsLong} causes the remaining problems.
 */
final class ProblemsLong {
  private static final String REQUESTORS = "leasequery.requestors";
  private static final String ROUTER = "127.0.0.2";
  private static final String STRANGER = "127.0.0.3";
  private static final List<String> SOURCE_PROBLEMS =
      List.of(
          "no-relays",
          "no-relay-ids",
          "subnet-ids",
          "unknown-link",
          "fight",
          "differs",
          "partly-fed",
          "gap",
          "unreported",
          "unconfirmed",
          "server-check",
          "duplicate-feeder");

  private final Path directory;
  private final PackagedProgram program;
  private final Cluster cluster;
  private final List<String> pages = new CopyOnWriteArrayList<>();
  private final HttpServer pager;

  ProblemsLong(@TempDir Path directory) throws Exception {
    this.directory = directory;
    program = PackagedProgram.unpack(directory);
    cluster =
        Cluster.onLoopback(program, directory, 3, Ports.freeBase())
            .set(REQUESTORS, List.of(ROUTER))
            // The faulty feeders do not reconnect after an election.
            .set("raft.election-timeout", "5s");
    pager = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    pager.createContext(
        "/",
        exchange -> {
          pages.add(
              new ObjectMapper()
                  .readTree(exchange.getRequestBody())
                  .at("/groupLabels/alertname")
                  .asText());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    pager.start();
  }

  @AfterEach
  void stop() {
    cluster.close();
    pager.stop(0);
  }

  @Test
  void eachProblem_isInHealthBannerAndAlerts_andLostQuorumPagesOnce() throws Exception {
    Node first = cluster.start().node(1);
    try (AlertmanagerProcess alertmanager = startAlertmanager();
        PrometheusProcess prometheus = startPrometheus(alertmanager);
        FaultyFeeders feeders = new FaultyFeeders(first.apiAddress());
        BrowserTab tab =
            BrowserTab.open(directory.resolve("browser"), "http://" + first.httpAddress() + "/")) {
      ProblemAssertions problems = new ProblemAssertions(program, first, tab, prometheus);
      tab.awaitText("#verdict", "Cluster healthy");
      causeProblems(feeders);
      checkProblems(problems, tab);

      bindery("settings", "set", "--source-silent-after=5s");
      problems.awaitFiring("SourceSilent", "source='silent'");
      problems.assertShown(List.of("silent"));
      await().atMost(TIMEOUT).until(() -> pages.contains("BinderySourceSilent"));

      Set<String> earlierPages = Set.copyOf(pages);
      cluster.node(2).kill();
      cluster.node(3).kill();
      // This is the last critical alert. It fires after 2 minutes, and would page 30 s later.
      problems.awaitSeries("time() - ALERTS_FOR_STATE{alertname='BinderyNotReady'} > 165");
      problems.assertShown(List.of("quorum", "read-barrier"));
      assertThat(pages)
          .filteredOn(page -> !earlierPages.contains(page))
          .containsExactly("BinderyNoLeader");
    }
  }

  // The problems of requestors arise at n2, to show that n1 lists them too.
  private void causeProblems(FaultyFeeders feeders) throws IOException {
    bindery("link", "put", "a", "2001:db8:a::/64");
    bindery("link", "put", "b", "2001:db8:b::/64", "--subnet=subnet-ids:2");
    bindery("link", "put", "c", "2001:db8:c::/64");
    feeders.importLeases();
    queryByRelayId(ROUTER);
    feeders.startFeeders();
    bindery("link", "delete", "c");

    connect(STRANGER).close();
    cluster.node(1).set("leasequery.misspelt", true).writeConfig();
    cluster.node(2).set(REQUESTORS, List.of(ROUTER, "2001:db8:fe::8")).writeConfig();
  }

  private void checkProblems(ProblemAssertions problems, BrowserTab tab) throws Exception {
    problems.awaitFiring("SourceBehind", "source='behind'");
    problems.awaitFiring("SourceDisconnected", "source='disconnected'");
    for (String name : SOURCE_PROBLEMS) {
      problems.awaitFiring("SourceIncomplete", "source='%1$s', warning='%1$s'".formatted(name));
    }
    problems.awaitFiring("ConfigRefused", "");
    problems.awaitFiring("RequestorFailing", "problem='query-failed'");
    problems.awaitFiring("RequestorFailing", "problem='requestors-differ'");
    problems.assertShown(SOURCE_PROBLEMS);
    problems.assertShown(
        List.of("behind", "disconnected", "config", "query-failed", "requestors-differ"));
    tab.awaitText(
        "#state", "Routers may lack routes", ROUTER, STRANGER, "2001:db8:fe::8 (listed on n2)");
    tab.screenshot(Path.of("target", "console-problems.png"));
  }

  private void bindery(String... arguments) {
    program.runSuccessfully(
        Stream.concat(Stream.of(arguments), Stream.of("--server", cluster.node(1).apiAddress()))
            .toArray(String[]::new));
  }

  private Socket connect(String from) throws IOException {
    return new Socket(
        "127.0.0.1", cluster.node(2).leasequeryPort(), InetAddress.getByName(from), 0);
  }

  private void queryByRelayId(String from) throws IOException {
    String clientId = "0001000a00030001020000000001";
    String query = "002c001f03" + "00".repeat(16) + "0035000a00030001020000000001";
    try (Socket socket = connect(from)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(HexFormat.of().parseHex("00350e000001" + clientId + query));
      assertThat(socket.getInputStream().read()).isNotNegative();
    }
  }

  private AlertmanagerProcess startAlertmanager() throws IOException {
    String receiver = "- name: bindery-critical\n";
    String webhook =
        "    webhook_configs: [ { url: 'http://127.0.0.1:%d/' } ]\n"
            .formatted(pager.getAddress().getPort());
    String packaged = Files.readString(program.home().resolve("etc/prometheus/alertmanager.yaml"));
    return new AlertmanagerProcess(
        directory,
        Files.writeString(
            directory.resolve("alertmanager.yaml"),
            packaged.replace(receiver, receiver + webhook)));
  }

  private PrometheusProcess startPrometheus(AlertmanagerProcess alertmanager) throws IOException {
    return PrometheusProcess.start(
        directory,
        program.home().resolve("etc/prometheus/alerts.yaml"),
        Map.of("bindery", cluster.nodes().stream().map(Node::httpAddress).toList()),
        "alerting: { alertmanagers: [ { static_configs: [ { targets: [ '%s' ] } ] } ] }\n"
            .formatted(alertmanager.address()));
  }
}
