package bindery.deploy.testbed.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customers;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.simulator.world.Sighting;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the route service of a Linux router, and reads its routes from the kernel. Several routers
 * can share the ports of one namespace if each has its own table.
 */
public final class Router {
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String OWN_ROUTES = "proto 154";

  private final Testbed testbed;
  private final String name;
  private final List<String> options = new ArrayList<>();
  private List<String> program;
  private List<String> wrapper = List.of();
  private String table = "all";
  private @Nullable RestartableProcess service;
  private int startCount;

  /**
   * Prepares a router that queries these servers, given as {@code HOST:PORT}. Its name must be
   * unique.
   */
  public Router(Testbed testbed, String name, List<String> servers) {
    this.testbed = testbed;
    this.name = name;
    program = testbed.program().commandLine("routes");
    servers.forEach(server -> options.addAll(List.of("--server", server)));
  }

  /** Creates the ports, and starts a router that polls one server for their links. */
  public static Router boot(Testbed testbed, String server, List<Integer> ports) {
    createPorts(ports);
    Router router = new Router(testbed, "router", List.of(server)).poll(ports);
    router.start();
    return router;
  }

  /** Creates customer-facing interfaces, such as port1, in the test's network namespace. */
  public static void createPorts(List<Integer> ports) {
    for (int port : ports) {
      SystemCommands.run("ip link add port%1$d up type veth peer name wire%1$d".formatted(port));
      SystemCommands.run("ip link set wire%d up".formatted(port));
      SystemCommands.run(
          "ip address add %s/64 dev port%d nodad".formatted(linkAddress(port), port));
    }
  }

  /** Writes /etc/default/bindery-routes, on a new file system in the test's mount namespace. */
  public static void installSettings(String text) throws IOException {
    SystemCommands.run("mount -t tmpfs tmpfs /etc/default");
    Files.writeString(Path.of("/etc/default/bindery-routes"), text);
  }

  /** Returns the router's address on a port. */
  public static String linkAddress(int port) {
    return "2001:db8:" + port + "::1";
  }

  /** Queries only the links of these ports, once per {@link #POLL_INTERVAL}. */
  public Router poll(List<Integer> ports) {
    options.add("--every=" + POLL_INTERVAL.toSeconds() + "s");
    ports.forEach(port -> options.addAll(List.of("--link", linkAddress(port))));
    return this;
  }

  /** Uses only this routing table. */
  public Router inTable(int number) {
    table = String.valueOf(number);
    options.add("--table=" + table);
    return this;
  }

  /** Runs in a named network namespace, instead of the test's own. */
  public Router inNamespace(NetworkNamespace namespace) {
    wrapper = namespace.wrapperWithSysfs();
    return this;
  }

  /** Uses the Debian package for relays if it was built, to check that it is self-contained. */
  public Router preferRelayPackage() {
    Path tar = PackageInstaller.builtTar();
    String version = tar.getFileName().toString().replace("bindery-", "").replace(".tar.gz", "");
    Path deb = tar.resolveSibling("bindery-routes_" + version + "_all.deb");
    if (Files.exists(deb)) {
      Path root = testbed.directory().resolve(name);
      SystemCommands.run("dpkg-deb -x " + deb + " " + root);
      program = List.of(root.resolve("usr/bin/bindery-routes").toString());
    }
    return this;
  }

  /** Starts the route service with a new log. The additional options apply only to this start. */
  @CanIgnoreReturnValue
  public RestartableProcess start(String... additional) {
    service = testbed.startProcess(name + "-" + ++startCount, command(List.of(additional)));
    return service;
  }

  /** Returns the process of the last {@link #start}. */
  public RestartableProcess service() {
    return Objects.requireNonNull(service, name + " was never started");
  }

  /** Stops the service, which must exit with 0, and removes its routes. */
  public void stop() {
    assertThat(service().stop()).as("exit code after SIGTERM").isZero();
    ip("route flush table " + table + " " + OWN_ROUTES);
  }

  /** Returns standard output and error of a dry run. */
  public String dryRun(String... additional) {
    return testbed.output(
        command(Stream.concat(Stream.of("--dry-run"), Stream.of(additional)).toList()));
  }

  /** Returns true once the running service has applied a successful answer. */
  public boolean hasAnswer() {
    service().requireAlive();
    return service().log().contains("event=routes_complete");
  }

  /**
   * Returns the service's routes as {@code ip route} prints them, sorted, without metric and
   * expiry.
   */
  public List<String> routes() {
    // Listing one table fails until it has had a route.
    return ip("route show table all " + OWN_ROUTES)
        .lines()
        .map(line -> line.substring(0, line.indexOf(" metric ")))
        .filter(route -> table.equals("all") || route.endsWith(" table " + table))
        .sorted()
        .toList();
  }

  /**
   * Returns {@code via NEXT-HOP dev INTERFACE} for each route of the running service, by {@link
   * DhcpLease#key}.
   */
  public Map<String, String> nextHops() {
    service().requireAlive();
    // The kernel can repeat a route if the table changes during the listing.
    Map<String, String> nextHops = new TreeMap<>();
    for (String route : routes()) {
      String[] parts = route.replaceFirst(" table .*", "").split(" ", 2);
      nextHops.put(DhcpLease.keyOf(parts[0]), parts[1]);
    }
    return nextHops;
  }

  /** Returns the {@link #nextHops} for a judge. */
  public List<Sighting> sightings() {
    return nextHops().entrySet().stream()
        .map(it -> new Sighting(it.getKey(), null, it.getValue()))
        .toList();
  }

  /** Waits until the service has exactly these {@link #routes}. */
  public void awaitRoutes(Collection<String> expected) {
    List<String> sorted = expected.stream().sorted().toList();
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(routes()).isEqualTo(sorted));
  }

  /**
   * Waits until each customer has the right route, and there is no other, for longer than one poll.
   */
  public void awaitRoutesTo(Customers customers) {
    await()
        .atMost(TIMEOUT)
        .during(POLL_INTERVAL.multipliedBy(2))
        .untilAsserted(
            () -> assertThat(nextHops()).containsExactlyInAnyOrderEntriesOf(customers.routes()));
  }

  /** Runs {@code ip -N -6 ARGUMENTS} on the router, and returns its output. */
  @CanIgnoreReturnValue
  public String ip(String arguments) {
    return SystemCommands.output(
        Stream.concat(wrapper.stream(), Stream.of(("ip -N -6 " + arguments).split(" "))).toList());
  }

  private List<String> command(List<String> additional) {
    return Stream.of(wrapper, program, options, additional).flatMap(List::stream).toList();
  }
}
