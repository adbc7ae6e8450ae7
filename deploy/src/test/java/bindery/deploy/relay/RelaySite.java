package bindery.deploy.relay;

import static org.awaitility.Awaitility.await;

import bindery.deploy.Installation;
import bindery.deploy.fault.Shell;
import bindery.deploy.kea.Daemon;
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
 * Hosts in namespaces of their own, all gone when this process ends:
 *
 * <pre>{@code
 * outside, three nodes      relay                                 client
 * 2001:db8:ff::1 ---------- 2001:db8:ff::2, 2001:db8:a::1 ------- fe80::1, and in its delegated prefix 3fff:0:100::1
 * }</pre>
 */
final class RelaySite implements AutoCloseable {
  /** A host behind the delegated prefix. */
  static final String INSIDE = "3fff:0:100::1";

  private static final String OUTSIDE = "2001:db8:ff::1";
  static final int NODES = 3;
  private static final Duration READY_MAX = Duration.ofMinutes(2);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Path folder;
  private final String program;
  private final List<String> keeper;
  private final List<Daemon> nodes = new ArrayList<>();
  private final List<Daemon> keepers = new ArrayList<>();

  private RelaySite(Path folder, String program, List<String> keeper) {
    this.folder = folder;
    this.program = program;
    this.keeper = keeper;
  }

  /**
   * Lays it out, and waits until the nodes serve.
   *
   * @param folder has the program unpacked
   */
  static RelaySite start(Path folder) throws IOException {
    String program = folder.resolve("bindery").resolve("bin").resolve("bindery").toString();
    RelaySite site = new RelaySite(folder, program, keeper(folder, program));
    Files.createDirectories(Path.of("/run/netns"));
    Shell.run("mount -t tmpfs tmpfs /run/netns");
    Shell.run("ip netns add client");
    site.bootRelay();
    for (int node = 1; node <= NODES; node++) {
      site.nodes.add(site.configure(node));
    }
    site.nodes.forEach(Daemon::start);
    IntStream.rangeClosed(1, NODES).forEach(site::awaitReady);
    return site;
  }

  // The package for relays where there is one: it must not need what it does not bring.
  static List<String> keeper(Path folder, String program) throws IOException {
    Path tar = Installation.builtTar();
    String version = tar.getFileName().toString().replace("bindery-", "").replace(".tar.gz", "");
    Path deb = tar.resolveSibling("bindery-routes_" + version + "_all.deb");
    if (!Files.exists(deb)) {
      return List.of(program, "routes");
    }
    Path root = folder.resolve("relay");
    Shell.run("dpkg-deb -x " + deb + " " + root);
    return List.of(root.resolve("usr/bin/bindery-routes").toString());
  }

  private Daemon configure(int number) throws IOException {
    Path home = Files.createDirectories(folder.resolve("n" + number));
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
    return new Daemon(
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

  /** Waits until that node says that it is ready. */
  void awaitReady(int node) {
    URI ready = URI.create("http://127.0.0.1:" + port(node, 4) + "/readyz");
    await()
        .atMost(READY_MAX)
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

  /** Gives the relay a network that knows what its configuration says, as a boot does. */
  void bootRelay() {
    if (Files.exists(Path.of("/run/netns/relay"))) {
      Shell.run("ip netns delete relay");
      // Its cables go a moment after it.
      await().until(() -> !hasLink("r0", List.of("ip", "link")));
      await().until(() -> !hasLink("eth0", List.of("ip", "-n", "client", "link")));
    }
    Shell.run("ip netns add relay");
    Shell.run("ip link add r0 type veth peer name eth0 netns relay");
    Shell.run("ip -n relay link add eth1 type veth peer name eth0 netns client");
    Shell.run("ip address add " + OUTSIDE + "/64 dev r0 nodad");
    Shell.run("ip link set r0 up");
    Shell.run("ip -n relay link set lo up");
    Shell.run("ip netns exec relay sysctl -q -w net.ipv6.conf.all.forwarding=1");
    Shell.run("ip -n relay address add 2001:db8:ff::2/64 dev eth0 nodad");
    Shell.run("ip -n relay address add 2001:db8:a::1/64 dev eth1 nodad");
    Shell.run("ip -n relay address add fe80::ffff/64 dev eth1 nodad");
    Shell.run("ip -n relay link set eth0 up");
    Shell.run("ip -n relay link set eth1 up");
    Shell.run("ip -n client link set lo up");
    Shell.run("ip -n client address replace " + INSIDE + "/128 dev lo");
    Shell.run("ip -n client address add fe80::1/64 dev eth0 nodad");
    Shell.run("ip -n client link set eth0 up");
    Shell.run("ip -n client -6 route add default via fe80::ffff dev eth0");
    Shell.run("ip -6 route replace 3fff::/16 via 2001:db8:ff::2 dev r0");
  }

  private static boolean hasLink(String name, List<String> command) throws IOException {
    return said(command).contains(" " + name + "@");
  }

  private static String said(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** The lines of the relay's routes to prefixes. */
  List<String> routes() throws IOException {
    return said(List.of("ip", "-n", "relay", "-N", "-6", "route", "show"))
        .lines()
        .filter(line -> line.startsWith("3fff:"))
        .toList();
  }

  /** Whether the host behind the prefix answers a ping of the one outside. */
  boolean isReached() throws IOException {
    return InetAddress.getByName(INSIDE).isReachable(1_000);
  }

  /** The node of that number, from 1 on. */
  Daemon node(int number) {
    return nodes.get(number - 1);
  }

  /**
   * Runs {@code bindery ARGUMENTS} with the API of every node named; fails unless that ends well.
   */
  void run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(program));
    all.addAll(List.of(arguments));
    for (int node = 1; node <= NODES; node++) {
      all.addAll(List.of("--server", "127.0.0.1:" + port(node, 2)));
    }
    Shell.run(all);
  }

  /** Starts what keeps the routes, on the relay. */
  Daemon keepRoutes() {
    List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", "relay"));
    command.addAll(keeper);
    for (int node = 1; node <= NODES; node++) {
      command.addAll(List.of("--server", leasequery(node)));
    }
    command.addAll(List.of("--every", "1s"));
    Daemon started =
        new Daemon(
            "routes",
            command,
            Map.of("XDG_STATE_HOME", folder.resolve("state").toString()),
            folder.resolve("routes.log"));
    keepers.add(started);
    started.start();
    return started;
  }

  /** The last that everything here has said. */
  String tails() {
    StringBuilder text = new StringBuilder();
    nodes.forEach(node -> text.append(node.tail()));
    keepers.forEach(one -> text.append(one.tail()));
    return text.append('\n').toString();
  }

  @Override
  public void close() {
    keepers.forEach(Daemon::close);
    nodes.forEach(Daemon::close);
  }
}
