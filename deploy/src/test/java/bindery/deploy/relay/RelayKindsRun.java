package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.eventually;
import static bindery.deploy.relay.SingleNodeRelay.hop;
import static bindery.deploy.relay.SingleNodeRelay.page;
import static bindery.deploy.relay.SingleNodeRelay.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/** Plays the scenario of {@link RelayKindsIT}. */
final class RelayKindsRun {
  private static final String RELAY_ID = "0003000102005e1000aa";
  private static final int MANY = 12;

  private final SingleNodeRelay relay;

  private RelayKindsRun(SingleNodeRelay relay) {
    this.relay = relay;
  }

  static void run(Testbed testbed) throws Exception {
    new RelayKindsRun(new SingleNodeRelay(testbed, "any")).play();
  }

  private void play() throws Exception {
    relay.links(
        IntStream.rangeClosed(1, 20 + MANY).mapToObj(i -> "2001:db8:" + i + "::/64").toList());
    foreignTunnelRoutes();
    oneAddressOnTwoPorts();
    twoRoutedRelays();
    dhcpdLeases();
    unusualPortNames();
    javaUpdate(relay.router(), 8);
    javaUpdate(relay.routerFromMainPackage(), 9);
    moves(5, 2, "--link 2001:db8:5::1 --link 2001:db8:6::1", "mode=subscriptions");
    moves(20, MANY, "", "mode=shared_subscription");
  }

  private void foreignTunnelRoutes() throws Exception {
    relay.ip(
        port("one", 10, "2001:db8:1::1/64")
            + """
            route add 2001:db8:900::/48 encap ip id 7 dst 192.0.2.9 dev one-cpe proto bgp
            route add 3fff:1:200::/56 encap ip6 id 7 dst 2001:db8:900::1 dev one-cpe proto bgp
            """);
    relay.feed(
        List.of(
            relay.put(11, "3fff:1:100::/56", hop(0, "2001:db8:1::1", "fe80::11", "")),
            relay.put(12, "3fff:1:200::/56", hop(0, "2001:db8:1::1", "fe80::12", ""))));

    assertThat(relay.router().dryRun())
        .contains("route add 3fff:1:100::/56 via fe80::11 dev one proto 154 ")
        .doesNotContain("route add 3fff:1:200::/56");
    relay.ip("link delete one\n");
  }

  private static String interfaceId(byte[] id) {
    return "0012%04x%s".formatted(id.length, HexFormat.of().formatHex(id));
  }

  static String byIndex(int index) {
    return interfaceId(ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(index).array());
  }

  private void oneAddressOnTwoPorts() throws Exception {
    String link = "2001:db8:2::1";
    relay.ip(port("port1", 21, link + "/64") + port("port2", 22, link + "/64"));
    String byName = interfaceId("port2".getBytes(StandardCharsets.US_ASCII));
    relay.feed(
        List.of(
            relay.put(21, "3fff:2:100::/56", hop(0, link, "fe80::21", byIndex(21))),
            relay.put(22, "3fff:2:200::/56", hop(0, link, "fe80::22", byName)),
            relay.put(23, "3fff:2:300::/56", hop(0, link, "fe80::23", byIndex(23)))));
    String first = "3fff:2:100::/56 via fe80::21 dev port1 table 77";
    String second = "3fff:2:200::/56 via fe80::22 dev port2 table 77";

    RestartableProcess service = relay.startRoutes("--table 77");
    service.awaitLog("event=routes_complete");
    assertThat(relay.router().routes()).containsExactly(first, second);
    service.awaitLog("event=prefixes_without_route");
    assertThat(service.log()).contains("3fff:2:300::/56 (");
    assertThat(page("/readyz")).startsWith("200 ready\n1 delegated prefix has no route");
    assertThat(page("/metrics")).contains("\nbindery_routes_left_out 1.0\n");

    relay.ip(port("port3", 23, link + "/64") + "link delete port1\nlink delete port2\n");
    relay.router().awaitRoutes(List.of("3fff:2:300::/56 via fe80::23 dev port3 table 77"));

    relay.ip(port("port4", 24, link + "/64") + "link delete port3\n");
    eventually(() -> assertThat(page("/readyz")).startsWith("503 not ready\n3 delegated"));
    assertThat(relay.router().routes()).isEmpty();
    relay.router().stop();
    relay.ip("link delete port4\n");
  }

