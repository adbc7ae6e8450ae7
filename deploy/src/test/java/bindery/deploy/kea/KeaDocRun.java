package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs the Kea configuration of docs/kea.md and its commands for {@code bindery dev}, exactly as
 * written, against a real Kea.
 *
 * <p>Fails if a node then differs from Kea, or if anything warns.
 */
final class KeaDocRun {
  private static final String FEEDER_HTTP = "127.0.0.1:5475";
  private static final int RELAYS = 4;
  private static final int CLIENTS = 400;
  private static final int MAX_PER_SECOND = 200;
  private static final long EXCHANGES = 1_000;
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);

  private KeaDocRun() {}

  static void run(Testbed testbed, Path document) throws Exception {
    List<String> commands =
        DocCommands.read(document).stream()
            .filter(step -> step.target().equals("dev"))
            .map(DocCommands.Step::commands)
            .toList();
    // The page must supply all that Bindery needs.
    KeaConfig config = LoadNetwork.keaConfig(KeaVersion.INSTALLED, 0).remove("store-extended-info");
    String version = SystemCommands.output(List.of("/usr/sbin/kea-dhcp6", "-v"));
    testbed.start(config.setAll(DocCommands.keaSettings(document, version).get(1)));
    KeaLeaseJudge judge = new KeaLeaseJudge(testbed);
    RestartableProcess feeder = testbed.startProcess("page", shell(commands.get(0)));
    try (WarningMonitor monitor = WarningMonitor.start(testbed, FEEDER_HTTP);
        DhcpLoadGenerator load =
            DhcpLoadGenerator.start(
                RELAYS, CLIENTS, MAX_PER_SECOND, 1, DhcpLoadGenerator.noChecks())) {
      load.awaitExchanges(EXCHANGES);
      load.slowDown();
      // A query before the first resync would be refused, which raises an alert.
      feeder.awaitLog("event=kea_reconciled");
      RestartableProcess query = testbed.startProcess("query", shell(commands.get(1)));
      await().atMost(QUERY_TIMEOUT).until(() -> !query.isAlive());
      if (query.stop() != 0 || !query.log().contains("2001:db8:a:1:")) {
        throw new AssertionError("the query of the page does not answer: " + query.log());
      }
      // Once the clients have stopped, their short leases soon raise no-renewals.
      monitor.assertNoWarnings();
      load.stop();
      int leases = judge.awaitNodesMatchKea();
      feeder.requireAlive();
      System.out.println("leases=" + leases + " " + load.summary());
    }
  }

  private static List<String> shell(String commands) {
    return List.of("env", "BINDERY_HTTP=" + FEEDER_HTTP, "bash", "-c", commands);
  }
}
