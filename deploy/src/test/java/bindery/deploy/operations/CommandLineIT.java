package bindery.deploy.operations;

import static bindery.deploy.judge.MessageAssertions.assertNoJavaInternals;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.Terminal;
import bindery.util.DaemonThreads;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the packaged commands tell an operator, beside one node without TLS. */
final class CommandLineIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Node node;
  private static String server = "";
  private static String closedPort = "";

  @BeforeAll
  static void startNode() throws Exception {
    program = PackagedProgram.unpack(directory);
    node = Node.onLoopback(program, Files.createDirectory(directory.resolve("node"))).start();
    node.awaitReady();
    server = "--server=" + node.apiAddress();
    closedPort = "127.0.0.1:" + Ports.of(Ports.freeBase(), 1).api();
  }

  private static Terminal onTerminal(String command) throws IOException {
    return new Terminal(program, directory, command);
  }

  private static CommandResult feed(String source, int count, String... options) {
    List<String> command =
        new ArrayList<>(List.of("feed", "json", "-", "--source", source, server));
    command.addAll(List.of(options));
    return program.runWithInput(
        JsonPutLines.of(source.length() * 100, count), command.toArray(String[]::new));
  }

  private static JsonNode status() throws IOException {
    return JSON.readTree(program.runSuccessfully("status", "-o", "json", server).out());
  }

  @Test
  void usage_commonHabits_workOrShowTheRightCommand() {
    assertThat(program.run("help")).isEqualTo(program.run("--help"));
    assertThat(program.run("help", "snapshot", "save"))
        .isEqualTo(program.run("snapshot", "save", "--help"));
    assertThat(program.run("--server", "n1", "status").err())
        .contains("Did you mean: bindery status --server n1?");
    assertThat(program.run("backup").err()).contains("Did you mean: bindery snapshot save");
  }

  @Test
  void nodeCheck_brokenFileOfTheService_saysWhichFileItRead() throws Exception {
    Path etc = directory.resolve("etc");
    Files.createDirectories(etc.resolve("bindery"));
    Files.writeString(etc.resolve("bindery/bindery.yaml"), "nod: n1\n");
    Path script =
        Files.writeString(
            directory.resolve("check.sh"),
            """
            mount -t overlay overlay -o lowerdir=%s:/etc /etc
            bindery node --check; echo "exit $?"
            bindery node --check --config /etc/bindery/bindery.yaml; echo "exit $?"
            """
                .formatted(etc));

    try (Terminal terminal = onTerminal("unshare --mount sh " + script)) {
      assertThat(terminal.awaitScreen())
          .containsSubsequence(
              "Warning: checking only the flags and the environment",
              "run: bindery node --check --config /etc/bindery/bindery.yaml\n",
              "OK\nexit 0\nchecking /etc/bindery/bindery.yaml",
              "Error: ",
              "nod",
              "exit 2");
    }
    assertThat(program.run("node", "--check", "--config", node.writeConfig().toString()).out())
        .isEqualTo("OK\n");
  }

  @Test
  void settingsSet_throughAPipe_showsTheLossAndWaitsForCtrlC() throws Exception {
    String command = "bindery settings set " + server + " --retain-history ";
    try (Terminal terminal = onTerminal(command + "6m | cat")) {
      terminal.awaitText("Press Ctrl-C to cancel");
      terminal.pressCtrlC();
      assertThat(terminal.awaitScreen()).contains("from 1 day to 6 minutes", "It deletes");
    }
    assertThat(status().at("/settings/retain-history").asText()).isEqualTo("24h");

    try (Terminal terminal = onTerminal(command + "6h | cat")) {
      assertThat(terminal.awaitScreen())
          .containsSubsequence("Continuing in 10 s", "settings changed");
    }
    // The second command has no terminal as its input, like a cron job.
    try (Terminal terminal = onTerminal(command + "5h --yes | cat; " + command + "4h </dev/null")) {
      assertThat(terminal.awaitScreen().lines())
          .hasSize(2)
          .allMatch(line -> line.startsWith("settings changed"));
    }
  }

  @Test
  void sourceRemove_allOutputInAFile_warnsOnTheTerminal() throws Exception {
    assertThat(feed("kept", 3).exitCode()).isZero();

    try (Terminal terminal =
        onTerminal("bindery source remove kept " + server + " >/dev/null 2>&1")) {
      terminal.awaitText("Press Ctrl-C to cancel");
      terminal.pressCtrlC();
      assertThat(terminal.awaitScreen()).contains("This deletes 3 valid leases of source kept");
    }
    assertThat(status().get("sources").findValuesAsText("name")).contains("kept");
  }

  @Test
  void log_endOfASweep_saysWhetherItFinishedOrIsOnHold() {
    assertThat(feed("swept", 50).exitCode()).isZero();

    assertThat(feed("swept", 49, "--sync").exitCode()).isZero();
    node.awaitLog(log -> assertThat(log).contains("the sweep after a resync has finished"));
    assertThat(node.log()).doesNotContain("accept-sweep");

    assertThat(feed("swept", 1, "--sync").err()).contains("accept-sweep");
    node.awaitLog(
        log -> assertThat(log).containsPattern("event=job-step-last .* source swept is on hold"));
  }

  @Test
  void networkErrors_ofCommandsAndFeeders_showNoJavaInternals() throws Exception {
    String pki = directory.resolve("pki").toString();
    program.runSuccessfully("cert", "ca", "--cluster", "edge", "--dir", pki);
    program.runSuccessfully("cert", "client", "a", "--role", "operator", "--dir", pki);
    String tls = "--ca=%s/ca.crt --cert=%s/a.crt --key=%s/a.key".formatted(pki, pki, pki);
    try (ServerSocket closing = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      new DaemonThreads("closing").newThread(() -> closeEachConnection(closing)).start();
      String closingPort = "127.0.0.1:" + closing.getLocalPort();
      String servers = " --server=" + String.join(",", closedPort, closingPort, node.apiAddress());

      assertUnreachable(
          "status " + tls + servers,
          "Connection refused",
          "closed the connection during the TLS handshake",
          "does not use TLS");
      assertUnreachable(
          "feed json - --timeout=3s " + tls + " --server=" + closingPort, closingPort);
      assertUnreachable(
          "routes --dry-run --link=2001:db8:a::1 --tls " + tls + servers, "does not use TLS");
    }
  }

  private static void assertUnreachable(String command, String... reasons) {
    CommandResult result = program.run(command.split(" "));
    assertThat(result.exitCode()).as(result.err()).isEqualTo(7);
    assertThat(result.err()).contains(reasons);
    assertNoJavaInternals(result.err());
  }

  // Behaves like a proxy without a back end.
  private static void closeEachConnection(ServerSocket listener) {
    while (!listener.isClosed()) {
      try (Socket client = listener.accept()) {
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // The client has reset the connection, or the test has ended.
      }
    }
  }

  @Test
  void routesLauncher_ofTheTar_runsThroughTheLinkThatItsUnitStarts() throws Exception {
    assertThat(program.home().resolve("systemd/bindery-routes.service"))
        .content()
        .contains("ExecStart=/usr/bin/bindery-routes\n");
    assertThat(program.home().resolve("etc/routes/default")).exists();
    assertThat(program.home().resolve("etc/routes/rt_protos")).exists();
    Path link =
        Files.createSymbolicLink(
            directory.resolve("bindery-routes"), program.binDirectory().resolve("bindery-routes"));

    assertLogsJson(
        List.of(link.toString(), "--link=2001:db8:a::1", "--server=" + closedPort),
        "Connection refused");
  }

  @Test
  void logFormatJson_eachLongRunningFeeder_printsOnlyJson() throws Exception {
    Path csv = directory.resolve("leases.csv");
    Files.write(
        csv, Files.readAllLines(program.home().resolve("sample/kea-leases6.csv")).subList(0, 3));
    Path dhcpd =
        Files.writeString(
            directory.resolve("dhcpd6.leases"), "authoring-byte-order little-endian;\n");

    assertThat(
            assertLogsJson(
                program.commandLine("feed", "kea-csv", csv.toString(), "--follow", server),
                "resynced"))
        .anyMatch(line -> line.startsWith("WARN Warning: Kea's settings are not checked"));
    assertLogsJson(
        program.commandLine("feed", "dhcpd", dhcpd.toString(), "--follow", server), "resynced");
    assertLogsJson(
        program.commandLine(
            "feed",
            "kea-ha",
            "--source=pair",
            "--kea=http://" + closedPort + "/",
            "--listen=127.0.0.1:" + Ports.of(Ports.freeBase(), 1).http(),
            "--state=" + directory.resolve("ha"),
            server),
        "listening for Kea");
  }

  /**
   * Runs a service until it has logged the text, and returns the level and message of each line.
   */
  private static List<String> assertLogsJson(List<String> command, String text) throws IOException {
    Path log = Files.createTempFile(directory, "service", ".log");
    Map<String, String> environment =
        Map.of("BINDERY_LOG_FORMAT", "json", "XDG_STATE_HOME", directory.toString());
    try (var service = new RestartableProcess("service", command, environment, log)) {
      service.start();
      service.awaitLog(text);
      assertThat(service.stop(TIMEOUT)).as(service::log).isZero();
    }
    List<String> messages = new ArrayList<>();
    for (String line : Files.readAllLines(log)) {
      assertThat(line).startsWith("{");
      JsonNode event = JSON.readTree(line);
      messages.add(event.get("level").asText() + " " + event.get("formattedMessage").asText());
    }
    assertNoJavaInternals(String.join("\n", messages));
    return messages;
  }
}
