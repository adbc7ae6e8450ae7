package bindery.deploy.outage;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customers;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.network.Haproxy;
import bindery.deploy.testbed.router.Router;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests HAProxy's fallback to Kea, whose own answers omit the other subnets of a shared network.
 */
@Tag("main-path")
final class SharedNetworkFallbackIT {
  @Test
  void router_whileOnlyKeaAnswers_keepsTheRoutesOfAllSubnets(@TempDir Path directory)
      throws Exception {
    Testbed.run(directory, SharedNetworkFallbackIT::scenario);
  }

  private static void scenario(Testbed testbed) throws Exception {
    KeaSubnet small = KeaSubnet.numbered(1).prefixes("3fff:1::/52", 56); // 16 prefixes
    small.reserve(DhcpClient.numberedDuid(18), "3fff:1:1::/56");
    KeaSubnet overflow = KeaSubnet.numbered(2).prefixes("3fff:2::/48", 56);
    KeaConfig config = new KeaConfig(KeaVersion.SID).sharedNetwork("town", small, overflow);
    Cluster cluster = Haproxy.allowAt(testbed.addCluster(1));
    Customers customers = new Customers(testbed.start(config.leasequeryHook()));
    customers.connect(17, /* port= */ 1);
    testbed.startFeeder("kea-csv").awaitLog("resynced");
    Router router = Router.boot(testbed, new Haproxy(testbed).address(), List.of(1));
    router.awaitRoutesTo(customers);

    cluster.node(1).kill();
    customers.connect(1, /* port= */ 1); // the 18th route shows that Kea has answered
    router.awaitRoutesTo(customers);
  }
}
