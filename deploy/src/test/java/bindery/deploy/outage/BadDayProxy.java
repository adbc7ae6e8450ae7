package bindery.deploy.outage;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.network.HaproxyFiles;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs HAProxy with the packaged configuration in front of the nodes of a {@link BadDay}. Its
 * routers are listed for the fallback to the primary Kea. It survives the failures of that host, so
 * that they can be judged through it.
 */
final class BadDayProxy {
  /** The address from which it connects to the nodes. Direct queries come from another one. */
  static final String SOURCE = "127.0.0.2";

  @SuppressWarnings("AddressSelection") // the list of relays needs the IPv6 loopback address
  static final InetSocketAddress ADDRESS = new InetSocketAddress("::1", 6_547);

  private final BadDayCluster cluster;
  private final RestartableProcess process;

  /** Starts HAProxy. */
  BadDayProxy(PackagedProgram program, Path directory, BadDayCluster cluster) throws IOException {
    this.cluster = cluster;
    String config =
        HaproxyFiles.adapt(
                HaproxyFiles.packagedConfig(program), ADDRESS.getPort(), "::1", cluster.nodes())
            .replace("[" + KeaTestbed.KEA_ADDRESS + "]:547", "127.0.0.1:547")
            .replace("send-proxy-v2", "send-proxy-v2 source " + SOURCE)
            .replace("kea [::1]", "kea [" + KeaHostNamespaces.ipv6Address(1) + "]");
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
    process =
        new RestartableProcess(
            "haproxy",
            List.of("haproxy", "-db", "-f", file.toString()),
            Map.of(),
            directory.resolve("haproxy.log"));
    process.start();
  }

  /** Waits until HAProxy prefers exactly the nodes that claim to have current data. */
  void awaitHealthChecks() {
    for (KeaTestbedNode node : cluster.nodes()) {
      String server = "leasequery/" + node.process().name();
      BadDayRun.waitFor("HAProxy's check of " + server)
          .failFast(process::requireAlive)
          .until(() -> HaproxyFiles.isUp(process, server) == node.passes("/queryz?quorum"));
    }
  }
}
