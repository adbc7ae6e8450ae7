package bindery.deploy.relay;

import static bindery.deploy.relay.SingleNodeRelay.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.SystemCommands;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the nftables rule of docs/relays.md, and the limits that the page states. The customer's
 * router has a default route, so it returns packets for the unused part of its prefix.
 */
final class IngressFilterIT {
  private static final NetworkNamespace CORE = new NetworkNamespace("core");
  private static final NetworkNamespace RELAY = new NetworkNamespace("relay");
  private static final NetworkNamespace CUSTOMER = new NetworkNamespace("customer");
  private static final String OUTSIDE = "2001:db8:ff::1";
  private static final String INSIDE = "3fff:a::1";
  private static final String UNUSED = "3fff:a::2";
  private static final String FOREIGN = "3fff:b::1";
  private static final String ROUTE = "3fff:a::/56 via fe80::1 dev eth1 onlink";
  private static final int HOP_LIMIT = 64;
  private static final String SEND =
      """
      import socket, sys
      udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
      udp.bind((sys.argv[1], 0))
      udp.sendto(b"", (sys.argv[2], 9))
      """;

  @Test
  void rule_dropsForeignSourcesAndLoopsFromOutside(@TempDir Path directory) throws Exception {
    Testbed.run(directory, testbed -> scenario());
  }

  private static void scenario() throws IOException {
    createNetwork();
    // These rules only count: UDP packets that arrive, and those that no earlier chain has dropped.
    nft(
        """
        table ip6 test {
          counter arrived {}
          counter forwarded {}
          chain early { type filter hook forward priority -10; udp dport 9 counter name arrived; }
          chain late { type filter hook forward priority 10; udp dport 9 counter name forwarded; }
        }""");
    assertCounts(CUSTOMER, FOREIGN, OUTSIDE, 1, 1);
    assertCounts(CORE, OUTSIDE, UNUSED, HOP_LIMIT / 2, HOP_LIMIT / 2);

    String rule =
        DocCommands.read(Path.of("..", "docs", "relays.md")).stream()
            .filter(step -> step.target().equals("filter"))
            .findFirst()
            .orElseThrow()
            .commands();
    SystemCommands.run(RELAY.command("sh", "-ec", rule));
    assertCounts(CUSTOMER, INSIDE, OUTSIDE, 1, 1);
    assertCounts(CORE, OUTSIDE, INSIDE, 1, 1);
    assertCounts(CUSTOMER, FOREIGN, OUTSIDE, 1, 0);
    assertCounts(CORE, OUTSIDE, UNUSED, 2, 1);

    // The page names both limits.
    assertCounts(CUSTOMER, INSIDE, UNUSED, HOP_LIMIT / 2, HOP_LIMIT / 2);
    RELAY.ip("route delete " + ROUTE);
    assertCounts(CUSTOMER, INSIDE, OUTSIDE, 1, 0);
  }

  private static void createNetwork() {
    for (NetworkNamespace host : List.of(CORE, RELAY, CUSTOMER)) {
      SystemCommands.run(host.create().command("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1"));
    }
    RELAY.ip("link add eth0 type veth peer name eth0 netns " + CORE.name());
    RELAY.ip("link add eth1 type veth peer name wan netns " + CUSTOMER.name());
    RELAY.bringUp("eth0", "2001:db8:ff::7/64");
    RELAY.bringUp("eth1", "2001:db8:a::1/64", "fe80::ffff/64");
    CORE.bringUp("eth0", OUTSIDE + "/64");
    CUSTOMER.bringUp("wan", "fe80::1/64");
    CUSTOMER.bringUp("lo", INSIDE + "/128", FOREIGN + "/128");
    RELAY.awaitLink("eth0");
    CORE.ip("route add 3fff::/20 via 2001:db8:ff::7");
    RELAY.ip("route add ::/0 via " + OUTSIDE);
    RELAY.ip("route add " + ROUTE);
    CUSTOMER.ip("route add ::/0 via fe80::ffff dev wan");
  }

  /** Sends one packet, and checks how often it reaches and passes the relay's forward hook. */
  private static void assertCounts(
      NetworkNamespace sender, String source, String destination, int arrived, int forwarded) {
    nft("reset counters table ip6 test");
    SystemCommands.run(sender.command("python3", "-c", SEND, source, destination));
    eventually(
        () -> {
          assertThat(nft("list counter ip6 test arrived")).contains("packets " + arrived + " ");
          assertThat(nft("list counter ip6 test forwarded")).contains("packets " + forwarded + " ");
        });
  }

  @CanIgnoreReturnValue
  private static String nft(String commands) {
    return SystemCommands.output(RELAY.command("nft", commands));
  }
}
