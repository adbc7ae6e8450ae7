package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedDhcpClient;
import bindery.deploy.testbed.client.SimulatedDhcpClient.Lease;
import bindery.deploy.testbed.cluster.FedNode;
import bindery.deploy.testbed.kea.KeaProcess;
import bindery.deploy.testbed.kea.KeaTestConfig;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Deletes a real Kea's lease file, renumbers its subnets, and gives it its leases back with the
 * commands of docs/operate.md: first from the cluster, and then from a snapshot. Kea must then list
 * the same leases as before, and serve old and new clients correctly.
 *
 * <p>Arguments: {@code DIRECTORY DOCUMENT SUITE FEEDER LEASES}.
 */
final class LostLeaseFileRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final int DHCP_PORT = 547;
  private static final InetSocketAddress SERVER =
      new InetSocketAddress(KeaTestbed.KEA_ADDRESS, DHCP_PORT);
  private static final int RETRANSMIT_MILLIS = 1_000;
  private static final int SAMPLES = 200;
  private static final int CLIENTS_AT_ONCE = 32;
  private static final int REPLY_OCTETS_MAX = 4_096;
  private static final String NEW_ID_PREFIX = "7";

  private final Path directory;
  private final List<DocCommands.Step> runbook;
  private final PackagedProgram program;
  private final KeaProcess kea;
  private final DatagramSocket relay;
  private final Path config;
  private final Path leaseDirectory;
  private final List<SimulatedDhcpClient> clients = new ArrayList<>();
  private final Set<String> granted = new HashSet<>();
  private int transaction;

  private LostLeaseFileRun(Path directory, Path document, KeaProcess kea, DatagramSocket relay)
      throws Exception {
    this.directory = directory;
    this.kea = kea;
    this.relay = relay;
    runbook = DocCommands.read(document);
    program = PackagedProgram.unpack(directory);
    config = directory.resolve("kea/etc/kea-dhcp6.conf");
    leaseDirectory = directory.resolve("kea/var-lib");
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    KeaVersion version = KeaVersion.of(arguments[2]);
    boolean isHa = arguments[3].equals("kea-ha");
    for (String address : List.of(KeaTestbed.KEA_ADDRESS, DhcpLoadGenerator.relayAddress(0))) {
      SystemCommands.run("ip address add " + address + "/128 dev lo nodad");
    }
    try (KeaProcess kea =
            KeaProcess.onHost(
                0, version, config(version, isHa), directory.resolve("kea"), Map.of());
        var relay =
            new DatagramSocket(
                new InetSocketAddress(DhcpLoadGenerator.relayAddress(0), DHCP_PORT))) {
      relay.setSoTimeout(RETRANSMIT_MILLIS);
      new LostLeaseFileRun(directory, Path.of(arguments[1]), kea, relay)
          .run(isHa, Integer.parseInt(arguments[4]));
    }
  }

  private static String config(KeaVersion version, boolean isHa) throws IOException {
    Path hooks = version.hooksDirectory();
    String lines =
        """
        "store-extended-info": true, "cache-max-age": 0,
        "hooks-libraries": [ { "library": "%s/libdhcp_lease_cmds.so" } %s ],
        """
            .formatted(hooks, isHa ? SubscriberNetwork.HA_HOOK.formatted(hooks) : "");
    return KeaTestConfig.build(lines)
        .replace("INFO", "WARN")
        .replace("\"lfc-interval\": 5", "\"lfc-interval\": 3600")
        .replace("\"valid-lifetime\": 20,", "\"valid-lifetime\": 7200,");
  }

  private void run(boolean isHa, int leases) throws Exception {
    kea.start();
    addLeaseWithHostname(); // before the first resync, because Kea sends no update for a command
    List<String> feed =
        new ArrayList<>(
            isHa
                ? List.of("kea-ha", "--kea=http://127.0.0.1:8005/")
                : List.of("kea-csv", leaseDirectory + "/kea-leases6.csv", "--follow"));
    feed.addAll(
        List.of(
            "--kea-config=" + config, "--control-socket=" + directory.resolve("kea/run/control")));
    try (FedNode node = new FedNode(program, directory, 15_470, feed)) {
      try {
        await().atMost(TIMEOUT).until(() -> node.resyncs() > 0);
        while (granted.size() < leases) {
          connectNewClients();
        }
        restoreFromCluster(node);
        restoreFromSnapshot(node);
        BackupCheck.run(program, directory, node.apiAddress());
      } catch (AssertionError | RuntimeException e) {
        System.err.println(node.feeder().logTail() + kea.process().logTail());
        throw e;
      }
    }
  }

  private void restoreFromCluster(FedNode node) throws IOException {
    awaitAllLeases(node);
    Map<String, String> expected =
        keaLeases(
            lease ->
                lease.put("subnet-id", Integer.parseInt(NEW_ID_PREFIX + lease.get("subnet-id"))));
    kea.process().stop();
    SystemCommands.run("find " + leaseDirectory + " -type f -delete");
    Files.writeString(
        config, Files.readString(config).replace("\"id\": ", "\"id\": " + NEW_ID_PREFIX));
    Files.copy(config, directory.resolve("kea-dhcp6.conf"));
    kea.start();
    await("the hold").atMost(TIMEOUT).until(() -> isHeld(node));

    exportAndLoad(node.apiAddress());

    assertSame(keaLeases(lease -> {}), expected);
    checkClients();
    await("the end of the hold").atMost(TIMEOUT).until(() -> !isHeld(node));
    awaitAllLeases(node);
  }

  private void restoreFromSnapshot(FedNode node) throws IOException {
    // The temporary node may add the snapshot's age to all times.
    Consumer<ObjectNode> withoutTime = lease -> lease.remove("cltt");
    Map<String, String> expected = keaLeases(withoutTime);
    SystemCommands.run(
        shell("bindery snapshot save bindery.snapshot --server " + node.apiAddress()));
    List<String> command =
        shell(step("temporary").commands().replace("bindery node", "exec bindery node"));
    try (var temporary =
        new RestartableProcess(
            "temporary", command, Map.of(), directory.resolve("temporary.log"))) {
      temporary.start();
      temporary.awaitLog("event=ready");
      exportAndLoad("127.0.0.1");
    }
    assertSame(keaLeases(withoutTime), expected);
    checkClients();
    awaitAllLeases(node);
  }

  private void exportAndLoad(String api) {
    kea.process().stop();
    DocCommands.Step export = step("export");
    String command = export.commands().strip().replace("--server n1", "--server " + api);
    String output = SystemCommands.output(shell(command + " || [ $? = 6 ]"));
    System.out.println(output);
    export.assertOutput(output);
    SystemCommands.run(
        shell(step("kea").commands().replace("/var/lib/kea", leaseDirectory.toString())));
    kea.start();
  }

  private DocCommands.Step step(String target) {
    return runbook.stream().filter(step -> step.target().equals(target)).findFirst().orElseThrow();
  }

  private List<String> shell(String commands) {
    return List.of(
        "sh",
        "-ec",
        "exec 2>&1; cd %s; PATH=%s:$PATH; %s"
            .formatted(directory, program.binDirectory(), commands));
  }

  private static boolean isHeld(FedNode node) {
    return node.sourceWarnings().stream().anyMatch(warning -> warning.contains("accept-sweep"));
  }

  private void awaitAllLeases(FedNode node) {
    List<String> export =
        shell("bindery lease export --server " + node.apiAddress() + " >/dev/null || :");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(SystemCommands.output(export))
                    .contains("exported " + granted.size() + " leases"));
  }

  private void addLeaseWithHostname() throws IOException {
    String lease =
        """
        { "ip-address": "2001:db8:a:2::1", "duid": "00:04:01:02", "iaid": 4294967295, "hostname": "a,b&c.example" }
        """;
    JsonNode response = kea.command("lease6-add", lease);
    assertThat(response.get("result").asInt()).as(response.toString()).isZero();
    granted.add("the lease with a host name");
  }

  // New clients come first: a Kea without leases would give them the first prefixes of its pools.
  private void checkClients() throws IOException {
    connectNewClients();
    // An odd step visits every link.
    for (int i = 0; i < clients.size(); i += (clients.size() / SAMPLES) | 1) {
      SimulatedDhcpClient client = clients.get(i);
      List<Lease> held = client.heldLeases();
      assertThat(exchange(client, client.buildMessage(RawDhcpMessage.RENEW, ++transaction, held)))
          .as("renewal of client %d", i)
          .containsExactlyInAnyOrderElementsOf(held);
    }
  }

  private void connectNewClients() throws IOException {
    Map<Integer, SimulatedDhcpClient> waiting = new TreeMap<>();
    while (waiting.size() < CLIENTS_AT_ONCE) {
      SimulatedDhcpClient client = SimulatedDhcpClient.of(clients.size());
      clients.add(client);
      waiting.put(++transaction, client);
      byte[] solicit = client.buildSolicit(transaction);
      relay.send(new DatagramPacket(solicit, solicit.length, SERVER));
    }
    List<byte[]> replies = receiveReplies();
    for (var entry : waiting.entrySet()) {
      SimulatedDhcpClient client = entry.getValue();
      Optional<List<Lease>> replied =
          replies.stream()
              .map(reply -> RawDhcpMessage.replyOptions(entry.getKey(), reply))
              .filter(options -> !options.isEmpty())
              .findFirst()
              .map(client::applyReply);
      List<Lease> leases =
          replied.isPresent()
              ? replied.get()
              : exchange(client, client.buildSolicit(++transaction));
      assertThat(leases).isNotEmpty();
      leases.forEach(
          lease -> assertThat(granted.add(lease.key())).as("%s was free", lease.key()).isTrue());
    }
  }

  private List<byte[]> receiveReplies() throws IOException {
    List<byte[]> replies = new ArrayList<>();
    try {
      while (replies.size() < CLIENTS_AT_ONCE) {
        DatagramPacket packet = new DatagramPacket(new byte[REPLY_OCTETS_MAX], REPLY_OCTETS_MAX);
        relay.receive(packet);
        replies.add(Arrays.copyOf(packet.getData(), packet.getLength()));
      }
    } catch (SocketTimeoutException e) {
      // The remaining clients solicit again.
    }
    return replies;
  }

  private List<Lease> exchange(SimulatedDhcpClient client, byte[] message) throws IOException {
    return client.applyReply(DhcpTransport.exchange(relay, SERVER, transaction, message));
  }

  /** Returns the JSON of each of Kea's leases after an edit, by address. */
  private Map<String, String> keaLeases(Consumer<ObjectNode> edit) throws IOException {
    Map<String, String> leases = new HashMap<>();
    String last = "start";
    int count;
    do {
      count = leases.size();
      String page = "{ \"from\": \"%s\", \"limit\": 2000 }".formatted(last);
      for (JsonNode lease : kea.command("lease6-get-page", page).at("/arguments/leases")) {
        last = lease.get("ip-address").asText();
        edit.accept((ObjectNode) lease);
        leases.put(last, lease.toString());
      }
    } while (leases.size() > count);
    assertThat(count).as("leases in Kea").isEqualTo(granted.size());
    return leases;
  }

  // One at a time, so that a failure does not print all leases.
  private static void assertSame(Map<String, String> actual, Map<String, String> expected) {
    expected.forEach((address, lease) -> assertThat(actual.get(address)).isEqualTo(lease));
  }
}
