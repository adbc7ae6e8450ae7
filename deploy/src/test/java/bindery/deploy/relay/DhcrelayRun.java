package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.relay.RouterLayout.Port;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs generated routers with Kea, dhcrelay and dhclient. The router is this process's network
 * namespace. Kea and each customer have their own.
 *
 * <p>With dhcrelay's own numbers, a packet must reach each lease after a reboot. Only on a shared
 * address may the lease instead have no route and a warning. With the options in relays.md, every
 * lease must be reachable.
 */
final class DhcrelayRun {
  private static final String ISC_ROOT =
      System.getenv().getOrDefault("DHCPD_ROOT", "/var/cache/bindery/dhcpd");
  private static final NetworkNamespace KEA_HOST = KeaHostNamespaces.host(1);
  private static final String SERVER = "2001:db8:ff::1";
  private static final Pattern LEASE = Pattern.compile("ia(?:addr|prefix) (\\S+) \\{");

  private final SingleNodeRelay relay;
  private final Testbed testbed;
  private final RouterLayout layout;
  private final Map<String, Port> holders = new HashMap<>();

  private DhcrelayRun(SingleNodeRelay relay, Testbed testbed, RouterLayout layout) {
    this.relay = relay;
    this.testbed = testbed;
    this.layout = layout;
  }

  static void run(Testbed testbed, long seed, int count) throws Exception {
    List<RouterLayout> layouts =
        IntStream.range(0, count).mapToObj(i -> RouterLayout.draw(seed + i, i + 1)).toList();
    SystemCommands.run("mount -t sysfs sysfs /sys");
    Files.writeString(Path.of("/proc/sys/net/ipv6/conf/all/forwarding"), "1");
    SingleNodeRelay relay = new SingleNodeRelay(testbed, "any");
    startKea(relay, testbed, layouts);
    for (RouterLayout layout : layouts) {
      new DhcrelayRun(relay, testbed, layout).play();
    }
  }

  private static void startKea(SingleNodeRelay relay, Testbed testbed, List<RouterLayout> layouts)
      throws IOException {
    KEA_HOST.create();
    // The spare port keeps the bridge up while the router is down.
    ipIn(
        relay,
        KEA_HOST,
        "link add core type bridge mcast_snooping 0\nlink add spare up master core type veth peer name far\n"
            + "link set far up\n"
            + up("core", "fe80::2", SERVER));
    eventually(() -> assertThat(KEA_HOST.ip("link show core")).contains("state UP"));
    KeaConfig config =
        new KeaConfig(KeaVersion.INSTALLED, 1)
            .listen("core", SERVER)
            .withoutLeaseCache()
            .log("INFO", "kea-dhcp6");
    for (int id :
        layouts.stream()
            .flatMap(layout -> layout.ports().stream())
            .map(Port::subnet)
            .distinct()
            .toList()) {
      config.subnets(
          new KeaSubnet(id, "2001:db8:" + id + "::/64")
              .addresses("2001:db8:" + id + "::1:0/112")
              .prefixes("3fff:" + id + "::/48", 56));
    }
    testbed.addKea(config).start();
    testbed.startFeeder("kea-csv").awaitLog("resynced");
  }

  private void play() throws Exception {
    System.out.println(layout);
    layout.ports().forEach(port -> customer(port).create());
    powerOn();
    getLeases("-l %s");
    powerOff();
    powerOn();
    for (Map.Entry<String, Port> held : holders.entrySet()) {
      customer(held.getValue()).ip("address add " + hostIn(held.getKey()) + "/128 dev wan nodad");
    }

    RestartableProcess service = relay.startRoutes("--addresses");
    service.awaitLog("event=routes_complete");
    holders.forEach(
        (lease, port) ->
            eventually(
                () -> {
                  if (!layout.sharesAddress(port) || !isWithheld(lease, service)) {
                    assertReachable(lease);
                  }
                }));
    service.log().lines().filter(line -> line.contains("WARN")).forEach(System.out::println);
    // dhcrelay is not running yet, so only probes can have created these entries.
    eventually(
        () ->
            assertThat(relay.output("ip -6 neighbor show to fe80::/10 nud all"))
                .as("entries left by probes")
                .doesNotContain("management"));

    getLeases("-l \"%1$s#$(cat /sys/class/net/%1$s/ifindex)\"");
    holders.keySet().forEach(lease -> eventually(() -> assertReachable(lease)));
    relay.router().stop();
    powerOff();
    layout.ports().forEach(port -> customer(port).delete());
  }

  private static NetworkNamespace customer(Port port) {
    return new NetworkNamespace(port.name());
  }

