package bindery.deploy.kea;

import static bindery.deploy.testbed.cluster.Cluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.KeaLeaseComparison;
import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.judge.KeaLeaseSnapshot;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Makes a real Kea lose leases twice: a few in a power cut, and then most by a return to an older
 * lease file. Each time, the nodes must keep the leases, give the advice for that size of loss, and
 * end the hold by themselves once Kea has the leases again.
 *
 * <p>Each client has one prefix, so an exchange adds one row to the lease file.
 */
final class KeaLossRun {
  private static final int FIRST_CLIENTS = 30;
  private static final int LOST_IN_POWER_CUT = 3;
  // Together more than 20 and more than half of all leases, which exceeds the limits of a sweep.
  private static final int RENEWED_AFTER_COPY = 25;
  private static final int NEW_AFTER_COPY = 10;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final byte[] RELAY_ID = HexFormat.of().parseHex("0003000102005e100001");
  private static final String WENT_BACK = "event=server_went_back";
  private static final String LEAVE_RUNNING = "Leave the DHCP server running";
  private static final String STOP_KEA = "stop Kea now";

  private final Testbed testbed;
  private final KeaServer kea;
  private final KeaLeaseJudge judge;
  private final boolean isHa;
  private final Path position;
  private final RestartableProcess feeder;
  private final List<DhcpClient> clients = new ArrayList<>();

  private KeaLossRun(Testbed testbed, String kind) {
    this.testbed = testbed;
    kea = testbed.kea();
    judge = new KeaLeaseJudge(testbed);
    isHa = kind.equals("kea-ha");
    position = testbed.directory().resolve("position");
    feeder = isHa ? testbed.startFeeder(kind) : testbed.startFeeder(kind, "--position=" + position);
  }

  static void run(Testbed testbed, String feeder, int nodes) throws IOException {
    KeaConfig config =
        LoadNetwork.keaConfig(KeaVersion.SID, 0)
            .leaseFile(KeaConfig.LEASE_FILE, 3_600)
            .withoutLeaseCache()
            .hook("lease_cmds");
    if (feeder.equals("kea-ha")) {
      config.multiThreaded().haHook(HaRelationship.feederOnly("kea1", 0).dedicatedListener(2));
    }
    testbed.addCluster(nodes).useSmallStores();
    testbed.start(config);
    KeaLossRun run = new KeaLossRun(testbed, feeder);
    run.feeder.awaitLog(run.isHa ? "event=kea_gap_closed" : "resynced");
    run.connect(FIRST_CLIENTS);
    run.cutPower();
    run.returnToOlderFile();
  }

  private void cutPower() throws IOException {
    // Updates that still wait in Kea would reach the feeder after the grants that get lost.
    var unused = awaitNodesMatchKea();
    long syncedBytes = Files.size(kea.leaseFile());
    List<DhcpClient> lost = connect(LOST_IN_POWER_CUT);
    KeaLeaseSnapshot granted = awaitNodesMatchKea();
    await("the feeder's saved state")
        .atMost(TIMEOUT)
        .ignoreException(NoSuchFileException.class)
        .until(() -> hasSavedStateOf(lost));

    feeder.kill();
    kea.process().kill();
    try (FileChannel file = FileChannel.open(kea.leaseFile(), StandardOpenOption.WRITE)) {
      file.truncate(syncedBytes);
    }
    kea.start();
    assertThat(judge.keaLeases().leases()).hasSize(FIRST_CLIENTS);
    feeder.start();

    assertThat(awaitHold(LOST_IN_POWER_CUT)).contains(LEAVE_RUNNING).doesNotContain(STOP_KEA);
    assertThat(feeder.log()).contains(WENT_BACK, "as after a power cut");
    assertNodesHave(granted);

    renew(lost);
    awaitEndOfHold();
  }

  // The feeder stops cleanly and the file is a new one, so only the older versions are evidence.
  private void returnToOlderFile() throws IOException {
    Path copy = Files.copy(kea.leaseFile(), kea.leaseDirectory().resolve("copy"));
    KeaServer.awaitNextSecond();
    renew(clients.subList(0, RENEWED_AFTER_COPY));
    connect(NEW_AFTER_COPY);
    KeaLeaseSnapshot granted = awaitNodesMatchKea();

    kea.process().stop();
    feeder.stop();
    int logLength = feeder.log().length();
    Files.move(copy, kea.leaseFile(), StandardCopyOption.ATOMIC_MOVE);
    kea.start();
    feeder.start();

    assertThat(awaitHold(RENEWED_AFTER_COPY + NEW_AFTER_COPY))
        .contains(STOP_KEA)
        .doesNotContain(LEAVE_RUNNING);
    assertThat(feeder.log().substring(logLength)).contains(WENT_BACK, "older lease file");
    assertNodesHave(granted);

    giveKeaItsLeasesBack();
    assertThat(judge.keaLeases().leases()).isEqualTo(granted.leases());
    awaitEndOfHold();
  }