  // ip -batch cannot create these ports, and this JVM's locale may be unable to name them.
  private void unusualPortNames() throws Exception {
    List<String> names = List.of("a#b", "\"q", "'s", "b\\0303\\0274ro", "l\\0374x", "c\\0001x");
    String link = "2001:db8:7::1";
    relay.ip(port("plain", 70, link + "/64"));
    List<String> leases = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      String script =
          "ip link add name \"$(printf %b \"$1\")\" index $2 up type veth peer name cpe$2 index 1$2"
              + " && ip link set cpe$2 up";
      SystemCommands.run(List.of("sh", "-c", script, "sh", names.get(i), "7" + (i + 1)));
      byte[] name =
          names
              .get(i)
              .replace("\\0", "\\")
              .translateEscapes()
              .getBytes(StandardCharsets.ISO_8859_1);
      leases.add(
          relay.put(
              71 + i,
              "3fff:7:%d00::/56".formatted(i + 1),
              hop(0, link, "fe80::7", interfaceId(name))));
    }
    relay.feed(leases);

    RestartableProcess service = relay.startRoutes("");
    service.awaitLog("event=routes_complete routes=6 added=6 ");
    for (int i = 1; i <= names.size(); i++) {
      String script = "ip -6 route show dev if7$1 proto 154 | cut -d ' ' -f 1";
      assertThat(SystemCommands.output(List.of("sh", "-c", script, "sh", String.valueOf(i))))
          .isEqualToIgnoringNewLines("3fff:7:%d00::/56".formatted(i));
    }
    assertThat(service.stop()).isZero();
    relay.startRoutes("").awaitLog("event=routes_complete routes=6 added=0 replaced=0 removed=0 ");
    relay.router().stop();
    for (int i = 1; i <= names.size(); i++) {
      relay.ip("link delete cpe7" + i + "\n");
    }
    relay.ip("link delete plain\n");
  }

  // After an update, Java's helper for starting child processes refuses the JVM that still runs.
  private void javaUpdate(Router router, int number) throws Exception {
    String link = "2001:db8:" + number + "::1";
    String prefix = "3fff:" + number + "::/56";
    relay.ip(port("access", 80, link + "/64"));
    RestartableProcess service = router.start();
    service.kill();
    service.wrap(List.of("unshare", "--mount")); // Only the service must see the update.
    service.start();
    service.awaitLog("event=routes_complete");
    Path java = Path.of("/proc", String.valueOf(service.pid()), "exe").toRealPath();
    Path helper = java.resolveSibling("../lib/jspawnhelper").normalize();
    SystemCommands.run(
        "nsenter -t %d -m mount --bind /bin/false %s".formatted(service.pid(), helper));

    relay.feed(List.of(relay.put(number, prefix, hop(0, link, "fe80::8", ""))));

    router.awaitRoutes(List.of(prefix + " via fe80::8 dev access"));
    assertThat(service.log()).doesNotContain("event=kernel_routes_failed", "DEPRECATED");
    router.stop();
    relay.ip("link delete access\n");
  }

  // The path has three relays: one towards the server, this host, and one on the client's link.
  private void twoRoutedRelays() throws Exception {
    relay.ip(port("core", 31, "2001:db8:ff::2/64") + port("edge", 32, "2001:db8:fe::1/64"));
    relay.feed(
        List.of(
            relay.put(
                31,
                "3fff:3:100::/56",
                hop(2, "::", "2001:db8:ff::2", ""),
                hop(1, "::", "2001:db8:fe::2", "0035000a" + RELAY_ID),
                hop(0, "2001:db8:3::1", "fe80::31", ""))));
    String route = "3fff:3:100::/56 via 2001:db8:fe::2 dev edge ";

    assertThat(relay.router().dryRun("--relay", RELAY_ID)).contains(route);
    assertThat(relay.router().dryRun("--link", "2001:db8:3::1")).contains(route);
    assertThat(relay.query("link 2001:db8:3::1 -o routes --interface edge")).contains(route);
    relay.ip("link delete core\nlink delete edge\n");
  }

  private static String dhcpdLease(String type, int client, String lease) {
    return """
        %s "\\001\\000\\000\\000\\000\\003\\000\\001\\002\\000\\000\\000\\004\\%03o" {
          cltt 4 2026/01/01 00:00:00;
          %s {
            binding state active;
            preferred-life 4294967295;
            max-life 4294967295;
            ends never;
          }
        }
        """
        .formatted(type, client, lease);
  }

  private void dhcpdLeases() throws Exception {
    relay.ip(port("four", 41, "2001:db8:44::1/64"));
    relay.api("link put four 2001:db8:44::/64 --pool 3fff:4::/32");
    String leases =
        "authoring-byte-order little-endian;\n"
            + dhcpdLease("ia-na", 1, "iaaddr 2001:db8:44::10")
            + dhcpdLease("ia-pd", 1, "iaprefix 3fff:4:100::/56")
            + dhcpdLease("ia-pd", 2, "iaprefix 3fff:4:200::/56");
    relay.api("feed dhcpd " + relay.write("dhcpd6.leases", leases));

    assertThat(relay.router().dryRun())
        .contains("route add 3fff:4:100::/56 via 2001:db8:44::10 dev four proto 154 ")
        .contains("no route for 1 of the delegated prefixes: 3fff:4:200::/56 (no next hop")
        .doesNotContain("route add 3fff:4:200::/56");
    relay.ip("link delete four\n");
  }

  /** Moves 20 clients from link to link, and then releases half of their prefixes. */
  private void moves(int firstLink, int links, String arguments, String mode) throws Exception {
    StringBuilder ports = new StringBuilder();
    for (int link = firstLink; link < firstLink + links; link++) {
      ports.append(port("v" + link, 100 + link, "2001:db8:" + link + "::1/64"));
    }
    relay.ip(ports.toString());
    RestartableProcess service = relay.startRoutes(arguments);
    service.awaitLog(mode);
    List<String> lines = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int round = 0; round < 6; round++) {
      relay.tick();
      expected.clear();
      for (int client = 1; client <= 20; client++) {
        int link = firstLink + (client + round) % links;
        String prefix = "3fff:%d:%d::/56".formatted(firstLink, client);
        String hop = hop(0, "2001:db8:" + link + "::1", "fe80::" + client, "");
        lines.add(relay.put(1_000 * firstLink + client, prefix, hop));
        expected.add(prefix + " via fe80::" + client + " dev v" + link);
      }
      if (round == 0 || round == 5) {
        relay.feed(lines);
        lines.clear();
        relay.router().awaitRoutes(expected);
      }
    }
    relay.tick();
    for (int client = 1; client <= 10; client++) {
      lines.add(
          relay.end(1_000 * firstLink + client, "3fff:%d:%d::/56".formatted(firstLink, client)));
    }
    // Link 19 belongs to another relay.
    lines.add(
        relay.put(
            1_000 * firstLink + 11,
            "3fff:%d:11::/56".formatted(firstLink),
            hop(0, "2001:db8:19::1", "fe80::11", "")));
    relay.feed(lines);

    relay.router().awaitRoutes(expected.subList(11, 20));
    assertThat(service.log()).doesNotContain("mode=polling", "prefixes_without_route");
    relay.router().stop();
    for (int link = firstLink; link < firstLink + links; link++) {
      relay.ip("link delete v" + link + "\n");
    }
  }
}
