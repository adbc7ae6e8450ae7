package bindery.deploy.testbed.router;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Runs three nodes, a relay and a client in network namespaces, which disappear when this process
 * exits.
 *
 * <pre>{@code
 * outside, three nodes      relay                                 client
 * 2001:db8:ff::1 ---------- 2001:db8:ff::2, 2001:db8:a::1 ------- fe80::1, and in its delegated prefix 3fff:0:100::1
 * }</pre>
 */
public final class RelayTestNetwork implements AutoCloseable {
  /** A host inside the delegated prefix. */
  public static final String INSIDE = "3fff:0:100::1";

  private static final String OUTSIDE = "2001:db8:ff::1";
  public static final int NODES = 3;
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Path directory;
  private final String program;
  private final List<String> routeServiceCommand;
  private final List<RestartableProcess> nodes = new ArrayList<>();
  private final List<RestartableProcess> routeServices = new ArrayList<>();

  private RelayTestNetwork(Path directory, String program, List<String> routeServiceCommand) {
    this.directory = directory;
    this.program = program;
    this.routeServiceCommand = routeServiceCommand;
  }

  /**
   * Creates the network and waits until the nodes are ready.
   *
   * @param directory contains the unpacked program
   */
  public static RelayTestNetwork start(Path directory) throws IOException {
    String program = directory.resolve("bindery").resolve("bin").resolve("bindery").toString();
    RelayTestNetwork site =
        new RelayTestNetwork(directory, program, routeServiceCommand(directory, program));
    Files.createDirectories(Path.of("/run/netns"));
    SystemCommands.run("mount -t tmpfs tmpfs /run/netns");
    SystemCommands.run("ip netns add client");
    site.bootRelay();
    for (int node = 1; node <= NODES; node++) {
      site.nodes.add(site.configure(node));
    }
    site.nodes.forEach(RestartableProcess::start);
    IntStream.rangeClosed(1, NODES).forEach(site::awaitReady);
    return site;
  }

  // Prefers the relay package if it was built, to check that it is self-contained.
  public static List<String> routeServiceCommand(Path directory, String program)
      throws IOException {
    Path tar = PackageInstaller.builtTar();
    String version = tar.getFileName().toString().replace("bindery-", "").replace(".tar.gz", "");
    Path deb = tar.resolveSibling("bindery-routes_" + version + "_all.deb");
    if (!Files.exists(deb)) {
      return List.of(program, "routes");
    }
    Path root = directory.resolve("relay");
    SystemCommands.run("dpkg-deb -x " + deb + " " + root);
    return List.of(root.resolve("usr/bin/bindery-routes").toString());
  }

  private RestartableProcess configure(int number) throws IOException {
    Path home = Files.createDirectories(directory.resolve("n" + number));
    Path file = home.resolve("bindery.yaml");
    Files.writeString(
        file,
        """
        node: n%d
        data: %s
        insecure: true
        members: { n1: "127.0.0.1:15473", n2: "127.0.0.1:15483", n3: "127.0.0.1:15493" }
        api: { listen: "127.0.0.1:%d" }
        http: { listen: "127.0.0.1:%d" }
        store: { cache: 64MiB, memtables: 16MiB }
        leasequery: { listen: "%s", active: any, requestors: [ "2001:db8::/32" ] }
        """
            .formatted(
                number,
                home.resolve("data"),
                port(number, 2),
                port(number, 4),
                leasequery(number)));
    return new RestartableProcess(
        "n" + number,
        List.of(program, "node", "--config", file.toString()),
        Map.of(),
        home.resolve("log"));
  }

  private static int port(int node, int service) {
    return 15_460 + 10 * node + service;
  }

  private static String leasequery(int node) {
    return "[" + OUTSIDE + "]:" + port(node, 1);
  }

  public void awaitReady(int node) {
    URI ready = URI.create("http://127.0.0.1:" + port(node, 4) + "/readyz");
    await()
        .atMost(READY_TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions() // not listening yet
        .failFast(nodes.get(node - 1)::requireAlive)
        .until(
            () ->
                HTTP.send(
                            HttpRequest.newBuilder(ready).build(),
                            HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                    == 200);
  }

  /** Recreates the relay's network from its static configuration, as a reboot does. */
  public void bootRelay() {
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

  private static boolean hasLink(String name, List<String> command) throws IOException {
    return outputOf(command).contains(" " + name + "@");
  }

  private static String outputOf(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Returns the relay's routes to delegated prefixes. */
  public List<String> routes() throws IOException {
    return outputOf(List.of("ip", "-n", "relay", "-N", "-6", "route", "show"))
        .lines()
        .filter(line -> line.startsWith("3fff:"))
        .toList();
  }

  /** Returns whether the host inside the prefix answers a ping from outside. */
  public boolean isClientReachable() throws IOException {
    return InetAddress.getByName(INSIDE).isReachable(1_000);
  }

  /** Returns a node by its number, from 1. */
  public RestartableProcess node(int number) {
    return nodes.get(number - 1);
  }

  /** Runs {@code bindery ARGUMENTS} against the API of all nodes, and fails unless it succeeds. */
  public void run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(program));
    all.addAll(List.of(arguments));
    for (int node = 1; node <= NODES; node++) {
      all.addAll(List.of("--server", "127.0.0.1:" + port(node, 2)));
    }
    SystemCommands.run(all);
  }

  /** Starts the route service on the relay. */
  public RestartableProcess startRouteService() {
    List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", "relay"));
    command.addAll(routeServiceCommand);
    for (int node = 1; node <= NODES; node++) {
      command.addAll(List.of("--server", leasequery(node)));
    }
    command.addAll(List.of("--every", "1s"));
    RestartableProcess started =
        new RestartableProcess(
            "routes",
            command,
            Map.of("XDG_STATE_HOME", directory.resolve("state").toString()),
            directory.resolve("routes.log"));
    routeServices.add(started);
    started.start();
    return started;
  }

  /** Returns the end of every process's log. */
  public String logTails() {
    StringBuilder text = new StringBuilder();
    nodes.forEach(node -> text.append(node.logTail()));
    routeServices.forEach(one -> text.append(one.logTail()));
    return text.append('\n').toString();
  }

  @Override
  public void close() {
    routeServices.forEach(RestartableProcess::close);
    nodes.forEach(RestartableProcess::close);
  }
}
