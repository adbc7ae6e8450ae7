package bindery.deploy.failover;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Runs the setups of docs/failover.md on one simulated link: three nodes with keepalived, and a
 * DHCPv6 server's host with HAProxy. This process is the relay.
 *
 * <p>The link has the addresses of the packaged configurations, so only keepalived's priority is
 * changed. All hosts and processes disappear with this process's namespaces.
 */
final class FailoverSite {
  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final String RELAY = "2001:db8:ff::7";
  static final String UNLISTED_HOST = "2001:db8:ff::bad";
  static final String SERVER_HOST = "2001:db8:ff::1";
  static final String VIRTUAL_ADDRESS = "2001:db8:ff::547";
  static final int PORT = 547;

  private final PackagedProgram program;
  private final Path directory;
  private final Cluster cluster;

  FailoverSite(PackagedProgram program, Path directory) {
    this.program = program;
    this.directory = directory;
    cluster =
        Cluster.onHosts(program, directory, NODES.size(), node -> "[" + address("n" + node) + "]")
            .set("api.listen", "[::]:5470")
            .set("http.listen", "[::]:5472")
            .set("store.cache", "32MiB")
            .set("store.memtables", "16MiB")
            .set("leasequery.requestors", List.of(RELAY, SERVER_HOST))
            .set("leasequery.proxies", List.of(SERVER_HOST))
            .set("leasequery.udp-listen", "[" + VIRTUAL_ADDRESS + "]:547")
            .set("leasequery.active", "any")
            .set("leasequery.barrier-timeout", "9s");
    // The manual relies on the defaults of these two.
    cluster
        .nodes()
        .forEach(node -> List.of("leasequery.listen", "raft.listen").forEach(node::unset));
  }

  void start() throws IOException {
    SystemCommands.run("mount -t tmpfs tmpfs /run");
    // Without its own MAC address, the bridge would change it when a host is unplugged.
    SystemCommands.run("ip link add br0 up address 02:00:5e:10:00:07 type bridge mcast_snooping 0");
    SystemCommands.run("ip addr add " + RELAY + "/64 dev br0 nodad");
    // Deprecated, so that only a socket that binds it uses it.
    SystemCommands.run("ip addr add " + UNLISTED_HOST + "/64 dev br0 nodad preferred_lft 0");
    addHost("kea", SERVER_HOST);
    for (String node : NODES) {
      addHost(node, address(node));
      SystemCommands.run(onHost(node, "sh", "-c", "echo 1 >/proc/sys/net/ipv6/ip_nonlocal_bind"));
      node(node).setWrapper(onHost(node)).start();
      startKeepalived(node);
    }
    launch("haproxy", onHost("kea", "haproxy", "-db", "-f", etc("haproxy/haproxy.cfg").toString()));
    cluster.nodes().forEach(Node::awaitReady);
  }

  private static void addHost(String host, String address) {
    SystemCommands.run("ip netns add " + host);
    SystemCommands.run(
        "ip link add %s up master br0 type veth peer name eth0 netns %s".formatted(host, host));
    SystemCommands.run("ip -n " + host + " link set lo up");
    SystemCommands.run("ip -n " + host + " addr add " + address + "/64 dev eth0 nodad");
    SystemCommands.run("ip -n " + host + " link set eth0 up");
  }

  static String address(String node) {
    return "2001:db8:ff::1" + node.substring(1);
  }

  static InetSocketAddress port(String address) {
    return new InetSocketAddress(address, PORT);
  }

  static String api(String node) {
    return "[" + address(node) + "]:5470";
  }

  private Path etc(String file) {
    return program.home().resolve("etc").resolve(file);
  }

  private void startKeepalived(String node) throws IOException {
    Path config = directory.resolve(node + "-keepalived.conf");
    Files.writeString(
        config,
        Files.readString(etc("keepalived/keepalived.conf"))
            .replace("priority 200", "priority " + (200 - 50 * NODES.indexOf(node))));
    launch(
        node + "-keepalived",
        onHost(
            node,
            "keepalived",
            "--dont-fork",
            "--log-console",
            "--no-syslog",
            "--use-file=" + config,
            "--pid=/run/" + node + ".pid",
            "--vrrp_pid=/run/" + node + "-vrrp.pid"));
  }

