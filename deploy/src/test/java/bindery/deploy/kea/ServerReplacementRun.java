package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Feeds a real dhcpd and its fixed hosts as docs/reference/servers.md says, replaces it with Kea,
 * and then moves Kea. A copy of Kea's files and a feeder without its state stand for the new host.
 *
 * <p>Fails if a route or a holder is lost, or if anything warns.
 */
final class ServerReplacementRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int CLIENTS = 200;
  private static final int RELAYS = 4;
  private static final String LINK = "2001:db8:d::1";
  private static final String KEA_ADDRESS_LEASE = "2001:db8:d::2:1";
  private static final String KEA_PREFIX = "3fff:e::";
  private static final String DHCPD_CONFIG =
      """
      option dhcp6.rapid-commit;
      subnet6 2001:db8:d::/64 {
        range6 2001:db8:d::1:0/112;
        prefix6 3fff:d:1:: 3fff:d:ff:ff00:: /56;
      }
      """;

  private final Testbed testbed;
  private final String page;
  private final Path dhcpdLeases;
  private final String servers;

  private ServerReplacementRun(Testbed testbed, String page) {
    this.testbed = testbed;
    this.page = page;
    servers = testbed.nodes().stream().map(Node::apiAddress).collect(Collectors.joining(","));
    dhcpdLeases = testbed.directory().resolve("dhcpd6.leases");
  }

  static void run(Testbed testbed) throws Exception {
    testbed.start(
        LoadNetwork.forCsvFeeder(KeaVersion.INSTALLED)
            .leaseFile(KeaConfig.LEASE_FILE, 3_600)
            .subnets(
                new KeaSubnet(20, "2001:db8:d::/64")
                    .addresses("2001:db8:d::2:0/112")
                    .prefixes("3fff:e::/32", 56)));
    new ServerReplacementRun(
            testbed, Files.readString(Path.of("..", "docs", "reference", "servers.md")))
        .play();
  }

  private void play() throws Exception {
    try (WarningMonitor monitor = WarningMonitor.start(testbed)) {
      RestartableProcess dhcpdFeeder = feedDhcpd();
      List<String> oldRoutes = routes();
      assertThat(oldRoutes).hasSize(CLIENTS + 1);
      String oldPrefix = oldRoutes.get(oldRoutes.size() - 1).split(" ", -1)[0];
      long atDhcpd = awaitCertainSecond(oldPrefix);

      RestartableProcess keaFeeder = feedKea();
      long atKea = awaitCertainSecond(KEA_PREFIX);
      String newRoute = KEA_PREFIX + "/56 via " + KEA_ADDRESS_LEASE;
      assertThat(routes()).containsAll(oldRoutes).contains(newRoute);
      assertCertain(oldPrefix, atDhcpd);
      monitor.assertNoWarnings();

      dhcpdFeeder.stop();
      runBlocks("sh retire");
      moveKea(keaFeeder);
      awaitCertainSecond(KEA_PREFIX);
      assertThat(routes()).containsExactly(newRoute);
      assertCertain(oldPrefix, atDhcpd);
      assertCertain(KEA_PREFIX, atKea);
      // The nodes rightly warn while a feeder is stopped.
      monitor.awaitNoActiveWarnings();
    }
  }

  private static String duid(int client) {
    return "0003000102005e21%04x".formatted(client);
  }

  private RestartableProcess feedDhcpd() throws IOException {
    SystemCommands.run(
        String.format(
            "unshare --net python3 src/test/resources/dhcpd/serve.py %s/usr/sbin/dhcpd %s %s %s",
            System.getenv().getOrDefault("DHCPD_ROOT", "/var/cache/bindery/dhcpd"),
            Files.writeString(testbed.directory().resolve("dhcpd6.conf"), DHCPD_CONFIG),
            Files.createFile(dhcpdLeases),
            IntStream.rangeClosed(1, CLIENTS)
                .mapToObj(ServerReplacementRun::duid)
                .collect(Collectors.joining(" "))));
    runBlocks("sh");
    RestartableProcess feeder =
        testbed.addFeeder(
            "dhcpd", List.of("dhcpd", dhcpdLeases.toString(), "--source=dhcp1", "--follow"));
    feeder.start();
    feeder.awaitLog("resynced");
    return feeder;
  }

  private RestartableProcess feedKea() throws Exception {
    Files.copy(testbed.kea().configFile(), testbed.directory().resolve("kea-dhcp6.conf"));
    runBlocks("sh import");
    RestartableProcess feeder =
        testbed.startFeeder("kea-csv", "--position=" + testbed.directory().resolve("position"));
    feeder.awaitLog("resynced");
    // The first client of dhcpd has come to Kea, and still has its old leases.
    addKeaLease("IA_NA", KEA_ADDRESS_LEASE, 128);
    addKeaLease("IA_PD", KEA_PREFIX, 56);
    try (DhcpLoadGenerator load =
        DhcpLoadGenerator.start(RELAYS, CLIENTS, CLIENTS, 1, DhcpLoadGenerator.noChecks())) {
      load.awaitExchanges(2L * CLIENTS);
      load.stop();
    }
    return feeder;
  }

  private void addKeaLease(String type, String address, int length) throws IOException {
    String lease =
        """
        { "type": "%s", "ip-address": "%s", "prefix-len": %d, "subnet-id": 20, "duid": "%s", "iaid": 7 }
        """
            .formatted(type, address, length, duid(1));
    testbed.kea().execute("lease6-add", lease);
  }

  private void moveKea(RestartableProcess feeder) throws IOException {
    assertThat(testbed.kea().process().stop()).isZero();
    feeder.stop();
    Path copy = testbed.directory().resolve("new-host");
    SystemCommands.run("cp -a /var/lib/kea " + copy);
    SystemCommands.run("mount --bind " + copy + " /var/lib/kea");
    SystemCommands.run("rm -rf " + testbed.stateDirectory());
    Files.delete(testbed.directory().resolve("position"));
    testbed.kea().start();
    feeder.start();
  }

  /** Runs the page's code blocks with this tag. */
  private void runBlocks(String tag) {
    String commands =
        Pattern.compile("(?ms)^```" + tag + "\\n(.*?)^```$")
            .matcher(page)
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining())
            .replace("/var/lib/dhcp/dhcpd6.leases", dhcpdLeases.toString());
    assertThat(commands).isNotEmpty();
    String setup =
        "exec 2>&1; cd %s; export PATH=%s:$PATH BINDERY_SERVER=%s; "
            .formatted(testbed.directory(), testbed.program().binDirectory(), servers);
    String output = SystemCommands.output(List.of("sh", "-ec", setup + commands));
    assertThat(WarningMonitor.warningsIn(output)).isEmpty();
  }

  /** Returns each prefix of the link with its next hop, sorted. */
  private List<String> routes() {
    CommandResult result =
        testbed
            .program()
            .run(
                "query",
                "link",
                LINK,
                "-o",
                "routes",
                "--interface=access",
                "--server=" + testbed.nodes().get(0).leasequeryAddress());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(WarningMonitor.warningsIn(result.err())).isEmpty();
    return result
        .out()
        .lines()
        .map(line -> line.replaceAll(".* replace | dev .*", ""))
        .sorted()
        .toList();
  }

  private long awaitCertainSecond(String lease) {
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> Instant.now().getEpochSecond(), second -> history(lease, second).exitCode() == 0);
  }

  private void assertCertain(String lease, long second) {
    CommandResult result = history(lease, second);
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
  }

  private CommandResult history(String lease, long second) {
    return testbed
        .program()
        .run("lease", "history", lease, "--at=@" + second, "--server=" + servers);
  }
}
