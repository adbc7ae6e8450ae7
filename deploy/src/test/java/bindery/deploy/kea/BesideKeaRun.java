package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.GrantLedger;
import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PilotPage;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.client.Subscriber;
import bindery.deploy.testbed.client.Subscriber.Ia;
import bindery.deploy.testbed.client.SubscriberLine;
import bindery.deploy.testbed.client.SubscriberPopulation;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.kea.SubscriberNetwork.Port;
import bindery.deploy.testbed.network.HaproxyFiles;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs the commands of docs/pilot.md beside a real Kea. Then stops the feeder, Kea, and the nodes
 * of a cluster one by one, while many relays query through the packaged HAProxy configuration, and
 * prints the longest wait.
 *
 * <p>Arguments: {@code DIRECTORY DOCUMENT}.
 */
final class BesideKeaRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CLIENTS = 200;
  private static final int RELAYS = 200;
  private static final String RELAY_PREFIX = "2001:db8:fe::";
  private static final String UNLISTED = "3fff:bad::1";
  private static final String PILOT_ROUTER = "2001:db8:ff::7";
  private static final InetSocketAddress PILOT = new InetSocketAddress("2001:db8:ff::547", 547);
  private static final InetSocketAddress PROXY =
      new InetSocketAddress(KeaTestbed.KEA_ADDRESS, 6_547);
  private static final InetSocketAddress RELEASED_PROXY =
      new InetSocketAddress(KeaTestbed.KEA_ADDRESS, 7_547);
  private static final Path RELEASED_CONFIG =
      Path.of("src/test/resources/released/haproxy-0.4.0.cfg");
  // Like many routers, it does not ask for the relay data.
  private static final byte[] QUERY =
      SocketRequestor.byLink(SimulatedRelayHop.parseAddress(Port.FIBRE.link), false);

  private final KeaTestbed testbed;
  private final Path keaHome;
  private int expectedClients = CLIENTS;

  private BesideKeaRun(KeaTestbed testbed, Path keaHome) {
    this.testbed = testbed;
    this.keaHome = keaHome;
  }

  public static void main(String[] arguments) throws Exception {
    Path home = Path.of(arguments[0], "kea");
    SubscriberNetwork.createPorts();
    String config =
        SubscriberNetwork.keaConfig(false, List.of())
            .replace(
                "\"store-extended-info\": true,",
                DocCommands.jsonBlocks(Path.of(arguments[1])).get(0));
    KeaTestbed.run(
        Path.of(arguments[0]),
        KeaProcess.onHost(0, KeaVersion.SID, config, home, Map.of()),
        testbed -> {
          BesideKeaRun run = new BesideKeaRun(testbed, home);
          run.prepareNetworkAndLeases();
          run.followPilotPage(Path.of(arguments[1]));
          run.stopNodesBehindHaproxy();
        });
  }

  private void prepareNetworkAndLeases() throws IOException {
    for (String address : List.of(UNLISTED, PILOT_ROUTER)) {
      SystemCommands.run("ip address add " + address + "/128 dev lo nodad preferred_lft 0");
    }
    SystemCommands.run("ip -6 route add local " + RELAY_PREFIX + "/64 dev lo");
    Files.writeString(Path.of("/proc/sys/net/ipv6/ip_nonlocal_bind"), "1");
    for (int number = 1; number <= CLIENTS; number++) {
      grantPrefix(number);
    }
  }

  private static void grantPrefix(int number) throws IOException {
    new Subscriber(
            SubscriberPopulation.duid(0, number),
            List.of(new Ia(RawDhcpMessage.IA_PD, 1)),
            new SubscriberLine(Port.FIBRE, number),
            new GrantLedger())
        .ask(RawDhcpMessage.REQUEST);
  }

  private void assertWhole(SocketRequestor.Answer answer) {
    assertThat(answer.finalStatus()).isZero();
    assertThat(answer.clientData())
        .hasSize(expectedClients)
        .allMatch(client -> !client.relayData().isEmpty());
  }

  private static void assertRefused(InetSocketAddress server) {
    assertThatThrownBy(() -> SocketRequestor.sendFrom(UNLISTED, server, QUERY))
        .isInstanceOf(IOException.class);
  }

  private void followPilotPage(Path document) throws IOException {
    Path work = Files.createDirectory(testbed.directory().resolve("pilot"));
    PilotPage page =
        PilotPage.read(document, step -> List.of("kea", "repeat").contains(step.target()));
    RestartableProcess shell =
        testbed.startFeeder(
            "pilot",
            List.of(
                "bash",
                "-ec",
                ("cd " + work + "\n" + page.script())
                    .replace("/var/lib/kea", keaHome.resolve("var-lib").toString())
                    .replace("/etc/kea", keaHome.resolve("etc").toString())
                    .replace("/etc/bindery", work.toString())
                    .replace("/var/lib/bindery", work.toString())
                    .replace("--server 2001:db8:ff::1", "--server [::1]:5547")
                    .replace("dev eth0", "dev lo")),
            Map.of(
                "PATH",
                testbed.program().binDirectory() + ":" + System.getenv("PATH"),
                "HOME",
                work.toString()));
    await()
        .atMost(TIMEOUT)
        .failFast(shell::requireAlive)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertRefused(PILOT);
              assertWhole(SocketRequestor.sendFrom(PILOT_ROUTER, PILOT, QUERY));
            });
    await().atMost(TIMEOUT).until(() -> !shell.isAlive());
    assertThat(shell.stop()).as(shell.log()).isZero();
    page.assertOutput(shell.log());
    // The node logs each source warning. This test itself queries too early, and from an unlisted
    // address.
    assertThat(WarningMonitor.warningsIn(shell.log()))
        .allMatch(
            line ->
                line.contains(UNLISTED)
                    || line.matches(".*event=(answer_withheld|notices_left_out) .*"));
    assertThat(work.resolve("query.pcap")).isNotEmptyFile();
  }

  private void stopNodesBehindHaproxy() throws Exception {
    List<KeaTestbedNode> nodes = testbed.nodes();
    for (KeaTestbedNode node : nodes) {
      node.editConfig(
          config ->
              config.replaceFirst(
                      "  requestors: .*",
                      "  requestors: [ { from: \""
                          + RELAY_PREFIX
                          + "/64\", always-send: [47] } ]\n  proxies: [ \"127.0.0.1\", \""
                          + KeaTestbed.KEA_ADDRESS
                          + "\" ]")
                  + (node.equals(nodes.get(2)) ? "  reads: bounded\n  max-staleness: 1h\n" : ""));
    }
    nodes.get(2).process().kill();
    nodes.get(2).process().start();
    List<String> feed =
        new ArrayList<>(
            List.of(
                "feed",
                "kea-csv",
                keaHome.resolve("var-lib/kea-leases6.csv").toString(),
                "--follow",
                "--source=kea1",
                "--kea-config=" + keaHome.resolve("etc/kea-dhcp6.conf")));
    feed.addAll(KeaTestbed.serverOptions());
    RestartableProcess feeder = testbed.startFeeder("kea-csv", feed);
    RestartableProcess haproxy =
        startHaproxy(HaproxyFiles.packagedConfig(testbed.program()), PROXY);

    awaitUp(haproxy, "leasequery", 3);
    queryFromAllRelays("all nodes up");
    stopFeederAndKea(feeder, haproxy);
    nodes.get(0).process().kill();
    awaitUp(haproxy, "leasequery", 2);
    queryFromAllRelays("Kea and one node down");
    nodes.get(1).process().kill();
    awaitUp(haproxy, "leasequery", 0);
    awaitUp(haproxy, "without-quorum", 1);
    queryFromAllRelays("Kea and two nodes down");
    assertThat(nodes.get(2).process().log()).contains("event=stale_read");
    testbed.kea().start();
    nodes.get(2).process().kill();
    awaitUp(haproxy, "without-quorum", 0);
    queryFromAllRelays("all nodes down");
  }

  /** Checks who answers without a feeder. Afterwards the feeder runs again, and Kea does not. */
  private void stopFeederAndKea(RestartableProcess feeder, RestartableProcess haproxy)
      throws Exception {
    await().atMost(TIMEOUT).until(() -> feeder.log().contains("resynced"));
    RestartableProcess released = startHaproxy(RELEASED_CONFIG, RELEASED_PROXY);
    feeder.kill();
    testbed.run("settings", "set", "--source-silent-after=1s");

    // Only Kea knows this client, so the size of an answer shows who sent it.
    grantPrefix(CLIENTS + 1);
    expectedClients = CLIENTS + 1;
    awaitUp(haproxy, "leasequery", 0);
    awaitUp(released, "leasequery", 0);
    awaitUp(haproxy, "without-quorum", 3);
    queryFromAllRelays("feeder down");

    expectedClients = CLIENTS;
    String relay = RELAY_PREFIX + "ffff";
    assertWhole(SocketRequestor.sendFrom(relay, RELEASED_PROXY, QUERY));
    testbed.kea().process().signal("STOP");
    assertThatThrownBy(() -> SocketRequestor.sendFrom(relay, PROXY, QUERY))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
    assertWhole(SocketRequestor.sendFrom(relay, PROXY, QUERY));

    testbed.kea().process().kill();
    queryFromAllRelays("feeder and Kea down");
    assertWhole(SocketRequestor.sendFrom(relay, RELEASED_PROXY, QUERY));
    released.kill();

    testbed.run("settings", "set", "--source-silent-after=15m");
    feeder.start();
    expectedClients = CLIENTS + 1;
    awaitUp(haproxy, "leasequery", 3);
  }

  private RestartableProcess startHaproxy(Path template, InetSocketAddress address)
      throws IOException {
    String config =
        HaproxyFiles.adapt(template, address.getPort(), RELAY_PREFIX + "/64", testbed.nodes());
    String name = "haproxy-" + address.getPort();
    Path file = Files.writeString(testbed.directory().resolve(name + ".cfg"), config);
    return testbed.startFeeder(name, List.of("haproxy", "-db", "-f", file.toString()), Map.of());
  }

  // HAProxy starts with every server up, so the first wait needs a whole answer too.
  private void awaitUp(RestartableProcess haproxy, String backend, int count) {
    await()
        .atMost(TIMEOUT)
        .failFast(haproxy::requireAlive)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertWhole(SocketRequestor.sendFrom(RELAY_PREFIX + "1", PROXY, QUERY));
              assertThat(List.of("n1", "n2", "n3"))
                  .filteredOn(node -> HaproxyFiles.isUp(haproxy, backend + "/" + node))
                  .hasSize(count);
            });
  }

  private void queryFromAllRelays(String state) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(RELAYS);
    List<Future<SocketRequestor.Answer>> answers = new ArrayList<>();
    long start = System.nanoTime();
    for (int relay = 1; relay <= RELAYS; relay++) {
      String address = RELAY_PREFIX + Integer.toHexString(relay);
      answers.add(threads.submit(() -> SocketRequestor.sendFrom(address, PROXY, QUERY)));
    }
    threads.shutdown();
    assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    System.out.printf(
        "%s: %d relays answered after %d ms%n",
        state, RELAYS, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
    for (Future<SocketRequestor.Answer> answer : answers) {
      assertWhole(answer.get());
    }
    assertRefused(PROXY);
  }
}
