package bindery.deploy.relay;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private static final String OUTSIDE = "2001:db8:ff::1";
  static final int NODES = 3;

  private final Router router;

  /** Creates the network and waits until the nodes are ready. */
  RelayTestNetwork(Testbed testbed) throws IOException {
    Files.createDirectories(Path.of("/run/netns"));
    SystemCommands.run("mount -t tmpfs tmpfs /run/netns");
    SystemCommands.run("ip netns add client");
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
    router = new Router(testbed, "relay", servers).inNamespace("relay").preferRelayPackage();
    bootRelay();
    cluster.start();
  }

  /** Recreates the relay's network from its static configuration, as a reboot does. */
  void bootRelay() {
    if (Files.exists(Path.of("/run/netns/relay"))) {
      SystemCommands.run("ip netns delete relay");
      // The veth pairs disappear shortly after the namespace.
      await().until(() -> !hasLink("r0", List.of("ip", "link")));
      await().until(() -> !hasLink("eth0", List.of("ip", "-n", "client", "link")));
    }
    SystemCommands.run("ip netns add relay");
    SystemCommands.run("ip link add r0 type veth peer name eth0 netns relay");
    SystemCommands.run("ip -n relay link add eth1 type veth peer name eth0 netns client");
    SystemCommands.run("ip address add " + OUTSIDE + "/64 dev r0 nodad");
    SystemCommands.run("ip link set r0 up");
    SystemCommands.run("ip -n relay link set lo up");
    SystemCommands.run("ip netns exec relay sysctl -q -w net.ipv6.conf.all.forwarding=1");
    SystemCommands.run("ip -n relay address add 2001:db8:ff::2/64 dev eth0 nodad");
    SystemCommands.run("ip -n relay address add 2001:db8:a::1/64 dev eth1 nodad");
    SystemCommands.run("ip -n relay address add fe80::ffff/64 dev eth1 nodad");
    SystemCommands.run("ip -n relay link set eth0 up");
    SystemCommands.run("ip -n relay link set eth1 up");
    SystemCommands.run("ip -n client link set lo up");
    SystemCommands.run("ip -n client address replace " + INSIDE + "/128 dev lo");
    SystemCommands.run("ip -n client address add fe80::1/64 dev eth0 nodad");
    SystemCommands.run("ip -n client link set eth0 up");
    SystemCommands.run("ip -n client -6 route add default via fe80::ffff dev eth0");
    SystemCommands.run("ip -6 route replace 3fff::/16 via 2001:db8:ff::2 dev r0");
  }

  private static boolean hasLink(String name, List<String> command) {
    return SystemCommands.output(command).contains(" " + name + "@");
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
