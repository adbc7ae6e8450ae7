package bindery.deploy.install;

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
import java.util.Map;

/**
 * Follows docs/pilot.md and docs/install.md from the Debian package, on Debian 13 with Kea's
 * default configuration: {@code PilotRun DIR DOCS PACKAGES}. This process is the router.
 */
final class PilotRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String AS_OPERATOR = ". ~/edge-north/alice.env\n";
  private static final String KEA = "2001:db8:ff::1";

  static final Path DEBIAN_13 =
      Path.of(
          System.getenv().getOrDefault("MACHINE_ROOTS", "/var/cache/bindery/machines"), "trixie");

  // The default configuration listens nowhere.
  private static final String KEA_SETUP =
      """
      ip address add 2001:db8:ff::1/64 dev eth0 nodad
      for _ in $(seq 100); do [ -z "$(ip address show tentative)" ] && break; sleep 0.1; done
      sed -i 's|"interfaces": \\[ ]|"interfaces": [ "eth0/2001:db8:ff::1" ]|' /etc/kea/kea-dhcp6.conf
      systemctl start kea-dhcp6-server
      """;

  private final GuideMachines machines;
  private final SystemdContainer kea;
  private final Path docs;
  private final PilotRouter router = new PilotRouter();

  private PilotRun(GuideMachines machines, Path docs) {
    this.machines = machines;
    this.docs = docs;
    kea = machines.get("kea1");
  }

  public static void main(String[] arguments) throws Exception {
    Path deb = InstallRun.find(Path.of(arguments[2]), "bindery_.*");
    GuideMachines machines = new GuideMachines(DEBIAN_13, Path.of(arguments[0]), deb, Map.of());
    new PilotRun(machines, Path.of(arguments[1])).followPilotPage();
  }

  private void followPilotPage() throws IOException {
    kea.runChecked(KEA_SETUP);
    router.grantPrefix(1, KEA);

    Path page = docs.resolve("pilot.md");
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

    followInstallPage();

    SystemdContainer admin = machines.get("admin");
    for (SystemdContainer node : machines.nodes()) {
      assertThat(admin.runChecked(AS_OPERATOR + history + held + " --server " + node.name()))
          .contains(duid(1));
      assertThat(
              admin.runChecked(
                  AS_OPERATOR
                      + "bindery query link "
                      + PilotRouter.LINK
                      + " --tls --server "
                      + node.name()))
          .contains(duid(2), duid(3))
          .doesNotContain(duid(1));
    }
    assertThat(admin.runChecked(AS_OPERATOR + "bindery member list")).doesNotContain("learner");
  }

  // Takes the pilot's branch of the page, with the Debian package.
  private void followInstallPage() throws IOException {
    for (DocCommands.Step step : DocCommands.read(docs.resolve("install.md"))) {
      if (step.commands().contains("enable --now bindery-kea-csv")) {
        router.grantPrefix(3, KEA); // while no feeder runs
      }
      List<SystemdContainer> targets = hostsOf(step).stream().map(machines::get).toList();
      if (step.commands().strip().endsWith("\nbindery status")) {
        targets.forEach(machine -> KeaGuide.runStep(machine, step));
      } else {
        targets.parallelStream()
            .forEach(machine -> step.assertOutput(machine.runChecked(step.commands())));
      }
    }
  }

  private static List<String> hostsOf(DocCommands.Step step) {
    return switch (step.target()) {
      case "tar", "bootstrap" -> List.of();
      case "deb" -> List.of("n1", "n2", "n3", "admin");
      case "nodes" -> List.of("n1", "n2", "n3");
      case "pilot" -> List.of("kea1");
      case "restoring" -> List.of("n1");
      case "joining" -> List.of("n2", "n3");
      case "moving" -> List.of("admin");
      default -> List.of(step.target());
    };
  }

  private void queryAsRouter() {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(router.query().clientData())
                    .extracting(client -> client.relayData().isEmpty())
                    .containsExactlyInAnyOrder(true, false));
  }
}
