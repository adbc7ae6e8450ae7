package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.kea.KeaAppArmor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;

/** Follows the single-server steps of docs/kea.md on a machine that runs Debian's Kea. */
final class KeaGuide {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  // Starts a Kea without hooks that has the one lease shown in the guide.
  private static final String KEA_SETUP =
      """
      install -d -m 0750 -o _kea -g _kea /var/lib/kea
      cat > /etc/kea/kea-dhcp6.conf <<END
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0C", "persist": false },
        "control-socket": { "socket-type": "unix", "socket-name": "/run/kea/kea6-ctrl-socket" },
        "lease-database": { "type": "memfile", "name": "/var/lib/kea/kea-leases6.csv" },
        "subnet6": [ { "id": 1, "subnet": "2001:db8:a::/64",
          "pd-pools": [ { "prefix": "3fff:0:c00::", "prefix-len": 48, "delegated-len": 56 } ] } ] } }
      END
      cat > /var/lib/kea/kea-leases6.csv <<END
      address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source
      3fff:0:c00::,00:03:00:01:02:00:5e:20:00:2b,86400,$(($(date +%s) + 86000)),1,43200,2,1,56,0,0,,,0,,,
      END
      chown _kea:_kea /var/lib/kea/kea-leases6.csv
      systemctl start kea-dhcp6-server
      """;

  private final GuideMachines machines;
  private final SystemdContainer kea;
  private final Map<String, SystemdContainer> targets;

  /** Uses machines on which docs/install.md has been followed until the nodes run. */
  KeaGuide(GuideMachines machines) {
    this.machines = machines;
    kea = machines.get("kea1");
    targets = Map.of("admin", machines.get("admin"), "kea", kea);
  }

  /** Runs the blocks for admin and for Kea's host in order, and checks their output. */
  void follow(Path page) throws IOException {
    kea.runChecked(KEA_SETUP);
    Iterator<String> settings =
        DocCommands.keaSettings(page, kea.runChecked("kea-dhcp6 -v")).iterator();
    Iterator<String> sources =
        DocCommands.blocks(page, "yaml").stream()
            .filter(block -> block.startsWith("sources:"))
            .iterator();
    for (DocCommands.Step step : DocCommands.read(page)) {
      SystemdContainer machine = targets.get(step.target());
      if (machine == null) {
        continue;
      }
      if (KeaAppArmor.testsConfig(step.commands())) {
        addToKeaConfig(kea, settings.next());
      }
      if (step.commands().matches("(?s).*(enable --now|restart) bindery-kea-ha@.*")) {
        describeSources(sources.next());
      }
      runStep(machine, step);
    }
    checkFeederRunsAsKea();
  }

  private void describeSources(String sources) {
    machines.operate(
        """
        [ -e other.yaml ] || grep -v ^sources: cluster.yaml > other.yaml
        cat other.yaml - > cluster.yaml <<'END'
        %sEND
        bindery hosts cluster.yaml
        ssh root@kea1 tar -C / -x < bindery-hosts/kea1.tar
        """
            .formatted(sources));
  }

  /** Runs a block in a new shell. One with output is repeated until the feeder has caught up. */
  static void runStep(SystemdContainer machine, DocCommands.Step step) {
    String commands = KeaAppArmor.confine(step.commands());
    if (step.expectedOutput().isEmpty()) {
      machine.runChecked(commands);
      return;
    }
    int exit = step.expectedOutput().startsWith("store-extended-info:") ? 3 : 0; // a failed check
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              SystemdContainer.CommandResult result = machine.run(commands);
              step.assertOutput(result.output());
              assertThat(result.exit()).as(result.output()).isEqualTo(exit);
            });
  }

  // The last step of the page changes the feeder's user.
  private void checkFeederRunsAsKea() {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                kea.run("curl -s http://127.0.0.1:8765/status")
                    .output()
                    .contains("last reconciliation: complete"));
    assertThat(
            kea.runChecked(
                "ps -o user= -p $(systemctl show --value -p MainPID bindery-kea-ha@kea1)"))
        .contains("_kea");
  }

  /** Adds lines at the top of Dhcp6, in place of those that an earlier call added. */
  static void addToKeaConfig(SystemdContainer kea, String lines) {
    kea.runChecked(
        """
        [ -e kea.orig ] || cp /etc/kea/kea-dhcp6.conf kea.orig
        sed '/"Dhcp6": {/r /dev/stdin' kea.orig >/etc/kea/kea-dhcp6.conf <<'END'
        %sEND
        """
            .formatted(lines));
  }
}