  /** Runs a long-running feeder of an empty lease file, and kills it after its first resync. */
  void runAndKillFeeder(String source) throws IOException {
    Path leases =
        Files.writeString(
            directory.resolve(source + ".csv"),
            "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
                + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n");
    try (var feeder =
        node("n1")
            .startFeeder(source, "kea-csv", leases.toString(), "--follow", "--source=" + source)) {
      feeder.awaitLog("resynced");
    }
  }

  /** Waits until HAProxy has found that no node has current data. */
  void awaitUnfed() {
    NODES.forEach(node -> waitUntil("HAProxy removes " + node, () -> !isUsedByHaproxy(node)));
  }

  Node node(String name) {
    return cluster.node(NODES.indexOf(name) + 1);
  }

  /** Disconnects a node's host, which then sends nothing, not even a reset. */
  static void unplug(String node) {
    SystemCommands.run("ip link set " + node + " nomaster");
  }

  static List<String> onHost(String host, String... command) {
    List<String> all = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + host));
    all.addAll(List.of(command));
    return all;
  }

  private void launch(String name, List<String> command) {
    new RestartableProcess(name, command, Map.of(), directory.resolve(name + ".log")).start();
  }

  /** Returns the log of a node, of {@code NODE-keepalived} or of {@code haproxy}. */
  List<String> log(String name) throws IOException {
    return NODES.contains(name)
        ? node(name).log().lines().toList()
        : Files.readAllLines(directory.resolve(name + ".log"));
  }

  /** Waits until all nodes are ready and in use by HAProxy, and one has the virtual address. */
  void awaitHealthy() {
    for (String node : NODES) {
      waitUntil(node + " is ready", () -> node(node).passes("/readyz"));
      waitUntil("HAProxy uses " + node, () -> isUsedByHaproxy(node));
      waitUntil("keepalived runs on " + node, () -> isVrrpCandidate(node));
    }
    waitUntil("one node has the virtual address", () -> holders().size() == 1);
  }

  private boolean isUsedByHaproxy(String node) throws IOException {
    return !lastLine("haproxy", "Server leasequery/" + node + " is ").contains(" is DOWN");
  }

  private boolean isVrrpCandidate(String node) throws IOException {
    return lastLine(node + "-keepalived", "Entering ").matches(".*(BACKUP|MASTER) STATE.*");
  }

  private String lastLine(String name, String text) throws IOException {
    return log(name).stream().filter(line -> line.contains(text)).reduce("", (a, b) -> b);
  }

  /** Returns the nodes whose host has the virtual address. */
  static List<String> holders() {
    List<String> holders = new ArrayList<>();
    for (String node : NODES) {
      if (SystemCommands.output(onHost(node, "ip", "-6", "addr")).contains(VIRTUAL_ADDRESS)) {
        holders.add(node);
      }
    }
    return holders;
  }

  /** Returns the nodes that have a full send buffer on a connection from HAProxy. */
  static List<String> nodesBlockedByHaproxy() {
    List<String> blocked = new ArrayList<>();
    for (String node : NODES) {
      String sockets =
          SystemCommands.output(
              onHost(node, "ss", "-Htn", "sport = :547 and dst [" + SERVER_HOST + "]"));
      // The columns are state, receive queue and send queue.
      if (sockets.lines().anyMatch(line -> line.matches("ESTAB +\\d+ +\\d{5,} .*"))) {
        blocked.add(node);
      }
    }
    return blocked;
  }

  static void waitUntil(String description, Callable<Boolean> condition) {
    await(description)
        .pollDelay(Duration.ZERO)
        .atMost(Cluster.TIMEOUT)
        .ignoreExceptions()
        .until(condition);
  }
}