  private void giveKeaItsLeasesBack() throws IOException {
    RecoverPage page = RecoverPage.read(testbed);
    kea.process().stop();
    Files.copy(kea.configFile(), testbed.directory().resolve("kea-dhcp6.conf"));
    String export = page.exportFrom(testbed.cluster().node(1).apiAddress());
    page.step("export").assertOutput(SystemCommands.output(page.shell(export)));
    DocCommands.Step load = new LeaseStorage(testbed, KeaLeaseBackend.FILE).loadStep(page.steps());
    SystemCommands.run(page.shell(load.commands()));
    kea.start();
  }

  // A feeder saves its state periodically, and finds the evidence of a power cut only there.
  private boolean hasSavedStateOf(List<DhcpClient> last) throws IOException {
    if (!isHa) {
      return Files.readAllLines(position).contains("offset " + Files.size(kea.leaseFile()));
    }
    Path file = testbed.stateDirectory().resolve("bindery/kea-ha/kea1/kea-ha/last-grants");
    List<String> saved =
        Files.readAllLines(file).stream()
            .map(line -> DhcpLease.keyOf(line.substring(0, line.indexOf(' '))))
            .toList();
    return last.stream().allMatch(client -> saved.contains(client.leases().get(0).key()));
  }

  /** Waits until this many leases are on hold, and returns what {@code bindery health} prints. */
  private String awaitHold(int leases) {
    String count = "has not reported %d of its %d live leases".formatted(leases, clients.size());
    await("the hold")
        .atMost(TIMEOUT)
        .pollInterval(POLL_INTERVAL)
        .untilAsserted(
            () -> assertThat(text(testbed.cluster().runInProcess("health"))).contains(count));
    assertThat(sources()).contains("sweep-held");
    return text(testbed.cluster().run("health"));
  }

  private void awaitEndOfHold() throws IOException {
    await("the end of the hold")
        .atMost(TIMEOUT)
        .pollInterval(POLL_INTERVAL)
        .until(() -> !sources().contains("sweep-held"));
    awaitNodesMatchKea();
  }

  // The node records the loss as a takeover, which must not look like a second host.
  private String sources() {
    String sources = testbed.bindery("source", "list").out();
    assertThat(sources).doesNotContain("stopped-guest", "duplicate-feeder");
    return sources;
  }

  private static String text(CommandResult result) {
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }

  private KeaLeaseSnapshot awaitNodesMatchKea() throws IOException {
    assertThat(judge.awaitNodesMatchKea()).isEqualTo(clients.size());
    return judge.keaLeases();
  }

  private void assertNodesHave(KeaLeaseSnapshot leases) throws IOException {
    for (Node node : testbed.nodes()) {
      KeaLeaseComparison.compare(leases, node).assertNoDifferences();
    }
  }

  private List<DhcpClient> connect(int count) throws IOException {
    List<DhcpClient> added = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      var client =
          new DhcpClient(DhcpClient.numberedDuid(clients.size()), List.of(DhcpLease.Ia.prefix(1)));
      clients.add(client);
      added.add(client);
      assertThat(client.send(RawDhcpMessage.SOLICIT, relayOf(client))).hasSize(1);
    }
    return added;
  }

  private void renew(List<DhcpClient> renewing) throws IOException {
    for (DhcpClient client : renewing) {
      List<DhcpLease> held = client.leases();
      assertThat(client.send(RawDhcpMessage.RENEW, relayOf(client))).isEqualTo(held);
    }
  }

  private List<SimulatedRelayHop> relayOf(DhcpClient client) {
    int number = clients.indexOf(client);
    return List.of(
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress(LoadNetwork.linkAddress(1)),
            SimulatedRelayHop.linkLocal(number),
            SimulatedRelayHop.options("port-" + number, "line-" + number, RELAY_ID)));
  }
}
