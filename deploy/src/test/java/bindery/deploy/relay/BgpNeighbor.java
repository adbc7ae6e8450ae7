package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.network.NetworkNamespace;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Runs BIRD on another host, as the upstream BGP neighbor of the test's network namespace. */
final class BgpNeighbor {
  private static final Pattern PREFIX = Pattern.compile("(?m)^(\\S+/\\d+) ");
  private static final Pattern RECEIVED = Pattern.compile("Import (?:updates|withdraws): +(\\d+)");
  private static final Pattern WITHDRAWN = Pattern.compile("Import withdraws: +(\\d+)");

  private final String socket;

  /** Starts the neighbor, with the addresses and AS numbers of the manual's examples. */
  BgpNeighbor(Testbed testbed) throws IOException {
    NetworkNamespace host = new NetworkNamespace("upstream").create();
    host.connect("uplink", "2001:db8:ff::2/64");
    SystemCommands.run("ip address add 2001:db8:ff::7/64 dev uplink nodad");
    host.awaitLink("eth0");
    socket = testbed.directory().resolve("upstream.ctl").toString();
    Path config =
        Files.writeString(
            testbed.directory().resolve("upstream.conf"),
            """
            log stderr all;
            router id 192.0.2.2;
            protocol device {}
            protocol bgp relay {
              local as 64501;
              neighbor 2001:db8:ff::7 as 64500;
              connect delay time 1;
              error wait time 1, 2;
              ipv6 { import all; export none; };
            }
            """);
    testbed
        .startProcess("upstream", host.command("bird", "-f", "-c", config.toString(), "-s", socket))
        .awaitLog("Started");
  }

  /** Waits until the neighbor has exactly these prefixes. */
  void awaitPrefixes(Collection<String> expected) {
    SingleNodeRelay.eventually(
        () -> assertThat(show("route", PREFIX)).containsExactlyInAnyOrderElementsOf(expected));
  }

  /**
   * Returns how many announcements and withdrawals the session has received, even repeated ones.
   */
  int updateCount() {
    return show("protocols all relay", RECEIVED).stream().mapToInt(Integer::parseInt).sum();
  }

  int withdrawalCount() {
    return Integer.parseInt(show("protocols all relay", WITHDRAWN).get(0));
  }

  private List<String> show(String subject, Pattern value) {
    String output = SystemCommands.output(List.of("birdc", "-s", socket, "show " + subject));
    return value.matcher(output).results().map(match -> match.group(1)).toList();
  }
}
