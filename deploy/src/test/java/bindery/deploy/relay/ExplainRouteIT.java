package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.Customers;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plants a fault for each step of {@code bindery-routes --explain}, with a real Kea and a router in
 * its own network namespace. Each repair uncovers the fault of the next step. Then plants faults
 * between the installed route and the customer.
 */
final class ExplainRouteIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String SERVER = "[2001:db8:fe::1]:547";
  private static final String SERVER_SETTING = "BINDERY_QUERY_SERVER=" + SERVER + "\n";
  private static final String PREFIX = "3fff:2::/56";
  private static final String ROUTE = PREFIX + " via fe80::1:64 dev port2";

  @Test
  void explain_namesTheFirstStepThatFails(@TempDir Path directory) throws Exception {
    Testbed.run(directory, testbed -> new Run(testbed).repairAllFaults());
  }

  private static final class Run {
    private final Testbed testbed;
    private final NetworkNamespace host = new NetworkNamespace("router");

    Run(Testbed testbed) {
      this.testbed = testbed;
    }

    void repairAllFaults() throws IOException {
      RestartableProcess feeder = startServers();
      feeder.kill();
      assertThat(new Customer(100, 2).connect(KeaConfig.LOCAL_ADDRESS).key())
          .isEqualTo(DhcpLease.keyOf(PREFIX));
      new Customers(testbed.kea()).connect(30, /* port= */ 2);
      createRouter();
      Router.installSettings(SERVER_SETTING + "BINDERY_LINK=2001:db8:1::1\n");

      assertFails("1. FAILED: " + SERVER + " has no current lease", "a feeder has stopped");
      feeder.start();
      testbed.cluster().awaitBindings(1, Router.linkAddress(2), 31);

      assertFails(
          "2. FAILED: the lease has the link-address 2001:db8:2::1, but the relay queries only link 2001:db8:1::1",
          "Add 2001:db8:2::1 to BINDERY_LINK");
      Router.installSettings(SERVER_SETTING + "BINDERY_LINK=2001:db8:1::1,2001:db8:2::1\n");

      assertFails("3. FAILED: the query for link 2001:db8:2::1 failed: timeout", "Check the MTU");
      host.ip("link set eth0 mtu 1500");

      assertFails("4. FAILED: another relay serves it", "bring its port up");
      host.bringUp("port2", "2001:db8:2::1/64");

      assertFails("5. FAILED: the kernel lacks the route " + ROUTE, "Start the service");
      assertThat(host.ip("-6 route show proto 154")).isEmpty();
      Path storedDuid = testbed.stateDirectory().resolve("bindery/requestor-duid");
      assertThat(storedDuid).doesNotExist();
      Router router = new Router(testbed, "router", List.of(SERVER)).inNamespace(host);
      router.start();
      await().atMost(TIMEOUT).until(router::hasAnswer);
      assertThat(storedDuid).exists();

      for (String customer : List.of(PREFIX, "3fff:2:0:7::9", "00030001020000000064")) {
        assertThat(explain(0, customer)).contains("5. ok: the kernel has the route " + ROUTE);
      }
      repairLastHop();
      host.ip("-6 route add " + PREFIX + " via fe80::9 dev eth0");
      assertFails("5. FAILED: a foreign route", "Remove that route");

      Router.installSettings("BINDERY_LINK=2001:db8:2::1 # port2\n");
      assertThat(explain(2, PREFIX)).contains("/etc/default/bindery-routes", "not an IPv6 address");
    }

    // None of these faults changes the exit code.
    private void repairLastHop() {
      host.ip("-6 route add 2001:db8:f000::/36 via fe80::9 dev eth0");
      setForwarding(0);
      host.ip("-6 rule add iif eth0 to 3fff:2::/32 table 7");
      host.ip("-6 route add blackhole default table 7");
      host.ip("-6 route add 3fff:2:0:5::/64 via fe80::9 dev eth0");
      host.ip("link set wire2 down");
      assertThat(explain(0, PREFIX))
          .containsSubsequence(
              "The route is installed.",
              "WARNING: IPv6 forwarding is off",
              "WARNING: the kernel drops a packet from eth0 to 3fff:2::1",
              "ip -6 rule",
              "WARNING: longer routes take a part of the prefix: 3fff:2:0:5::/64 via fe80::9",
              "WARNING: port2 has no carrier",
              "WARNING: the next hop fe80::1:64 does not answer on port2",
              "offline, or now has another link-local address",
              "nft list ruleset",
              "ping -c 3 fe80::1:64%port2");

      setForwarding(1);
      host.ip("-6 route replace default via fe80::9 dev eth0 table 7");
      host.ip("-6 route del 3fff:2:0:5::/64");
      NetworkNamespace home = new NetworkNamespace("home").create();
      host.ip("link set wire2 netns home");
      home.bringUp("wire2", "fe80::1:64/64");
      host.awaitLink("port2");
      home.awaitLink("wire2");
      assertThat(explain(0, PREFIX))
          .containsOnlyOnce("WARNING")
          .contains("takes another route: ::/0 via fe80::9 dev eth0 table 7");

      host.ip("-6 rule del table 7");
      assertThat(explain(0, PREFIX))
          .doesNotContain("WARNING", "not checked")
          .contains("ok: the next hop fe80::1:64 answers on port2");

      host.ip("-6 rule add from " + PREFIX + " blackhole");
      host.ip("link add port3 up type veth peer name wire3 netns home");
      home.ip("address del fe80::1:64/64 dev wire2");
      home.bringUp("wire3", "fe80::1:64/64");
      host.awaitLink("port3");
      home.awaitLink("wire3");
      host.ip("-6 neighbor flush dev port2");
      assertThat(explain(0, PREFIX))
          .containsSubsequence(
              "WARNING: the kernel drops a reply from 3fff:2::1 on port2 to 2001:db8:f000::1",
              "WARNING: the next hop fe80::1:64 does not answer on port2, but on port3");

      host.ip("-6 neighbor replace fe80::1:64 dev port2 lladdr 02:00:00:00:00:99");
      assertThat(explain(0, PREFIX)).contains("WARNING: the next hop fe80::1:64 has a static");
    }

    private void setForwarding(int value) {
      var unused =
          SystemCommands.output(
              host.command(
                  "sh", "-c", "echo " + value + " >/proc/sys/net/ipv6/conf/all/forwarding"));
    }

    private RestartableProcess startServers() throws IOException {
      testbed
          .addCluster(1)
          .node(1)
          .set("leasequery.listen", "[::]:547")
          .set("leasequery.requestors", List.of("::1", "127.0.0.1", "2001:db8:fe::7"));
      testbed.start(
          new KeaConfig(KeaVersion.INSTALLED)
              .subnets(
                  KeaSubnet.numbered(1).prefixes("3fff:1::/40", 56),
                  KeaSubnet.numbered(2).prefixes("3fff:2::/40", 56)));
      var unused = new Customer(99, 1).connect(KeaConfig.LOCAL_ADDRESS);
      RestartableProcess feeder = testbed.startFeeder("kea-csv");
      feeder.awaitLog("resynced");
      return feeder;
    }

    // The customers' port is down, and the uplink silently drops packets above 1,280 bytes.
    private void createRouter() {
      host.create().connect("uplink", "2001:db8:fe::7/64");
      SystemCommands.run("ip address add 2001:db8:fe::1/64 dev uplink nodad");
      SystemCommands.run("ip link set uplink gso_max_segs 1");
      host.ip("link set eth0 mtu 1280");
      host.ip("-6 route add 2001:db8:fe::1/128 dev eth0 advmss 1440");
      host.ip("link add port2 type veth peer name wire2");
      host.ip("link set wire2 up");
      host.awaitLink("eth0");
    }

    private void assertFails(String step, String remedy) {
      assertThat(explain(3, PREFIX)).containsOnlyOnce("FAILED").containsSubsequence(step, remedy);
    }

    // The variable of the shell must not hide the service's settings.
    private String explain(int exitCode, String customer) {
      List<String> command = new ArrayList<>(host.command("env", "BINDERY_LINK=2001:db8:2::1"));
      command.addAll(List.of("bindery-routes", "--timeout=5s", "--explain", customer));
      RestartableProcess process =
          testbed.startProcess("explain-" + testbed.processes().size(), command);
      assertThat(process.awaitExit(TIMEOUT)).as(process.log()).isEqualTo(exitCode);
      assertThat(process.log()).doesNotContain("Warning");
      return process.log();
    }
  }
}
