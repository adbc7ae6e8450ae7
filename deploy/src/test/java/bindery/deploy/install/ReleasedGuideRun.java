package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import java.nio.file.Path;

/**
 * Follows the guide of version 1.0.0 with this version's package and {@code --init}. Then it adopts
 * that cluster with {@code bindery hosts}: {@code ReleasedGuideRun DIR DOCS PACKAGES}.
 */
final class ReleasedGuideRun {
  private ReleasedGuideRun() {}

  public static void main(String[] arguments) throws Exception {
    FedSite site = new FedSite(arguments);
    GuideMachines machines = site.machines;
    for (DocCommands.Step step : DocCommands.read(ReleasedSite.GUIDE)) {
      if (step.target().equals("bootstrap")) {
        machines
            .nodes()
            .forEach(
                node -> node.runChecked("bindery node --init --config /etc/bindery/bindery.yaml"));
      }
      machines.run(step);
    }
    site.editKeaConfig();
    machines.run(DocCommands.first(site.page("install.md"), "kea1"));
    site.checkFeed(GuideMachines.NODES);
    for (SystemdContainer node : machines.nodes()) {
      node.runChecked("bash --login -c 'bindery health'");
      assertThat(node.run("bash --login -c 'bindery settings set --sweep-limit 20%'").exit())
          .isEqualTo(5);
    }

    SystemdContainer node = machines.get("n1");
    String configuration = node.runChecked("cat /etc/bindery/bindery.yaml");
    Path reference = site.page("reference/hosts.md");
    machines.run(DocCommands.first(reference, "adopt"));
    site.ageCertificates();
    DocCommands.Step renewal = DocCommands.first(site.page("maintain.md"), "renewal");
    site.queryDuring(
        () -> {
          machines.run(renewal);
          site.awaitReloadedCertificates();
          site.checkFeed(GuideMachines.NODES);
        });
    assertThat(node.runChecked("cat /etc/bindery/bindery.yaml")).isEqualTo(configuration);
    SystemdContainer admin = machines.get("admin");
    admin.runChecked(". edge-north/alice.env && bindery health --fail-on-route-risk");

    admin.runChecked("bindery hosts edge-north/cluster.yaml --with-configuration");
    String compare = DocCommands.first(reference, "compare").commands();
    assertThat(admin.run("cd edge-north\n" + compare).output()).contains("<   tls-listen:");
  }
}
