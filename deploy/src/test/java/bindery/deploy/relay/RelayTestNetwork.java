package bindery.deploy.relay;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/**
 * Runs three nodes, a relay and a client in network namespaces, which disappear when this process
 * exits.
 *
 * <pre>{@code
 * outside, three nodes      relay                                 client
 * 2001:db8:ff::1 ---------- 2001:db8:ff::2, 2001:db8:a::1 ------- fe80::1, and in its delegated prefix 3fff:0:100::1
 * }</pre>
 */
final class RelayTestNetwork {
  /** A host inside the delegated prefix. */
  static final String INSIDE = "3fff:0:100::1";

  static final NetworkNamespace RELAY = new NetworkNamespace("relay");

  private static final NetworkNamespace CLIENT = new NetworkNamespace("client");
  private static final String OUTSIDE = "2001:db8:ff::1";
  static final int NODES = 3;

  private final Router router;

  /** Creates the network and waits until the nodes are ready. */
  RelayTestNetwork(Testbed testbed) {
    CLIENT.create();
    Cluster cluster =
        testbed
            .addCluster(NODES)
            .useSmallStores()
            .set("insecure", true)
            .set("leasequery.active", "any")
            .set("leasequery.requestors", List.of("2001:db8::/32"));
    for (Node node : cluster.nodes()) {
      node.set("leasequery.listen", "[" + OUTSIDE + "]:" + node.leasequeryPort());
    }
    List<String> servers = cluster.nodes().stream().map(Node::leasequeryAddress).toList();
    router = new Router(testbed, "relay", servers).inNamespace(RELAY).preferRelayPackage();
    bootRelay();
    cluster.start();
  }

  /** Recreates the relay's network from its static configuration, as a reboot does. */
  void bootRelay() {
    if (RELAY.exists()) {
      RELAY.delete();
      await().until(() -> !SystemCommands.output(List.of("ip", "link")).contains(" r0@"));
      await().until(() -> !CLIENT.ip("link").contains(" eth0@"));
    }
    RELAY.create();
    SystemCommands.run(RELAY.command("sysctl", "-q", "-w", "net.ipv6.conf.all.forwarding=1"));
    RELAY.connect("r0", "2001:db8:ff::2/64");
    SystemCommands.run("ip address add " + OUTSIDE + "/64 dev r0 nodad");
    RELAY.ip("link add eth1 type veth peer name eth0 netns " + CLIENT.name());
    RELAY.bringUp("eth1", "2001:db8:a::1/64", "fe80::ffff/64");
    CLIENT.ip("address replace " + INSIDE + "/128 dev lo");
    CLIENT.bringUp("eth0", "fe80::1/64");
    CLIENT.ip("-6 route add default via fe80::ffff dev eth0");
    SystemCommands.run("ip -6 route replace 3fff::/16 via 2001:db8:ff::2 dev r0");
  }

  /** Returns the relay's routes to delegated prefixes. */
  List<String> routes() {
    return router.ip("route show").lines().filter(line -> line.startsWith("3fff:")).toList();
  }

  /** Returns whether the host inside the prefix answers a ping from outside. */
  boolean isClientReachable() throws IOException {
    return InetAddress.getByName(INSIDE).isReachable(1_000);
  }

  /** Starts the route service on the relay. */
  RestartableProcess startRouteService() {
    return router.start("--every", "1s");
  }
}
