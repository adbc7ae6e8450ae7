package bindery.deploy.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.ReadinessPoller;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

  private static final int HTTP_TIMEOUT_MILLIS = 2_000;

  private final PackagedProgram program;
  private final Path directory;
  private final Map<String, Process> nodes = new HashMap<>();

  FailoverSite(PackagedProgram program, Path directory) {
    this.program = program;
    this.directory = directory;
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
      configure(node);
      startNode(node);
      startKeepalived(node);
    }
    launch("haproxy", onHost("kea", "haproxy", "-db", "-f", etc("haproxy/haproxy.cfg").toString()));
    NODES.forEach(node -> waitUntil(node + " is ready", () -> isReady(node)));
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

  private void configure(String node) throws IOException {
    Files.writeString(
        directory.resolve(node + ".yaml"),
        """
        node: %s
        data: %s
        insecure: true
        members: { n1: "[2001:db8:ff::11]:5471", n2: "[2001:db8:ff::12]:5471", \
        n3: "[2001:db8:ff::13]:5471" }
        api: { listen: "[::]:5470" }
        http: { listen: "[::]:5472" }
        store: { cache: 32MiB, memtables: 16MiB }
        leasequery:
          requestors: [ "%s", "%s" ]
          proxies: [ "%4$s" ]
          udp-listen: "[%s]:547"
          active: any
          barrier-timeout: 9s
        """
            .formatted(node, directory.resolve(node), RELAY, SERVER_HOST, VIRTUAL_ADDRESS));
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

  void startNode(String node) throws IOException {
    List<String> command = onHost(node);
    command.addAll(
        program.commandLine("node", "--config", directory.resolve(node + ".yaml").toString()));
    nodes.put(node, launch(node, command));
  }

  /** Runs a long-running feeder of an empty lease file, and kills it after its first resync. */
  void runAndKillFeeder(String source) throws IOException, InterruptedException {
    Path leases =
        Files.writeString(
            directory.resolve(source + ".csv"),
            "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
                + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n");
    List<String> command = new ArrayList<>(List.of("env", "XDG_STATE_HOME=" + directory));
    command.addAll(
        program.commandLine(
            "feed",
            "kea-csv",
            leases.toString(),
            "--follow",
            "--source=" + source,
            "--server=" + api("n1")));
    Process feeder = launch(source, command);
    waitUntil("the first resync ends", () -> !lastLine(source, "resynced").isEmpty());
    feeder.destroyForcibly().waitFor();
  }

  /** Waits until HAProxy has found that no node has current data. */
  void awaitUnfed() {
    NODES.forEach(node -> waitUntil("HAProxy removes " + node, () -> !isUsedByHaproxy(node)));
  }

  Process process(String node) {
    return Objects.requireNonNull(nodes.get(node));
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

  private Process launch(String name, List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
        .start();
  }

  /** Returns the log of a node, of {@code NODE-keepalived} or of {@code haproxy}. */
  List<String> log(String name) throws IOException {
    return Files.readAllLines(directory.resolve(name + ".log"));
  }

  /** Waits until all nodes are ready and in use by HAProxy, and one has the virtual address. */
  void awaitHealthy() {
    for (String node : NODES) {
      waitUntil(node + " is ready", () -> isReady(node));
      waitUntil("HAProxy uses " + node, () -> isUsedByHaproxy(node));
      waitUntil("keepalived runs on " + node, () -> isVrrpCandidate(node));
    }
    waitUntil("one node has the virtual address", () -> holders().size() == 1);
  }

  private static boolean isReady(String node) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection)
            URI.create("http://[" + address(node) + "]:5472/readyz").toURL().openConnection();
    http.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
    http.setReadTimeout(HTTP_TIMEOUT_MILLIS);
    try {
      return http.getResponseCode() == 200;
    } finally {
      http.disconnect();
    }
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
  static List<String> holders() throws IOException {
    List<String> holders = new ArrayList<>();
    for (String node : NODES) {
      if (output(onHost(node, "ip", "-6", "addr")).contains(VIRTUAL_ADDRESS)) {
        holders.add(node);
      }
    }
    return holders;
  }

  /** Returns the nodes that have a full send buffer on a connection from HAProxy. */
  static List<String> nodesBlockedByHaproxy() throws IOException {
    List<String> blocked = new ArrayList<>();
    for (String node : NODES) {
      String sockets =
          output(onHost(node, "ss", "-Htn", "sport = :547 and dst [" + SERVER_HOST + "]"));
      // The columns are state, receive queue and send queue.
      if (sockets.lines().anyMatch(line -> line.matches("ESTAB +\\d+ +\\d{5,} .*"))) {
        blocked.add(node);
      }
    }
    return blocked;
  }

  private static String output(List<String> command) throws IOException {
    try (InputStream out = new ProcessBuilder(command).start().getInputStream()) {
      return new String(out.readAllBytes(), UTF_8);
    }
  }

  static void waitUntil(String description, Callable<Boolean> condition) {
    await(description)
        .pollDelay(Duration.ZERO)
        .atMost(ReadinessPoller.READY_TIMEOUT)
        .ignoreExceptions()
        .until(condition);
  }
}
