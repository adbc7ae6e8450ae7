package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.kea.KeaTestConfig;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs the Kea configuration of docs/kea.md and its commands for {@code bindery dev}, exactly as
 * written, against a real Kea.
 *
 * <p>Arguments: {@code DIRECTORY DOCUMENT}. Exits with 1 if a node then differs from Kea, or if
 * anything warns.
 */
final class KeaDocRun {
  private static final String FEEDER_HTTP = "127.0.0.1:5475";
  private static final int RELAYS = 4;
  private static final int CLIENTS = 400;
  private static final int MAX_PER_SECOND = 200;
  private static final long EXCHANGES = 1_000;
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);

  private KeaDocRun() {}

  public static void main(String[] arguments) throws Exception {

    String config = KeaTestConfig.build(DocCommands.jsonBlocks(Path.of(arguments[1])).get(1));
    List<String> commands =
        DocCommands.read(Path.of(arguments[1])).stream()
            .filter(step -> step.target().equals("dev"))
            .map(DocCommands.Step::commands)
            .toList();
    KeaTestbed.run(
        Path.of(arguments[0]),
        config,
        RELAYS,
        testbed -> {
          RestartableProcess feeder =
              testbed.startFeeder(
                  "page", List.of("bash", "-c", commands.get(0)), environment(testbed));
          try (WarningMonitor monitor = WarningMonitor.start(testbed, FEEDER_HTTP);
              DhcpLoadGenerator load =
                  DhcpLoadGenerator.start(
                      RELAYS, CLIENTS, MAX_PER_SECOND, 1, DhcpLoadGenerator.noChecks())) {
            load.awaitExchanges(EXCHANGES);
            load.stop();
            // A query before the first resync would be refused, which raises an alert.
            feeder.awaitLog("event=kea_reconciled");
            int leases = testbed.awaitNodesMatchKea();
            feeder.requireAlive();
            RestartableProcess query =
                testbed.startFeeder(
                    "query", List.of("bash", "-c", commands.get(1)), environment(testbed));
            await().atMost(QUERY_TIMEOUT).until(() -> !query.isAlive());
            if (query.stop() != 0 || !query.log().contains("2001:db8:a:1:")) {
              throw new AssertionError("the query of the page does not answer: " + query.log());
            }
            monitor.assertNoWarnings();
            System.out.println("leases=" + leases + " " + load.summary());
          }
        });
  }

  // The commands find bindery on the PATH, as they do for an operator.
  private static Map<String, String> environment(KeaTestbed testbed) {
    return Map.of(
        "PATH",
        testbed.program().binDirectory() + ":" + System.getenv("PATH"),
        "BINDERY_HTTP",
        FEEDER_HTTP,
        "XDG_STATE_HOME",
        testbed.stateDirectory().toString());
  }
}
