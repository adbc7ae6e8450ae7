package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.kea.KeaAppArmor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Follows docs/install.md exactly, and counts its commands. Then it changes the cluster as
 * docs/maintain.md says, while a router queries: {@code GuideRun DIR DOCS PACKAGES}.
 */
final class GuideRun {
  private static final int COMMANDS_MAX = 28;

  // The guide asks for these in words: to save a copy of Kea's file, and to edit it.
  private static final int KEA_EDIT_COMMANDS = 2;

  // The shell writes a line for each command that it runs, also in a loop or after &&.
  private static final String TRACE = "exec 9>/root/trace; BASH_XTRACEFD=9; set -x\n";

  private final FedSite site;
  private final GuideMachines machines;

  private GuideRun(FedSite site) {
    this.site = site;
    machines = site.machines;
  }

  public static void main(String[] arguments) throws Exception {
    GuideRun run = new GuideRun(new FedSite(arguments));
    run.followGuide();
    run.checkNodeShells();
    new BackupHost(run.machines.get("admin")).followGuide(run.maintenance("backup"));
    List<String> processes = run.site.nodeProcesses();
    run.site.queryDuring(run::addRouter);
    run.site.queryDuring(run::renew);
    run.site.queryDuring(run::addNode);
    assertThat(run.site.nodeProcesses()).isEqualTo(processes);
  }

  private void followGuide() throws IOException {
    long commands = KEA_EDIT_COMMANDS;
    for (DocCommands.Step step : DocCommands.read(site.page("install.md"))) {
      if (step.target().equals("ansible")) {
        continue;
      }
      if (KeaAppArmor.testsConfig(step.commands())) {
        site.editKeaConfig();
      }
      machines.run(
          new DocCommands.Step(
              step.target(), TRACE + step.commands() + "set +x\n", step.expectedOutput()));
      for (String host : GuideMachines.hostsOf(step)) {
        commands += countCommands(machines.get(host));
      }
    }
    System.out.println("the guide took " + commands + " commands");
    assertThat(commands).isBetween((long) GuideMachines.ALL.size(), (long) COMMANDS_MAX);
    site.checkFeed(GuideMachines.NODES);
    assertThat(machines.operate("bindery status"))
        .containsPattern("retain-history +90d +90d +90d")
        .containsPattern("warnings +0 +0 +0");
    assertThat(machines.operate("bindery query link " + PilotRouter.LINK))
        .contains(PilotRouter.duid(1));
  }

  private static long countCommands(SystemdContainer machine) {
    return machine
        .runChecked("cat trace")
        .lines()
        .filter(line -> line.matches("\\+ (?!for |set \\+x).*"))
        .peek(line -> System.out.println(machine.name() + ": " + line))
        .count();
  }

  // Root needs no settings on a node. Other users cannot read the node's key.
  private void checkNodeShells() {
    for (String node : GuideMachines.NODES) {
      assertThat(machines.get("admin").runChecked("ssh root@" + node + " bindery health"))
          .containsPattern("(n[123] +\\S+ +healthy .*\n){3}")
          .doesNotContain("Warning");
      assertThat(machines.get(node).run("runuser -u nobody -- bindery status").exit()).isNotZero();
    }
  }

  private DocCommands.Step maintenance(String target) throws IOException {
    return DocCommands.first(site.page("maintain.md"), target);
  }

  private void addRouter() throws IOException {
    machines.operate(maintenance("change"));
    for (SystemdContainer node : machines.nodes()) {
      node.runChecked("ip address add 2001:db8:fe::7/128 dev lo");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  node.run("bindery query link " + PilotRouter.LINK + " --server 2001:db8:fe::7")
                          .exit()
                      == 0);
    }
  }

  private void renew() throws IOException {
    SystemdContainer node = machines.get("n1");
    String edited = node.runChecked("echo '# a local edit' | tee -a /etc/bindery/bindery.yaml");
    site.ageCertificates();
    machines.operate(maintenance("renewal"));
    site.awaitReloadedCertificates();
    assertThat(node.runChecked("cat /etc/bindery/bindery.yaml")).endsWith(edited);
    site.checkFeed(GuideMachines.NODES);
  }

  private void addNode() throws IOException {
    machines.boot("n4");
    machines.run(DocCommands.first(site.page("install.md"), "all"), List.of("n4"));
    machines.operate(maintenance("grown"));
    machines.operate(maintenance("lists").commands().replace("n1 n2", "n1 n2 n3"));
    site.checkFeed(List.of("n1", "n2", "n3", "n4"));
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(machines.operate("bindery health --fail-on-route-risk"))
                    .containsPattern("(n[1234] +\\S+ +healthy .*\n){4}")
                    .doesNotContain("Warning"));
    assertThat(machines.operate("bindery hosts cluster.yaml")).contains("nothing has changed");
  }
}