  private void powerOn() throws IOException {
    StringBuilder lines = new StringBuilder();
    int index = 2;
    for (String name : layout.interfaces()) {
      String peer =
          name.startsWith("port")
              ? "wan netns " + name
              : "to-" + name + " netns " + KEA_HOST.name();
      lines.append("link add %s index %d type veth peer name %s\n".formatted(name, index++, peer));
      if (name.startsWith("management")) {
        // Some have a link-local address, and some no IPv6 address at all.
        lines.append(index % 2 == 0 ? up(name, "fe80::1") : up(name));
        lines.append("address add 198.51.100.%d/32 dev %s\n".formatted(index, name));
      }
    }
    lines.append(up(RouterLayout.UPLINK, "fe80::1", "2001:db8:ff::2"));
    layout.ports().forEach(port -> lines.append(up(port.name(), "fe80::1", port.address())));
    relay.ip(lines.toString());
    ipIn(
        relay,
        KEA_HOST,
        layout.interfaces().stream()
                .filter(name -> !name.startsWith("port"))
                .map(name -> up("to-" + name))
                .collect(Collectors.joining())
            + "link set to-uplink master core\nneighbor flush dev core\n");
    for (Port port : layout.ports()) {
      ipIn(
          relay,
          customer(port),
          up("wan", "fe80::c:" + port.number()) + "route add ::/0 via fe80::1 dev wan\n");
    }
  }

  private void powerOff() throws IOException {
    relay.ip(
        layout.interfaces().stream()
            .map(name -> "link delete " + name + "\n")
            .collect(Collectors.joining()));
  }

  /**
   * Runs dhcrelay with this option for each port, until each customer has got or rebound its
   * leases.
   */
  private void getLeases(String portOption) throws IOException {
    String ports =
        layout.ports().stream()
            .map(port -> portOption.formatted(port.name()))
            .collect(Collectors.joining(" "));
    RestartableProcess dhcrelay =
        start("dhcrelay -6 -d --no-pid %s -u %s%%uplink".formatted(ports, SERVER));
    dhcrelay.awaitLog("Sending on");
    List<RestartableProcess> clients = new ArrayList<>();
    for (Port port : layout.ports()) {
      clients.add(
          start(
              "%s dhclient -6 -N -P -d --no-pid -sf /bin/true -cf /dev/null -lf %s wan"
                  .formatted(
                      String.join(" ", customer(port).wrapperWithSysfs()),
                      testbed.directory().resolve(port.name()))));
    }
    clients.forEach(client -> client.awaitLog("Bound to lease"));
    for (Port port : layout.ports()) {
      eventually(() -> assertThat(leasesOf(port)).hasSize(2));
      leasesOf(port).forEach(lease -> holders.put(lease, port));
    }
    clients.forEach(RestartableProcess::kill);
    dhcrelay.kill();
  }

  private List<String> leasesOf(Port port) throws IOException {
    return LEASE
        .matcher(Files.readString(testbed.directory().resolve(port.name())))
        .results()
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }

  private boolean isWithheld(String lease, RestartableProcess service) throws Exception {
    return relay.router().routes().stream().noneMatch(route -> route.startsWith(lease + " "))
        && Pattern.compile(lease + "(/128)?(, [0-9a-f:/]+)* \\([^)]*-l port#INDEX")
            .matcher(service.log())
            .find();
  }

  // Only the holder has this address, so an echo reply shows that the packet took the right port.
  private void assertReachable(String lease) throws Exception {
    boolean isReachable;
    try {
      isReachable = InetAddress.getByName(hostIn(lease)).isReachable(500);
    } catch (IOException e) {
      isReachable = false; // no route
    }
    assertThat(isReachable)
        .as(
            "%s on %s of %s, with routes %s",
            lease, holders.get(lease), layout, relay.router().routes())
        .isTrue();
  }

  private static String hostIn(String lease) {
    return lease.replace("/56", "99");
  }

  private static String up(String device, String... addresses) {
    StringBuilder lines =
        new StringBuilder("link set %1$s addrgenmode none\nlink set %1$s up\n".formatted(device));
    for (String address : addresses) {
      lines.append("address add %s/64 dev %s nodad\n".formatted(address, device));
    }
    return lines.toString();
  }

  private static void ipIn(SingleNodeRelay relay, NetworkNamespace namespace, String lines)
      throws IOException {
    namespace.ip("-batch " + relay.write("batch", lines));
  }

  private RestartableProcess start(String command) {
    return testbed.startProcess(
        "isc-" + testbed.processes().size(),
        List.of(
            "sh",
            "-c",
            "PATH=%1$s/usr/sbin:%1$s/sbin:$PATH; exec %2$s".formatted(ISC_ROOT, command)));
  }
}
