package bindery.deploy.testbed.kea;

import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates a network namespace for each DHCPv6 server, routed through this process's namespace,
 * where the relays and nodes run. The servers talk to each other over IPv4, which a test can block,
 * while the relays reach them over IPv6.
 */
public final class KeaHostNamespaces {
  /** The address at which every host reaches the nodes. */
  public static final String NODES_ADDRESS = "10.78.0.1";

  // The base priority of the routing rules that silently drop packets, like a failed switch.
  private static final int RULE_PRIORITY = 100;

  private KeaHostNamespaces() {}

  /** Creates hosts 1 to {@code count}. They disappear when this process exits. */
  public static void create(int count) throws IOException {
    SystemCommands.run("ip address add " + NODES_ADDRESS + "/32 dev lo");
    Files.writeString(Path.of("/proc/sys/net/ipv4/ip_forward"), "1\n");
    for (int host = 1; host <= count; host++) {
      host(host).create().connect("r" + host, ipv4Address(host) + "/30", ipv6Address(host) + "/64");
      SystemCommands.run("ip address add 10.78.%d.1/30 dev r%d".formatted(host, host));
      SystemCommands.run("ip address add 2001:db8:ff:%d::1/64 dev r%d nodad".formatted(host, host));
      host(host).ip("route add default via 10.78.%d.1".formatted(host));
      host(host).ip("-6 route add default via 2001:db8:ff:%d::1".formatted(host));
    }
    for (int host = 1; host <= count; host++) {
      host(host).awaitLink("eth0");
    }
  }

  public static NetworkNamespace host(int number) {
    return new NetworkNamespace("h" + number);
  }

  /** Returns the IPv4 address at which the other servers reach this host. */
  public static String ipv4Address(int host) {
    return "10.78." + host + ".2";
  }

  /** Returns the IPv6 address at which the relays reach this host. */
  public static String ipv6Address(int host) {
    return "2001:db8:ff:" + host + "::2";
  }

  /** Moves the API of each node to {@link #NODES_ADDRESS}, from its next start. */
  public static void exposeApi(Cluster cluster) {
    for (Node node : cluster.nodes()) {
      node.set("api.listen", node.apiAddress().replace("127.0.0.1", NODES_ADDRESS));
    }
  }

  /** Drops the IPv4 traffic between two hosts, in both directions. */
  public static void partition(int one, int other) {
    changeBlackholeRule("add", one, other);
    changeBlackholeRule("add", other, one);
  }

  /** Restores the traffic between two hosts. */
  public static void heal(int one, int other) {
    changeBlackholeRule("del", one, other);
    changeBlackholeRule("del", other, one);
  }

  private static void changeBlackholeRule(String verb, int from, int to) {
    SystemCommands.run(
        "ip rule %s from %s to %s priority %d blackhole"
            .formatted(verb, ipv4Address(from), ipv4Address(to), RULE_PRIORITY + 10 * from + to));
  }
}
