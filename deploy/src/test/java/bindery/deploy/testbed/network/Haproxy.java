package bindery.deploy.testbed.network;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs HAProxy in front of a testbed's nodes, with the fallback to its first Kea server. It changes
 * only the addresses and ports of a shipped configuration. By default, it runs in the test's own
 * namespace, so it survives the failures of Kea's host.
 */
public final class Haproxy {
  /**
   * The address from which it connects to nodes over IPv4. Direct queries come from another one.
   */
  public static final String SOURCE = "127.0.0.2";

  private static final int DEFAULT_PORT = 6_547;

  private final List<Node> nodes;
  private final int port;
  private final Path config;
  private final RestartableProcess process;

  /**
   * Starts HAProxy with the packaged configuration. Routers that use {@link #address} may reach
   * Kea.
   */
  public Haproxy(Testbed testbed) throws IOException {
    this(testbed, DEFAULT_PORT, "::1");
  }

  /**
   * Starts HAProxy with the packaged configuration.
   *
   * @param listedRelays the address or prefix of the relays that may reach Kea
   */
  public Haproxy(Testbed testbed, int port, String listedRelays) throws IOException {
    this(testbed, testbed.nodes(), writeConfig(testbed, port, listedRelays), port, List.of());
  }

  private Haproxy(Testbed testbed, List<Node> nodes, Path config, int port, List<String> wrapper) {
    this.nodes = nodes;
    this.port = port;
    this.config = config;
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of("haproxy", "-db", "-f", config.toString()));
    process = testbed.startProcess("haproxy-" + port, command);
  }

  /**
   * Starts HAProxy on another host, with the packaged configuration unchanged. The nodes must have
   * its addresses. Routers use the host's address instead of {@link #address}.
   */
  public static Haproxy startOn(NetworkNamespace host, Testbed testbed, List<Node> nodes) {
    Path config = packagedConfig(testbed.program());
    return new Haproxy(testbed, nodes, config, Ports.STANDARD.leasequery(), host.command());
  }

  private static Path writeConfig(Testbed testbed, int port, String listedRelays)
      throws IOException {
    List<Node> nodes = testbed.nodes();
    String config =
        Files.readString(packagedConfig(testbed.program()))
            .replace("bind [::]:547", "bind [::]:" + port)
            .replace("src 2001:db8:ff::7", "src " + listedRelays)
            .replace("kea [::1]", "kea [" + testbed.kea().config().leasequeryHost() + "]");
    for (int number = 1; number <= nodes.size(); number++) {
      config =
          config.replace(
              "[2001:db8:ff::1" + number + "]:547", serverAddress(nodes.get(number - 1)));
    }
    // A smaller cluster leaves some of the example's servers unused.
    config = config.replaceAll(".*server n\\d \\[2001:db8:ff::1\\d].*\n", "");
    return Files.writeString(testbed.directory().resolve("haproxy-" + port + ".cfg"), config);
  }

  private static String serverAddress(Node node) {
    String source = node.leasequeryAddress().startsWith("[") ? "" : " source " + SOURCE;
    return node.leasequeryAddress() + source + " addr " + node.httpAddress().replace(":", " port ");
  }

  private static Path packagedConfig(PackagedProgram program) {
    return program.home().resolve("etc/haproxy/haproxy.cfg");
  }

  /** Makes the nodes accept both HAProxy and direct queries, from their next start. */
  @CanIgnoreReturnValue
  public static Cluster allowAt(Cluster cluster) {
    for (Node node : cluster.nodes()) {
      if (node.leasequeryAddress().startsWith("[")) {
        node.set("leasequery.listen", "[::]:" + node.leasequeryPort()); // also over IPv4
      }
    }
    // Its routers are local, so they have its address.
    return cluster
        .set("leasequery.proxies", List.of(SOURCE))
        .set("leasequery.requestors", List.of(SOURCE, "127.0.0.1", "2001:db8::/32"));
  }

  /** Returns the {@code HOST:PORT} for routers in the test's namespace. */
  public String address() {
    return "[::1]:" + port;
  }

  public RestartableProcess process() {
    return process;
  }

  /** Restarts HAProxy with the fallback to the Kea server at another IPv6 address. */
  public void restartWithKeaAt(String address) throws IOException {
    // After the restart, the log must not show a node as down that has recovered.
    awaitHealthChecks();
    process.kill();
    Files.writeString(
        config, Files.readString(config).replaceAll("kea \\[[0-9a-f:]+]", "kea [" + address + "]"));
    process.start();
  }

  /** Returns true if HAProxy uses a server, such as {@code leasequery/n1}. All start as up. */
  public boolean isUp(String server) {
    return !process
        .log()
        .lines()
        .filter(line -> line.contains("Server " + server + " is "))
        .reduce("", (first, second) -> second)
        .contains(" is DOWN");
  }

  /** Waits until HAProxy prefers exactly the nodes that claim to have current data. */
  public void awaitHealthChecks() {
    for (Node node : nodes) {
      String server = "leasequery/" + node.process().name();
      await("HAProxy's check of " + server)
          .atMost(Duration.ofMinutes(2))
          .pollDelay(Duration.ZERO)
          .failFast(process::requireAlive)
          .until(() -> isUp(server) == node.passes("/queryz?quorum"));
    }
  }
}
