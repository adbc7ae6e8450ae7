package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.hop;
import static bindery.deploy.relay.SingleNodeRelay.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Runs {@link VrfLong} inside the guest: {@code VrfRun UNPACKED SCRATCH}. */
final class VrfRun {
  private static final String RED = "3fff:1:100::/56 via fe80::1 dev port1";
  private static final String BLUE = "3fff:2:100::/56 via fe80::2 dev trunk.7 table 100000";
  private static final String PLAIN = "3fff:3:100::/56 via fe80::3 dev trunk";

  private VrfRun() {}

  public static void main(String[] arguments) throws Exception {
    Path scratch = Path.of(arguments[1]);
    PackagedProgram program =
        PackagedProgram.ofLauncher(Path.of(arguments[0], "bindery/bin/bindery"), scratch);
    Testbed.runHere(
        program,
        scratch,
        testbed -> {
          SingleNodeRelay relay = new SingleNodeRelay(testbed, "any");
          run(relay);
          learnWithBird(testbed, relay);
        });
  }

  private static void run(SingleNodeRelay relay) throws Exception {
    relay.ip(
        port("port1", 11, "2001:db8:1::1/64")
            + port("trunk", 12, "2001:db8:3::1/64")
            + """
            link add red up type vrf table 10
            link add blue up type vrf table 100000
            link set port1 master red
            address replace 2001:db8:1::1/64 dev port1 nodad
            link add link trunk name trunk.7 master blue up type vlan id 7
            address add 2001:db8:2::1/64 dev trunk.7 nodad
            route add 2001:db8:900::/48 encap mpls 100/200 via fe80::9 dev trunk proto bgp
            route add 3fff:2:100::/56 encap mpls 300 via fe80::9 dev trunk proto bgp
            route add 3fff:1:100::/56 via fe80::1 dev port1 proto 154 metric 2048
            """);
    relay.links(List.of("2001:db8:1::/64", "2001:db8:2::/64", "2001:db8:3::/64"));
    relay.feed(
        List.of(
            relay.put(1, "3fff:1:100::/56", hop(0, "2001:db8:1::1", "fe80::1", "")),
            relay.put(2, "3fff:2:100::/56", hop(0, "2001:db8:2::1", "fe80::2", "")),
            relay.put(3, "3fff:3:100::/56", hop(0, "2001:db8:3::1", "fe80::3", ""))));

    // An earlier version left the first route in the main table. The second has a foreign route,
    // but in another table.
    RestartableProcess service = relay.startRoutes("");
    relay.router().awaitRoutes(List.of(RED + " table 10", BLUE, PLAIN));
    assertThat(relay.output("ip -6 route get 3fff:1:100::1 vrf red"))
        .contains("via fe80::1 dev port1");
    assertThat(relay.query("link 2001:db8:1::1 -o routes --interface port1"))
        .contains(RED + " table 10 ");

    relay.ip("link set port1 master blue\naddress replace 2001:db8:1::1/64 dev port1 nodad\n");
    relay.router().awaitRoutes(List.of(RED + " table 100000", BLUE, PLAIN));

    service.kill();
    relay.tick();
    relay.feed(List.of(relay.end(2, "3fff:2:100::/56")));
    var unused = relay.startRoutes("");
    relay.router().awaitRoutes(List.of(RED + " table 100000", PLAIN));
    assertThat(relay.output("ip -6 route show proto bgp").lines()).hasSize(2);

    // The number is the index of another interface, so this route needs a probe inside the VRF.
    relay.ip("address add fe80::4/64 dev port1-cpe nodad\n");
    relay.feed(
        List.of(
            relay.put(
                4,
                "3fff:1:400::/56",
                hop(0, "2001:db8:1::1", "fe80::4", RelayKindsRun.byIndex(100_012)))));
    relay
        .router()
        .awaitRoutes(
            List.of(
                RED + " table 100000",
                PLAIN,
                "3fff:1:400::/56 via fe80::4 dev port1 table 100000"));
  }

  /** Checks that BIRD accepts the routes of a PPP session, and of a restarted port in a VRF. */
  private static void learnWithBird(Testbed testbed, SingleNodeRelay relay) throws Exception {
    String config =
        relay.write(
            "bird.conf",
            """
        log stderr all;
        router id 192.0.2.7;
        ipv6 table blue;
        protocol device {}
        protocol kernel { learn; ipv6 { import where krt_source = 154; }; }
        protocol kernel {
          vrf "blue"; kernel table 100000; learn;
          ipv6 { table blue; import where krt_source = 154; };
        }
        """);
    RestartableProcess bird =
        testbed.startProcess("bird", List.of("bird", "-f", "-c", config, "-s", config + ".ctl"));
    bird.awaitLog("Started");
    String pppd = "pppd nodetach noauth noip nolock local +ipv6";
    testbed
        .startProcess(
            "pppd",
            List.of(
                "sh",
                "-c",
                "exec %1$s ifname line1 ipv6 ::1,::5 pty '%1$s notty ipv6 ::5,::1'"
                    .formatted(pppd)))
        .awaitLog("remote LL address");

    relay.ip(
        "link set port1 down\nlink set port1 up\naddress add 2001:db8:1::1/64 dev port1 nodad\n");
    relay.tickToNow(); // An older lease would belong to an earlier session.
    String interfaceId =
        "00120005" + HexFormat.of().formatHex("line1".getBytes(StandardCharsets.US_ASCII));
    relay.feed(
        List.of(relay.put(5, "3fff:3:500::/56", hop(0, "2001:db8:3::1", "fe80::5", interfaceId))));

    SingleNodeRelay.eventually(
        () ->
            assertThat(relay.output("birdc -s " + config + ".ctl show route table all"))
                .contains("via fe80::1 on port1 onlink", "via fe80::5 on line1 onlink"));
  }
}
