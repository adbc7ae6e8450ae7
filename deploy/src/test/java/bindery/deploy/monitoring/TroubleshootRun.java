package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaAppArmor;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.process.Terminal;
import bindery.deploy.testbed.router.Router;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Causes three faults with one node, a real Kea and a Linux relay: a lease without relay data, an
 * unlisted router and a stopped feeder. Runs every shell block of docs/troubleshoot.md on a
 * terminal, compares the output with the page, and checks the kernel's routes after the remedies.
 */
final class TroubleshootRun {
  private static final Path PAGE = Path.of("..", "docs", "troubleshoot.md");
  private static final Pattern YAML_BLOCK = Pattern.compile("(?ms)^```yaml\\n(.*?)^```$");
  private static final Pattern ERASED_PROGRESS = Pattern.compile("(?m)^.*\\e\\[K");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String ROUTER_ADDRESS = "2001:db8:ff::7";
  private static final int PORT = 1;
  private static final Customer FIRST = new Customer(1, PORT);
  private static final Customer SECOND = new Customer(2, PORT);

  // There is no systemd here. The scenario does what the page asks of systemctl.
  private static final String SERVICES =
      """
      systemctl() { echo "systemctl $*"; }
      journalctl() { cat "$2.journal"; }
      """;

  private final Testbed testbed;
  private final Node node;
  private final RestartableProcess feeder;
  private final List<DocCommands.Step> remainingSteps;

  private TroubleshootRun(Testbed testbed, Node node, RestartableProcess feeder)
      throws IOException {
    this.testbed = testbed;
    this.node = node;
    this.feeder = feeder;
    remainingSteps = new ArrayList<>(DocCommands.read(PAGE));
  }

  static void run(Testbed testbed) throws IOException {
    Node node =
        testbed
            .addCluster(1)
            .node(1)
            .set("leasequery.listen", "[::]:547")
            .set("leasequery.requestors", List.of("::1", "127.0.0.1"));
    testbed.start(
        new KeaConfig(KeaVersion.INSTALLED)
            .remove("store-extended-info")
            .withoutLeaseCache()
            .subnets(KeaSubnet.numbered(PORT).prefixes("3fff:1::/40", 56)));
    new TroubleshootRun(testbed, node, testbed.startFeeder("kea-csv")).repairAllFaults();
  }

  private void repairAllFaults() throws IOException {
    repairRelayData();

    // The node needs 25 s to report the feeder, so the router is repaired in that time.
    feeder.kill();
    var unused = SECOND.connect(KeaConfig.LOCAL_ADDRESS);
    Router router = repairUnlistedRouter();
    repairFeeder(router);

    Router.installSettings("BINDERY_QUERY_SERVER=" + ROUTER_ADDRESS + "\n");
    follow("route");
    assertThat(remainingSteps).as("blocks of the page that were not run").isEmpty();
  }

  private void repairRelayData() throws IOException {
    DhcpLease lease = FIRST.connect(KeaConfig.LOCAL_ADDRESS);
    feeder.awaitLog("resynced");
    node.process().awaitLog("fails the check store-extended-info");
    follow("relay_data");

    KeaServer kea = testbed.kea();
    kea.saveConfig(kea.config().setAll(DocCommands.jsonBlocks(PAGE).get(0)));
    assertThat(runRemedy("relay_data_remedy")).contains("systemctl restart kea-dhcp6-server\n");
    kea.process().kill();
    kea.start();
    var unused = FIRST.request(KeaConfig.LOCAL_ADDRESS, RawDhcpMessage.REBIND, lease);
    follow("relay_data_repaired");
    node.process().awaitLog("event=source_warning_over");
  }

  private Router repairUnlistedRouter() throws IOException {
    // A connection to a local address also has that address as its source.
    SystemCommands.run("ip address add " + ROUTER_ADDRESS + "/128 dev lo nodad");
    Router router = Router.boot(testbed, "[" + ROUTER_ADDRESS + "]:547", List.of(PORT));
    awaitProblem("unlisted-requestor");
    follow("router");
    assertThat(router.routes()).isEmpty();

    String yaml =
        YAML_BLOCK.matcher(Files.readString(PAGE)).results().findFirst().orElseThrow().group(1);
    JsonNode requestors = new YAMLMapper().readTree(yaml).at("/leasequery/requestors");
    node.set("leasequery.requestors", requestors).writeConfig();
    awaitRouteTo(router, FIRST);
    follow("router_repaired");
    return router;
  }

  private void repairFeeder(Router router) throws IOException {
    awaitProblem("disconnected");
    follow("feeder");
    assertThat(router.routes()).noneMatch(route -> route.contains(SECOND.route()));

    assertThat(runRemedy("feeder_remedy"))
        .contains("resynced", "systemctl enable --now bindery-kea-csv@kea1\n");
    feeder.start();
    awaitRouteTo(router, SECOND);
    follow("feeder_repaired");
  }

  // Polling the metrics costs much less CPU time than repeating a command.
  private void awaitProblem(String name) {
    await(name)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> Http.body(node.httpAddress(), "/metrics").contains("problem=\"" + name + "\""));
  }

  private static void awaitRouteTo(Router router, Customer customer) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(router.routes()).anyMatch(route -> route.contains(customer.route())));
  }

  /** Repeats each block with this target until it prints what the page shows. */
  private void follow(String target) {
    for (DocCommands.Step step : takeSteps(target)) {
      assertThat(step.expectedOutput()).as(step.commands()).isNotEmpty();
      await().atMost(TIMEOUT).untilAsserted(() -> step.assertOutput(runOnTerminal(step)));
    }
  }

  private String runRemedy(String target) throws IOException {
    List<DocCommands.Step> steps = takeSteps(target);
    assertThat(steps).hasSize(1);
    return runOnTerminal(steps.get(0));
  }

  private List<DocCommands.Step> takeSteps(String target) {
    List<DocCommands.Step> steps =
        remainingSteps.stream().filter(step -> step.target().equals(target)).toList();
    assertThat(steps).as(target).isNotEmpty();
    remainingSteps.removeAll(steps);
    return steps;
  }

  private String runOnTerminal(DocCommands.Step step) throws IOException {
    Path directory = testbed.directory();
    Files.writeString(directory.resolve("bindery.journal"), node.log());
    Files.writeString(directory.resolve("bindery-kea-csv@kea1.journal"), feeder.log());
    // A router's shell lacks the variable for the bindery command, which would cause a warning.
    String environment =
        step.commands().startsWith("bindery-routes ")
            ? ""
            : "export BINDERY_SERVER=" + node.apiAddress();
    String script =
        "stty cols 200; cd %s; %s\n".formatted(directory, environment)
            + SERVICES
            + KeaAppArmor.confine(step.commands()).replace("--server n1", "--server 127.0.0.1");
    try (Terminal terminal = new Terminal(testbed.program(), directory, script)) {
      String screen = ERASED_PROGRESS.matcher(terminal.awaitScreen()).replaceAll("");
      System.out.print("$ " + step.commands() + screen);
      return screen;
    }
  }
}
