package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.WarningMonitor;
import bindery.deploy.kea.SubscriberNetwork.Port;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PilotPage;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.network.Haproxy;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Runs the commands of docs/pilot.md beside a real Kea. Then stops the feeder, Kea, and the nodes
 * of a cluster one by one, while many relays query through the packaged HAProxy configuration, and
 * prints the longest wait.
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
      new InetSocketAddress(KeaConfig.LOCAL_ADDRESS, 6_547);
  // Like many routers, it does not ask for the relay data.
  private static final byte[] QUERY =
      SocketRequestor.byLink(SimulatedRelayHop.parseAddress(Port.FIBRE.link), false);

  private final Testbed testbed;
  private int expectedClients = CLIENTS;

  private BesideKeaRun(Testbed testbed) {
    this.testbed = testbed;
  }

  static void run(Testbed testbed, Path document) throws Exception {
    SubscriberNetwork.createPorts();
    // The page must supply all that Bindery needs.
    KeaConfig config = SubscriberNetwork.keaConfig(false, List.of()).remove("store-extended-info");
    testbed.start(config.setAll(DocCommands.jsonBlocks(document).get(0)));
    BesideKeaRun run = new BesideKeaRun(testbed);
    run.prepareNetworkAndLeases();
    run.followPilotPage(document);
    run.stopNodesBehindHaproxy();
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
    new DhcpClient(DhcpClient.numberedDuid(number), List.of(Ia.prefix(1)))
        .send(RawDhcpMessage.REQUEST, new SubscriberLine(Port.FIBRE, number).hops());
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
        testbed.startProcess(
            "pilot",
            List.of(
                "env",
                "HOME=" + work,
                "bash",
                "-ec",
                ("cd " + work + "\n" + page.script())
                    .replace("/var/lib/kea", testbed.kea().leaseDirectory().toString())
                    .replace("/etc/kea", testbed.kea().configDirectory().toString())
                    .replace("/etc/bindery", work.toString())
                    .replace("/var/lib/bindery", work.toString())
                    .replace("--server 2001:db8:ff::1", "--server [::1]:5547")
                    .replace("dev eth0", "dev lo")));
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
    // address. The node can notice its edited file before the page has restarted it.
    assertThat(WarningMonitor.warningsIn(shell.log()))
        .allMatch(
            line ->
                line.contains(UNLISTED)
                    || line.matches(".*event=(answer_withheld|config_changed) .*"));
    assertThat(work.resolve("query.pcap")).isNotEmptyFile();
  }

  private void stopNodesBehindHaproxy() throws Exception {
    List<Node> nodes = testbed.nodes();
    testbed
        .cluster()
        .set("leasequery.requestors", List.of(RELAY_PREFIX + "/64"))
        .set("leasequery.proxies", List.of(Haproxy.SOURCE, KeaConfig.LOCAL_ADDRESS));
    nodes.forEach(Node::writeConfig); // these two options need no restart
    nodes.get(2).kill();
    nodes.get(2).set("leasequery.reads", "bounded").set("leasequery.max-staleness", "1h").start();
    RestartableProcess feeder = testbed.startFeeder("kea-csv");
    Haproxy haproxy = new Haproxy(testbed, PROXY.getPort(), RELAY_PREFIX + "/64");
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
    nodes.get(2).process().awaitLog("event=stale_read");
    testbed.kea().start();
    nodes.get(2).process().kill();
    awaitUp(haproxy, "without-quorum", 0);
    queryFromAllRelays("all nodes down");
  }

  /** Checks who answers without a feeder. Afterwards the feeder runs again, and Kea does not. */
  private void stopFeederAndKea(RestartableProcess feeder, Haproxy haproxy) throws Exception {
    await().atMost(TIMEOUT).until(() -> feeder.log().contains("resynced"));
    feeder.kill();
    testbed.bindery("settings", "set", "--source-silent-after=1s");

    // Only Kea knows this client, so the size of an answer shows who sent it.
    grantPrefix(CLIENTS + 1);
    expectedClients = CLIENTS + 1;
    awaitUp(haproxy, "leasequery", 0);
    awaitUp(haproxy, "without-quorum", 3);
    queryFromAllRelays("feeder down");

    expectedClients = CLIENTS;
    String relay = RELAY_PREFIX + "ffff";
    testbed.kea().process().signal("STOP");
    assertThatThrownBy(() -> SocketRequestor.sendFrom(relay, PROXY, QUERY))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
    assertWhole(SocketRequestor.sendFrom(relay, PROXY, QUERY));

    testbed.kea().process().kill();
    queryFromAllRelays("feeder and Kea down");

    testbed.bindery("settings", "set", "--source-silent-after=15m");
    feeder.start();
    expectedClients = CLIENTS + 1;
    awaitUp(haproxy, "leasequery", 3);
  }

  // HAProxy starts with every server up, so the first wait needs a whole answer too.
  private void awaitUp(Haproxy haproxy, String backend, int count) {
    await()
        .atMost(TIMEOUT)
        .failFast(haproxy.process()::requireAlive)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              assertWhole(SocketRequestor.sendFrom(RELAY_PREFIX + "1", PROXY, QUERY));
              assertThat(List.of("n1", "n2", "n3"))
                  .filteredOn(node -> haproxy.isUp(backend + "/" + node))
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
