package bindery.deploy.relay;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Feeds the rows that Kea 3.0 writes at unusual sites, one subnet for each, and checks the answers,
 * lookups and routes.
 */
final class KeaSitesRun {
  private final SingleNodeRelay relay;

  private KeaSitesRun(SingleNodeRelay relay) {
    this.relay = relay;
  }

  static void run(Testbed testbed) throws Exception {
    new KeaSitesRun(new SingleNodeRelay(testbed, "any"))
        .play(Path.of("src/test/resources/inputs/kea-and-relays").toAbsolutePath());
  }

  private void play(Path inputs) throws Exception {
    relay.ip(Files.readString(inputs.resolve("host.ip")));
    relay.api("link import-kea " + inputs.resolve("kea-dhcp6.conf") + " --source kea");
    for (int resync = 0; resync < 2; resync++) {
      relay.api("feed kea-csv " + inputs.resolve("kea-leases6.csv") + " --source kea");
    }
    checkLinks();
    checkAnswers();
    checkRoutes();
    checkLookups();
  }

  private void checkLinks() throws Exception {
    assertThat(relay.apiOutput("link list"))
        .contains("2001:db8:12::/64", "2001:db8:13::/64", "kea:5,kea:interface-id=vlan5")
        .containsPattern(
            "2001:db8:14::/64 +3fff:14::/40,3fff:15::/40 +2001:db8:ffff::15 +kea:14,kea:15");
  }

  private void checkAnswers() throws Exception {
    assertThat(relay.query("relay 0003000102005e005303")).contains("3fff:3:0:100::/56");
    assertThat(relay.query("link 2001:db8:5::1")).contains("3fff:5:0:100::/56");
    assertThat(relay.query("link 2001:db8:10::1")).contains("3fff:10::/60").doesNotContain("/56");
  }

  private void checkRoutes() throws Exception {
    assertThat(relay.router().dryRun())
        .contains("3fff:2:0:100::/56 via fe80::a dev access2 ")
        .contains("3fff:2:0:200::/56 via fe80::b dev access2 ")
        .contains("3fff:3:0:100::/56 via fe80::31 dev access3 ")
        .contains("3fff:5:0:100::/56 via fe80::51 dev vlan5 ")
        .contains("3fff:6:0:100::/56 (link-address 2001:db8:6::1 is on uplink, but")
        .contains("3fff:8:0:100::/56 via fe80::81 dev access8 ")
        .contains("3fff:8:0:200::/56 via fe80::82 dev access8 ")
        .doesNotContain("dev uplink");
    assertThat(relay.router().dryRun("--link", "2001:db8:ffff::a", "--interface", "access7"))
        .contains("3fff:7:0:100::/56 via fe80::71 dev access7 ", "3fff:7:0:200::/56 (another relay")
        .doesNotContain("via fe80::72", "see --interface");
  }

  private void checkLookups() throws Exception {
    assertThat(relay.apiOutput("lease find --remote-id line-a"))
        .contains("3fff:2:0:100::/56")
        .doesNotContain("3fff:2:0:200::/56");
    assertThat(relay.apiOutput("lease find 2001:db8:9::5eff:fe00:5391"))
        .contains("0003000102005e005391", "(registered)");
    assertThat(relay.apiOutput("lease history 2001:db8:9::5eff:fe00:5391"))
        .contains("0003000102005e005391");
    assertThat(relay.apiOutput("lease history 3fff:2:0:100::1"))
        .contains("line-a")
        .doesNotContain("moved");
    assertThat(relay.apiOutput("lease find 02:00:5e:00:53:c1"))
        .contains("3fff:11:0:100::/56", "modem 02:00:5e:00:53:c1");
    assertThat(relay.apiOutput("lease find --remote-id caller-0042"))
        .contains("3fff:11:0:200::/56", "remote-ID caller-0042");
  }
}
