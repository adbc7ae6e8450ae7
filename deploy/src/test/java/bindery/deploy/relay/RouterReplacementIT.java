package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the steps of "Replace a router" in docs/relays.md, for a Linux relay with a new address and
 * relay-ID. Kea's replies through the old router decide which routes the new one must have.
 */
final class RouterReplacementIT {
  private static final Path PAGE = Path.of("..", "docs", "relays.md");
  private static final NetworkNamespace ROUTER = new NetworkNamespace("router");
  private static final String NODE_ADDRESS = "2001:db8:ff::11";
  private static final String ROUTER_ADDRESS = "2001:db8:ff::7";
  private static final String LINK_ADDRESS = "2001:db8:a::1";
  private static final String OLD_ID = "0003000102005e1000aa";
  private static final String NEW_ID = "0003000102005e1000bb";
  private static final int CUSTOMERS = 200;

  @Test
  void newRouter_afterTheManualsSteps_hasEveryRoute(@TempDir Path directory) throws Exception {
    Testbed.run(directory, testbed -> new Scenario(testbed).run());
  }

  private static final class Scenario {
    private final Testbed testbed;
    private final Node node;
    private final List<DocCommands.Step> remainingSteps;

    Scenario(Testbed testbed) throws IOException {
      this.testbed = testbed;
      node =
          testbed
              .addCluster(1)
              .useSmallStores()
              .set("insecure", true)
              .set("leasequery.active", "any")
              .set("leasequery.requestors", List.of("::1", "2001:db8:ff::6"))
              .node(1)
              .set("leasequery.listen", "[::]:547");
      remainingSteps = new ArrayList<>(DocCommands.read(PAGE));
      remainingSteps.removeIf(step -> !step.target().startsWith("replace_"));
    }

    void run() throws Exception {
      KeaSubnet subnet = new KeaSubnet(1, "2001:db8:a::/64").rapidCommit();
      testbed.start(
          new KeaConfig(KeaVersion.INSTALLED).subnets(subnet.prefixes("3fff:a::/48", 56)));
      Map<String, String> expected = connectCustomersThroughOldRouter();
      testbed.startFeeder("kea-csv").awaitLog("resynced");

      runStep("replace_port", List.of());
      connectNewRouter();
      RestartableProcess service = startService("BINDERY_RELAY=" + NEW_ID);
      assertThat(routes()).isEmpty();
      checkNote();

      assertThat(runStep("replace_relay", ROUTER.command()))
          .contains("systemctl restart bindery-routes");
      service.stop();
      service = startService();
      assertThat(routes()).isEqualTo(expected);
      assertThat(runStep("replace_count", List.of())).contains("prefixes " + CUSTOMERS + "\n");
      assertThat(runStep("replace_routes", ROUTER.command())).isEqualTo(CUSTOMERS + "\n");
      assertThat(remainingSteps).isEmpty();
      eventually(
          () ->
              assertThat(testbed.bindery("health", "-o", "json").out())
                  .doesNotContain("new-relay-id"));

      service.stop();
      ROUTER.ip("-6 route flush proto 154");
      startService("BINDERY_RELAY=" + OLD_ID + "," + NEW_ID);
      assertThat(routes()).as("routes with both relay-IDs").isEqualTo(expected);
    }

    /** Returns the next hop and port of each prefix that Kea has granted. */
    private Map<String, String> connectCustomersThroughOldRouter() throws IOException {
      Map<String, String> nextHops = new TreeMap<>();
      for (int number = 1; number <= CUSTOMERS; number++) {
        String peer = "fe80::1:" + number;
        SimulatedRelayHop hop =
            new SimulatedRelayHop(
                SimulatedRelayHop.parseAddress(LINK_ADDRESS),
                SimulatedRelayHop.parseAddress(peer),
                SimulatedRelayHop.options(
                    "eth1", "line-" + number, HexFormat.of().parseHex(OLD_ID)));
        DhcpClient client =
            new DhcpClient(DhcpClient.numberedDuid(number), List.of(DhcpLease.Ia.prefix(1)));
        RawDhcpMessage solicit = client.message(RawDhcpMessage.SOLICIT).via(List.of(hop));
        DhcpLease lease =
            client.accept(DhcpTransport.relay(solicit, KeaConfig.LOCAL_ADDRESS)).get(0);
        nextHops.put(lease.key(), "via " + peer + " dev eth1");
      }
      return nextHops;
    }

