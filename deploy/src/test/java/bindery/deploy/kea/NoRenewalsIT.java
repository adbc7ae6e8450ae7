package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.Customer;
import bindery.deploy.testbed.client.Customers;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces a real Kea by a second installation at the same address. The feeder still follows the
 * first one, whose configuration and lease file are in order, so no check of Kea can fail.
 */
final class NoRenewalsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int EXIT_WITH_WARNINGS = 6;

  @Test
  void unfedServer_warnsUntilTheFedOneGrantsAgain(@TempDir Path directory) throws Exception {
    Testbed.run(directory, NoRenewalsIT::scenario);
  }

  private static void scenario(Testbed testbed) throws Exception {
    KeaConfig config =
        new KeaConfig(KeaVersion.SID)
            .subnets(
                KeaSubnet.numbered(1).prefixes("3fff:1::/48", 56).lifetimes(48, 48),
                KeaSubnet.numbered(2).prefixes("3fff:2::/48", 56).lifetimes(86_400, 86_400));
    Node node = testbed.addCluster(1).node(1);
    KeaServer fed = testbed.start(config);
    testbed.startFeeder("kea-csv").awaitLog("resynced");
    Customer lasting = new Customer(100, /* port= */ 2);
    DhcpLease lastingLease = lasting.connect(config.address());
    new Customers(fed).connect(25, /* port= */ 1);
    fed.process().stop();

    try (KeaServer unfed = new KeaServer(config, testbed.directory().resolve("unfed"))) {
      unfed.start();
      new Customers(unfed).connect(25, /* port= */ 1);
      await("the warning")
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> assertThat(warnings(testbed)).contains("no-renewals"));
      assertThat(warnings(testbed)).doesNotContain("server-check");
    }

    giveKeaItsLeasesBack(testbed, node, fed);
    // Without its leases, Kea would give the first prefix of the pool to the new customer.
    assertThat(new Customer(101, /* port= */ 2).connect(config.address()).key())
        .isNotEqualTo(lastingLease.key());
    assertThat(lasting.connect(config.address()).key()).isEqualTo(lastingLease.key());
    await("the end of the warning")
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(warnings(testbed)).doesNotContain("no-renewals"));
  }

  private static void giveKeaItsLeasesBack(Testbed testbed, Node node, KeaServer kea)
      throws Exception {
    Path export = testbed.directory().resolve("leases6.csv");
    PackagedProgram.CommandResult result =
        testbed
            .program()
            .run(
                "lease",
                "export",
                export.toString(),
                "--output=kea-csv",
                "--source=kea1",
                "--kea-config=" + kea.configFile(),
                "--server=" + node.apiAddress());
    assertThat(result.exitCode()).isEqualTo(EXIT_WITH_WARNINGS);
    assertThat(result.err()).contains("source kea1 gets no renewals");
    Files.move(export, kea.leaseFile(), StandardCopyOption.REPLACE_EXISTING);
    kea.start();
  }

  private static String warnings(Testbed testbed) {
    return testbed.bindery("source", "list", "--output=json").out();
  }
}
