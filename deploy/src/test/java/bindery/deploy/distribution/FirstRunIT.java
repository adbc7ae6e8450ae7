package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the README and of the examples from the package, against {@code bindery
 * dev}. The README's commands load the sample and kill the leader, n1.
 *
 * <p>With {@code -Dpages.write=true}, it also writes the README's picture.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("main-path")
final class FirstRunIT {
  private static final Pattern DEV_PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)154\\d\\d");
  private static final String EAST = "0003000102005e100001";
  private static final String WEST = "000200007ed977657374";
  private static final String CAMPUS = "000100012c00000002005e100003";
  private static final String LONG_DUID = "0004002ac776dceb8c026743be95cd3eb46d";

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  private static RestartableProcess dev;
  private static int basePort;

  @BeforeAll
  static void runTheReadme() throws Exception {
    program = PackagedProgram.unpack(directory);
    basePort = Ports.freeBase();
    dev =
        program.start(
            directory.resolve("dev.log"),
            Map.of(),
            "dev",
            "--dir=" + directory.resolve("bindery-dev"),
            "--base-port=" + basePort);
    dev.awaitLog("Stop: Ctrl-C");
    // A quick build packages no README. Its first block unpacks the tar and starts bindery dev.
    String readme = Files.readString(Path.of("../README.md"));
    Path steps = directory.resolve("steps.md");
    Files.writeString(steps, readme.substring(readme.indexOf("```sh local")));
    run(steps, program.home());
    dev.awaitLog("to restart it");
  }

  @AfterAll
  static void stop() {
    dev.stop();
  }

  private static void run(Path document, Path workingDirectory) throws IOException {
    for (DocCommands.Step step : DocCommands.read(document)) {
      String commands =
          DEV_PORT
              .matcher(step.commands())
              .replaceAll(
                  port ->
                      String.valueOf(Integer.parseInt(port.group()) - Ports.DEV_BASE + basePort));
      try (RestartableProcess shell = startShell(workingDirectory, commands)) {
        assertThat(shell.awaitExit(Cluster.TIMEOUT)).as(shell.log()).isZero();
        step.assertOutput(shell.log());
      }
    }
  }

  private static RestartableProcess startShell(Path workingDirectory, String commands)
      throws IOException {
    RestartableProcess shell =
        new RestartableProcess(
            "shell",
            List.of("bash", "-eo", "pipefail", "-c", "cd " + workingDirectory + "\n" + commands),
            Map.of("HOME", directory.toString()),
            Files.createTempFile(directory, "shell", ".log"));
    shell.start();
    return shell;
  }

  @Test
  @Order(2) // the picture shows only the sample
  void examples_runAsPrinted_andTheFeederEndsQuietlyAtCtrlC() throws Exception {
    Path examples = program.home().resolve("examples");
    String api = "127.0.0.1:" + Ports.of(basePort, 2).api();

    run(examples.resolve("README.md"), examples);

    assertThat(program.runSuccessfully("lease", "find", "3fff:0:100::/56", "--server", api).out())
        .contains("0003000102005e20000b");
    // A test that runs in the background inherits an ignored SIGINT.
    try (RestartableProcess feeder =
        startShell(
            examples,
            "touch events; exec env --default-signal=INT /usr/bin/python3 feeder.py --source dhcp1"
                + " --state feeder.state --held leases --events events --follow --node "
                + api)) {
      feeder.awaitLog("session opened");
      feeder.signal("INT");

      assertThat(feeder.awaitExit(Cluster.TIMEOUT)).isEqualTo(130);
      assertThat(feeder.log()).doesNotContain("Traceback");
    }
  }

  private static void queryAsRouter(String address, int node, String relayId) throws IOException {
    SocketRequestor.Answer answer =
        SocketRequestor.sendFrom(
            address,
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Ports.of(basePort, node).leasequery()),
            SocketRequestor.byRelay(HexFormat.of().parseHex(relayId), new byte[16], true));
    assertThat(answer.clientData()).isNotEmpty();
  }

  @Test
  @Order(1)
  void console_showsTheRoutersFirst_andTheImport_andOpensARelaysLeases() throws Exception {
    // The first router has the address of the README's query, and so replaces its row.
    queryAsRouter("127.0.0.1", 2, CAMPUS);
    queryAsRouter("127.0.0.2", 3, WEST);
    queryAsRouter("127.0.0.3", 2, EAST);
    String url = "http://127.0.0.1:" + Ports.of(basePort, 2).http() + "/";
    try (BrowserTab tab = BrowserTab.open(directory.resolve("browser"), url)) {
      tab.setScreen(1_280, /* isDark= */ false);

      tab.awaitText("#state", "Cluster degraded", "2 of 3", "Not arriving", "Only imports");
      tab.awaitText("#queries", EAST, WEST, CAMPUS, "answered", "3,516");
      assertThat(tab.text("#totals")).containsPattern("Leader\\s+n[23]");
      tab.awaitTrue(
          "document.getElementById('queries').getBoundingClientRect().bottom < innerHeight");
      tab.awaitText("#sources tbody tr", "kea", "imported", "No feeder is running.");
      if (Boolean.getBoolean("pages.write")) {
        tab.screenshot(Path.of("../docs/console-failover.png"), "#members");
      }

      tab.evaluate("document.querySelector('#relays a[href*=\"" + CAMPUS + "\"]').focus()");
      tab.pressEnter();

      tab.awaitText("#search-status", "leases for", CAMPUS);
      tab.awaitText("#search-results", "campus", "2001:db8:cc::1");
      tab.awaitTrue("document.getElementById('search-title').getBoundingClientRect().top >= 0");
      checkAllLeasesOfTheRelay(tab);

      tab.evaluate("history.go(-2)");
      tab.awaitTrue("!document.querySelector('#search table')");
      checkFilters(tab);
      checkPhone(tab);
      assertThat(tab.errors()).isEmpty();
    }
  }

  private static void checkPhone(BrowserTab tab) throws Exception {
    tab.setScreen(360, /* isDark= */ false);
    tab.awaitTrue("innerWidth == 360");
    tab.evaluate("scrollTo(0, 0)");
    tab.awaitTrue("document.getElementById('totals').getBoundingClientRect().bottom < 560");
    tab.awaitTrue(
        "[...document.querySelectorAll('nav a')].every(a => Math.min(a.offsetWidth, a.offsetHeight) >= 44)");
    assertThat(tab.text("#search-hint")).contains("MAC", "time");

    tab.type("#search-value", LONG_DUID);
    tab.pressEnter();
    tab.awaitText("#timeline-table", LONG_DUID);
    tab.screenshot(Path.of("target", "console-first-360.png"), "#search");
    tab.awaitTrue(
        "[...document.querySelectorAll('html, :has(> table)')].every(box => box.scrollWidth <= box.clientWidth)");
  }

  private static void checkFilters(BrowserTab tab) throws Exception {
    tab.type("#relays input", "00:03:00:01:02:00:5E:10:00:01");
    assertThat(tab.text("#relays .content")).contains(EAST).doesNotContain(WEST);
    for (String shown : List.of("3,516", tab.text("#queries time"), "n2, TCP")) {
      tab.type("#queries input", shown);
      assertThat(tab.text("#queries table")).contains(shown);
    }
  }

  private static void checkAllLeasesOfTheRelay(BrowserTab tab) throws Exception {
    tab.awaitText("#search-status", "The first 1,000 leases", "Show up to 10,000");

    tab.evaluate("document.querySelector('#search-status button').click()");

    tab.awaitTrue("document.querySelectorAll('#search-results tbody tr').length > 1000");
    assertThat(tab.text("#search-status")).contains("leases for").doesNotContain("The first");
  }
}
