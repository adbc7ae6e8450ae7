package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.v1.AdminGrpc;
import bindery.v1.StatusRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Plays the scenario of {@link KeaChecksLong}. */
final class KeaChecksRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String DEFAULT_FILE = "kea-leases6.csv";
  private static final String UNUSED_ADDRESS = "3fff:1:ff::1";

  private final Testbed testbed;
  private final KeaServer kea;
  private int clients;

  private KeaChecksRun(Testbed testbed, KeaServer kea) {
    this.testbed = testbed;
    this.kea = kea;
  }

  static void run(Testbed testbed) throws Exception {
    SubscriberNetwork.createPorts();
    new KeaChecksRun(testbed, testbed.start(rightConfig(false, DEFAULT_FILE))).play();
  }

  private static KeaConfig rightConfig(boolean hasBackup, String leaseFile) throws IOException {
    return SubscriberNetwork.keaConfig(hasBackup, List.of())
        .leaseFile(leaseFile, 5)
        .withoutLeaseCache();
  }

  private void play() throws Exception {
    RestartableProcess csv = startFeeder("kea1", "kea-csv", kea.leaseFile().toString(), "--follow");
    grantPrefixes();
    awaitRightSetup();

    breakSettings();
    csv.kill();
    restartNodes();
    awaitWarnings("check lease-file", "check store-extended-info");

    switchToHaFeeder();
    feedOverlappingServer();
    removeSourceOnTerminal();
  }

  private void breakSettings() throws IOException {
    kea.reload(
        SubscriberNetwork.keaConfig(false, List.of())
            .leaseFile("/var/lib/kea/other.csv", 5)
            .remove("store-extended-info"));
    awaitWarnings(
        "other.csv, but the feeder reads",
        "store-extended-info is off in all subnets",
        "the lease cache is on in 2001:db8:3::/64.");
    grantPrefixes();
    awaitWarnings("check missed-grants of feeder kea-csv");

    CommandResult found = bindery("lease", "find", UNUSED_ADDRESS);
    assertThat(found.exitCode()).isEqualTo(6);
    assertThat(found.err()).contains("fails the check lease-file");
    assertThat(bindery("lease", "history", UNUSED_ADDRESS, "--at", "now").exitCode()).isEqualTo(6);
  }

  private void restartNodes() {
    testbed.nodes().forEach(node -> node.process().kill());
    testbed.nodes().forEach(node -> node.process().start());
    testbed.cluster().awaitReady();
  }

  private void switchToHaFeeder() throws IOException {
    RestartableProcess ha = startFeeder("kea1", "kea-ha", "--kea=http://127.0.0.1:8005/");
    awaitWarnings("Kea does not load the ha hook");
    grantPrefixes();
    awaitWarnings("check missed-grants of feeder kea-ha");
    awaitWarnings("has no recent confirmation from its feeder kea-ha");

    kea.reload(rightConfig(true, "other.csv"));
    grantPrefixes();
    awaitWarnings("bindery source remove-feeder kea1 kea-csv");
    var unused = testbed.bindery("source", "remove-feeder", "kea1", "kea-csv");
    awaitRightSetup();
    assertThat(bindery("relay", "list").err()).contains("stored for 3 of 9 bindings");
    assertThat(ha.log()).contains("event=kea_check_passed check=ha-hook");
    ha.kill();
  }

  // With a new lease file, Kea grants the same prefixes again, like a server in another VRF.
  private void feedOverlappingServer() throws IOException {
    kea.reload(rightConfig(false, "vrf.csv"));
    RestartableProcess feeder = startFeeder("kea2", "kea-csv", "--follow");
    await().atMost(TIMEOUT).until(() -> feeder.log().contains("resynced"));
    grantPrefixes();
    awaitWarnings("sources kea1 and kea2 conflict over 3 leases", "one address space");
    feeder.kill(); // it would bring the source back after its removal
  }

  private void removeSourceOnTerminal() {
    assertThat(answerRemoval("n")).contains("This deletes 3 valid leases", "nothing was removed");
    assertThat(bindery("source", "list").out()).contains("kea2");
    assertThat(answerRemoval("y")).contains("[y/N]").doesNotContain("Error");
    assertThat(bindery("source", "list").out()).doesNotContain("kea2");
  }

  private String answerRemoval(String answer) {
    String command =
        String.join(" ", testbed.program().commandLine("source", "remove", "kea2"))
            + " "
            + String.join(" ", testbed.cluster().serverOptions());
    RestartableProcess terminal =
        testbed.startProcess(
            "remove-" + answer,
            List.of("sh", "-c", "echo $0 | script -qec \"$1\" /dev/null", answer, command));
    await().atMost(TIMEOUT).until(() -> !terminal.isAlive());
    return terminal.log();
  }

  private RestartableProcess startFeeder(String source, String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addAll(
        List.of(
            "--source=" + source,
            "--kea-config=" + kea.configFile(),
            "--control-socket=" + kea.controlSocket()));
    RestartableProcess feeder = testbed.addFeeder(source + "-" + arguments[0], command);
    feeder.setEnvironment(Map.of("KEA_DHCP_DATA_DIR", kea.leaseDirectory().toString()));
    feeder.start();
    return feeder;
  }

  private void grantPrefixes() throws IOException {
    for (int i = 0; i < 3; i++) {
      clients++;
      new DhcpClient(DhcpClient.numberedDuid(clients), List.of(Ia.prefix(1)))
          .send(
              RawDhcpMessage.REQUEST,
              new SubscriberLine(SubscriberNetwork.Port.FIBRE, clients).hops());
    }
  }

  private CommandResult bindery(String... arguments) {
    return testbed.cluster().run(arguments);
  }

  private void awaitRightSetup() {
    await()
        .atMost(TIMEOUT)
        .until(() -> bindery("lease", "history", UNUSED_ADDRESS, "--at", "now").exitCode() == 4);
    awaitAtEveryNode(warnings -> assertThat(warnings).doesNotContain("source"));
    assertThat(bindery("lease", "find", UNUSED_ADDRESS).exitCode()).isEqualTo(4);
  }

  private void awaitWarnings(String... texts) {
    long start = System.nanoTime();
    awaitAtEveryNode(warnings -> assertThat(warnings).contains(texts));
    System.out.printf(
        "%s: at every node after %d ms%n",
        texts[0], TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
  }

  private void awaitAtEveryNode(Consumer<String> assertion) {
    for (Node node : testbed.nodes()) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(node.apiAddress(), InsecureChannelCredentials.create()).build();
      try {
        await()
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofMillis(500))
            .untilAsserted(
                () ->
                    assertion.accept(
                        String.join(
                            "\n",
                            AdminGrpc.newBlockingStub(channel)
                                .status(StatusRequest.getDefaultInstance())
                                .getWarningsList())));
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
