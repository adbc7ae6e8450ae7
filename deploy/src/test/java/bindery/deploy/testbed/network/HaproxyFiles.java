package bindery.deploy.testbed.network;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Adapts a shipped {@code haproxy.cfg} to the nodes of the Kea tests, and reads HAProxy's log. */
public final class HaproxyFiles {
  private HaproxyFiles() {}

  public static Path packagedConfig(PackagedProgram program) {
    return program.binDirectory().resolveSibling("etc/haproxy/haproxy.cfg");
  }

  /**
   * Returns a configuration in which only addresses and ports are changed.
   *
   * @param listedRelays the address or prefix of the relays that may reach Kea
   */
  public static String adapt(
      Path template, int port, String listedRelays, List<KeaTestbedNode> nodes) throws IOException {
    String config =
        Files.readString(template)
            .replace("bind [::]:547", "bind [::]:" + port)
            .replace("src 2001:db8:ff::7", "src " + listedRelays);
    for (int number = 1; number <= nodes.size(); number++) {
      KeaTestbedNode node = nodes.get(number - 1);
      config =
          config.replace(
              "[2001:db8:ff::1" + number + "]:547",
              node.leasequeryAddress() + " addr " + node.httpAddress().replace(":", " port "));
    }
    return config;
  }

  /** Returns true if HAProxy uses a server, such as {@code leasequery/n1}. All start as up. */
  public static boolean isUp(RestartableProcess haproxy, String server) {
    return !haproxy
        .log()
        .lines()
        .filter(line -> line.contains("Server " + server + " is "))
        .reduce("", (first, second) -> second)
        .contains(" is DOWN");
  }
}