    private void connectNewRouter() {
      ROUTER.create().connect("core", ROUTER_ADDRESS + "/64");
      SystemCommands.run("ip address add " + NODE_ADDRESS + "/64 dev core nodad");
      ROUTER.ip("link add eth1 type veth peer name wire");
      ROUTER.bringUp("wire");
      ROUTER.bringUp("eth1", LINK_ADDRESS + "/64");
      SystemCommands.run("mount -t tmpfs tmpfs /etc/iproute2");
      SystemCommands.run(
          "install -D debian/routes/rt_protos /etc/iproute2/rt_protos.d/bindery-routes.conf");
      node.set("leasequery.requestors", List.of("::1", ROUTER_ADDRESS)).writeConfig();
    }

    private void checkNote() throws Exception {
      eventually(
          () -> assertThat(testbed.bindery("health", "-o", "json").out()).contains("new-relay-id"));
      assertThat(runStep("replace_note", List.of())).contains(NEW_ID).doesNotContain("Warning");
      testbed.bindery("health", "--fail-on-route-risk");
      try (BrowserTab console =
          BrowserTab.open(
              testbed.directory().resolve("browser"), "http://" + node.httpAddress() + "/")) {
        console.awaitText("#problems .neutral", "new-relay-id");
        console.awaitText("#problems", ROUTER_ADDRESS, "query by link");
        console.awaitText("#queries .neutral", "empty");
        checkSearchesWithATime(console);
      }
    }

    private void checkSearchesWithATime(BrowserTab console) throws Exception {
      console.awaitText("#totals", "1 of 1 source connected");
      Instant time = Instant.now();
      console.type("#search-value", "line-7 " + time);
      console.pressEnter();
      console.awaitText("#timeline-status", "it had 3fff:a:");

      String address = console.text("#timeline-table .lease").replace("/56", "5");
      console.type("#search-value", time + " sshd[7]: Invalid user from " + address + " port 22");
      console.pressEnter();
      console.awaitText("#timeline-status", "held by " + DhcpClient.numberedDuid(7));
    }

    private RestartableProcess startService(String setting) throws IOException {
      Router.installSettings("BINDERY_QUERY_SERVER=" + NODE_ADDRESS + "\n" + setting + "\n");
      return startService();
    }

    /** Starts the service as its systemd unit does, and waits for its first answer. */
    private RestartableProcess startService() {
      String script = "set -a; . /etc/default/bindery-routes; exec bindery routes";
      RestartableProcess service =
          testbed.startProcess(
              "routes-" + testbed.processes().size(),
              Stream.concat(ROUTER.wrapperWithSysfs().stream(), Stream.of("sh", "-c", script))
                  .toList());
      service.awaitLog("event=routes_complete");
      return service;
    }

    private static Map<String, String> routes() {
      Map<String, String> nextHops = new TreeMap<>();
      for (String route : ROUTER.ip("-6 route show proto 154").lines().toList()) {
        String[] parts = route.substring(0, route.indexOf(" metric ")).split(" ", 2);
        nextHops.put(DhcpLease.keyOf(parts[0]), parts[1]);
      }
      return nextHops;
    }

    /** Runs the page's next block, and checks its output. There is no systemd here. */
    private String runStep(String target, List<String> wrapper) {
      DocCommands.Step step = remainingSteps.remove(0);
      assertThat(step.target()).isEqualTo(target);
      String script =
          "systemctl() { echo \"systemctl $*\"; }\nexport BINDERY_SERVER=%s\n%s"
              .formatted(node.apiAddress(), step.commands());
      String output =
          testbed.output(Stream.concat(wrapper.stream(), Stream.of("sh", "-ec", script)).toList());
      step.assertOutput(output);
      return output;
    }
  }
}
