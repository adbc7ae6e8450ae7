package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Sets up and changes a cluster with the guide's playbook: {@code PlaybookRun DIR DOCS PACKAGES}.
 */
final class PlaybookRun {
  private PlaybookRun() {}

  public static void main(String[] arguments) throws Exception {
    FedSite site = new FedSite(arguments);
    GuideMachines machines = site.machines;
    Path guide = site.page("install.md");
    machines.run(DocCommands.first(guide, "all"));
    String describe = DocCommands.first(guide, "admin").commands();
    machines.get("admin").runChecked(describe.substring(0, describe.indexOf("bindery hosts")));
    site.editKeaConfig();
    machines.get("kea1").runChecked("systemctl restart kea-dhcp6-server");
    List<DocCommands.Step> steps =
        DocCommands.read(guide).stream().filter(step -> step.target().equals("ansible")).toList();
    machines.run(steps.get(0));
    site.checkFeed(GuideMachines.NODES);

    DocCommands.Step repeat = steps.get(1);
    List<String> processes = site.nodeProcesses();
    String output = machines.operate(repeat.commands());
    repeat.assertOutput(output);
    assertThat(output.lines().filter(line -> line.contains(" changed=0 ")))
        .as(output)
        .hasSameSizeAs(GuideMachines.ALL);
    assertThat(output).containsPattern("create a new, empty cluster.*\\nskipping: \\[n1]");

    checkCopyWithoutCa(machines, repeat);

    site.ageCertificates();
    site.queryDuring(() -> machines.operate(repeat.commands()));
    site.awaitReloadedCertificates();
    assertThat(site.nodeProcesses()).isEqualTo(processes);

    checkRestart(site, repeat, processes);
  }

  private static void checkCopyWithoutCa(GuideMachines machines, DocCommands.Step repeat) {
    String output =
        machines.operate(
            """
            mkdir copy && cp cluster.yaml bindery.yaml inventory copy && cd copy
            (%s) || true
            test ! -e bindery-ca
            """
                .formatted(repeat.commands()));
    assertThat(output).contains("failed=1").doesNotContain("Unpack the certificates");
  }

  private static void checkRestart(FedSite site, DocCommands.Step repeat, List<String> processes)
      throws IOException {
    site.machines.operate("echo 'options: { leasequery: { active: any } }' >> cluster.yaml");
    site.machines.operate(repeat.commands());
    List<String> restarted = site.nodeProcesses();
    for (int i = 0; i < processes.size(); i++) {
      assertThat(restarted.get(i)).isNotIn(processes.get(i), "0");
    }
    site.checkFeed(GuideMachines.NODES);
  }
}
