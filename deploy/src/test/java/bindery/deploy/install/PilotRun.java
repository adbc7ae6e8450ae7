package bindery.deploy.install;

import static bindery.deploy.install.FedSite.KEA;
import static bindery.deploy.install.PilotRouter.duid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.kea.KeaAppArmor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Follows docs/pilot.md and docs/move-pilot.md from the Debian package, on Debian 13 with Kea's
 * default configuration: {@code PilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final FedSite site;
  private final GuideMachines machines;
  private final SystemdContainer kea;
  private final PilotRouter router;

  private PilotRun(FedSite site) {
    this.site = site;
    machines = site.machines;
    router = site.router;
    kea = machines.get("kea1");
  }

  public static void main(String[] arguments) throws Exception {
    new PilotRun(new FedSite(arguments)).followPilotPage();
  }

  private void followPilotPage() throws IOException {
    router.grantPrefix(1, KEA);

    Path page = site.page("pilot.md");
    for (DocCommands.Step step : DocCommands.read(page)) {
      String commands = step.commands();
      if (KeaAppArmor.testsConfig(commands)) {
        KeaGuide.addToKeaConfig(
            kea, DocCommands.keaSettings(page, kea.runChecked("kea-dhcp6 -v")).get(0));
      } else if (commands.contains("systemctl start bindery")) {
        router.grantPrefix(2, KEA);
      } else if (commands.contains("grep " + PilotRouter.ADDRESS)) {
        checkReinstallation();
        queryAsRouter();
        assertThat(kea.runChecked("bindery relay list")).contains("stored for 1 of 2 bindings");
        assertThat(kea.runChecked("bindery status")).containsPattern("warnings +0");
      } else if (commands.contains("rm -r")) {
        checkMoveToCluster();
        continue; // The move has deleted the pilot. BesideKeaRun runs this block.
      }
      // This Kea has no lease_query hook to compare with.
      if (!step.target().equals("build") && !commands.contains("--diff")) {
        KeaGuide.runStep(kea, step);
      }
    }
    kea.runChecked(
        "test -s query.pcap && test ! -e /var/lib/bindery && systemctl is-active kea-dhcp6-server");
    assertThat(kea.run("pgrep java").output()).isEmpty();
  }

  // dpkg runs the same scripts as for an upgrade. The pilot's services are not enabled.
  private void checkReinstallation() {
    kea.runChecked("dpkg -i ./bindery_*.deb");
    assertThat(kea.run("systemctl is-active bindery bindery-kea-csv@kea1").output().lines())
        .containsExactly("active", "active");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(kea.run("bindery status").output()).containsPattern("warnings +0"));
  }

  // After the release, only the pilot's history can name the holder.
  private void checkMoveToCluster() throws IOException {
    String history = "bindery lease history 2001:db8:8::1 --at @";
    long held =
        await()
            .atMost(TIMEOUT)
            .until(
                () -> Instant.now().getEpochSecond(), time -> kea.run(history + time).exit() == 0);
    router.relay(1, RawDhcpMessage.RELEASE, KEA);
    await().atMost(TIMEOUT).until(() -> kea.run("bindery lease find 2001:db8:8::1").exit() == 4);

    followMovePage();

    for (String node : GuideMachines.NODES) {
      assertThat(machines.operate(history + held + " --server " + node)).contains(duid(1));
      assertThat(machines.operate("bindery query link " + PilotRouter.LINK + " --server " + node))
          .contains(duid(2), duid(3))
          .doesNotContain(duid(1));
    }
    assertThat(machines.operate("bindery member list")).doesNotContain("learner");
  }

  private void followMovePage() throws IOException {
    machines.run(
        DocCommands.first(site.page("install.md"), "all"), List.of("n1", "n2", "n3", "admin"));
    for (DocCommands.Step step : DocCommands.read(site.page("move-pilot.md"))) {
      if (step.commands().contains("enable --now bindery-kea-csv")) {
        router.grantPrefix(3, KEA); // while no feeder runs
      }
      machines.run(step);
    }
  }

  private void queryAsRouter() {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(router.query(PilotRouter.PILOT).clientData())
                    .extracting(client -> client.relayData().isEmpty())
                    .containsExactlyInAnyOrder(true, false));
  }
}
