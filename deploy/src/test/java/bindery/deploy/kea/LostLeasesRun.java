package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadClient;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.SocketRequestor;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Deletes a real Kea's leases from its file or database, renumbers its subnets, and gives it its
 * leases back with the commands of docs/recover.md: first from the cluster, and for a file also
 * from a snapshot. Kea must then list the same leases as before, and serve old and new clients
 * correctly.
 */
final class LostLeasesRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(1);
  private static final int SAMPLES = 200;
  private static final long INFINITE = 0xffff_ffffL;
  private static final int CLIENTS_AT_ONCE = 32;
  private static final String EAST_RELAY_ID = "0003000102005e100001";
  private static final String NEW_ID_PREFIX = "7";

  private final Path directory;
  private final RecoverPage page;
  private final PackagedProgram program;
  private final KeaServer kea;
  private final DhcpTransport relay;
  private final Testbed testbed;
  private final LeaseStorage storage;
  private final List<LoadClient> clients = new ArrayList<>();
  private final Set<String> granted = new HashSet<>();

  private LostLeasesRun(Testbed testbed, KeaLeaseBackend backend, DhcpTransport relay)
      throws IOException {
    this.testbed = testbed;
    this.relay = relay;
    directory = testbed.directory();
    program = testbed.program();
    kea = testbed.kea();
    storage = new LeaseStorage(testbed, backend);
    page = RecoverPage.read(testbed);
  }

  static void run(
      Testbed testbed, KeaVersion version, KeaLeaseBackend backend, String feeder, int leases)
      throws Exception {
    KeaConfig config = config(version, feeder.equals("kea-ha"));
    if (backend != KeaLeaseBackend.FILE) {
      startDatabase(testbed, backend, config);
    }
    testbed.addKea(config).start();
    try (DhcpTransport relay = DhcpTransport.ofRelay(0, List.of(KeaConfig.LOCAL_ADDRESS))) {
      new LostLeasesRun(testbed, backend, relay).play(feeder, leases);
    }
  }

  private static void startDatabase(Testbed testbed, KeaLeaseBackend backend, KeaConfig config)
      throws IOException {
    KeaHostNamespaces.create(0); // adds only the database's address
    backend.start(testbed, config.version());
    config.set("lease-database", backend.keaSettings(0));
    // A database stores the expiry of an infinite lease differently.
    config.editSubnets(
        subnet -> {
          if (subnet.get("id").asLong() == LoadNetwork.SHORT_LIFETIME_SUBNET) {
            subnet.put("valid-lifetime", INFINITE);
          }
        });
    if (config.version().hasDatabaseHook()) {
      config.hook(backend.driver()).leasequeryHook();
    }
  }

  private static KeaConfig config(KeaVersion version, boolean isHa) throws IOException {
    KeaConfig config =
        LoadNetwork.keaConfig(version, 0)
            .withoutLeaseCache()
            .hook("lease_cmds")
            .remove("loggers")
            .log("WARN", "kea-dhcp6")
            .leaseFile(KeaConfig.LEASE_FILE, 3_600)
            .editSubnets(
                subnet -> {
                  if (subnet.get("id").asLong() == LoadNetwork.SHORT_LIFETIME_SUBNET) {
                    subnet.put("valid-lifetime", 7_200);
                  }
                });
    return isHa
        ? config.multiThreaded().haHook(HaRelationship.feederOnly("kea1", 0).dedicatedListener(2))
        : config;
  }

  private void play(String feeder, int leases) throws Exception {
    addLeaseWithHostname(); // before the first resync, because Kea sends no update for a command
    FedNode node = new FedNode(testbed, feeder);
    await().atMost(TIMEOUT).until(() -> node.resyncs() > 0);
    while (granted.size() < leases) {
      connectNewClients();
    }
    restoreFromCluster(node);
    if (!storage.isDatabase()) {
      restoreFromSnapshot(node);
      BackupCheck.run(program, directory, node.apiAddress());
    }
  }

  private void restoreFromCluster(FedNode node) throws IOException {
    awaitAllLeases(node);
    Map<String, String> expected =
        keaLeases(
            lease ->
                lease.put("subnet-id", Integer.parseInt(NEW_ID_PREFIX + lease.get("subnet-id"))));
    kea.process().stop();
    SystemCommands.run(page.shell(storage.deleteCommand()));
    kea.saveConfig(
        kea.config()
            .editSubnets(
                subnet -> subnet.put("id", Integer.parseInt(NEW_ID_PREFIX + subnet.get("id")))));
    Files.copy(kea.configFile(), directory.resolve("kea-dhcp6.conf"));
    kea.start();
    await("the hold").atMost(TIMEOUT).until(() -> isHeld(node));

    exportAndLoad(page.exportFrom(node.apiAddress()));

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
        page.shell("bindery snapshot save bindery.snapshot --server " + node.apiAddress()));
    exportAndLoad(
        page.step("rehearsal")
            .commands()
            .replace("bindery status --server 127.0.0.1", page.exportCommand("temporary")));
    assertSame(keaLeases(withoutTime), expected);
    checkClients();
    awaitAllLeases(node);
  }

  private void exportAndLoad(String commands) throws IOException {
    kea.process().stop();
    String output = SystemCommands.output(page.shell(commands));
    System.out.println(output);
    page.step("export").assertOutput(output);
    DocCommands.Step load = storage.loadStep(page.steps());
    load.assertOutput(SystemCommands.output(page.shell(load.commands())));
    if (storage.isDatabase()) {
      SystemCommands.run(page.shell(load.commands())); // now it replaces existing rows
      checkDamagedExports(load);
    }
    kea.start();
    if (storage.isDatabase() && kea.config().version().hasDatabaseHook()) {
      checkKeasOwnLeasequery();
    }
  }

  // The later comparison of Kea's leases shows that these files have changed nothing.
  private void checkDamagedExports(DocCommands.Step load) {
    for (String damage : List.of("truncate -s -10", "sed -i 1q", "rm")) {
      SystemCommands.run(page.shell(damage + " leases6.csv; ! " + load.commands()));
    }
  }

  private void checkKeasOwnLeasequery() throws IOException {
    assertThat(kea.command("extended-info6-upgrade").path("result").asInt(-1)).isZero();
    SocketRequestor.Answer answer =
        SocketRequestor.send(
            new InetSocketAddress(kea.config().leasequeryHost(), KeaConfig.LEASEQUERY_PORT),
            SocketRequestor.byRelay(
                HexFormat.of().parseHex(EAST_RELAY_ID), new byte[16], /* relayData= */ true),
            (int) TIMEOUT.toMillis(),
            (int) TIMEOUT.toMillis());
    assertThat(answer.clientData().stream().map(ParsedClientData::client).distinct().count())
        .as("clients of the east relay")
        .isEqualTo(clients.size() / 2);
  }

  private static boolean isHeld(FedNode node) {
    return node.sourceWarnings().stream().anyMatch(warning -> warning.contains("accept-sweep"));
  }

  private void awaitAllLeases(FedNode node) {
    List<String> export =
        page.shell("bindery lease export --server " + node.apiAddress() + " >/dev/null || :");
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
        { "ip-address": "2001:db8:a:2::1", "duid": "00:04:01:02", "iaid": 4294967295, "pool-id": 5,
          "hostname": "a,b&c'd.example" }
        """;
    kea.execute("lease6-add", lease);
    granted.add("the lease with a host name");
  }

  // New clients come first: a Kea without leases would give them the first prefixes of its pools.
  private void checkClients() throws IOException {
    connectNewClients();
    // An odd step visits every link.
    int step = storage.isDatabase() ? 1 : (clients.size() / SAMPLES) | 1;
    for (int i = 0; i < clients.size(); i += step) {
      LoadClient client = clients.get(i);
      List<DhcpLease> held = client.dhcp().leases();
      assertThat(exchange(client, client.buildMessage(RawDhcpMessage.RENEW, held)))
          .as("renewal of client %d", i)
          .containsExactlyInAnyOrderElementsOf(held);
    }
  }

  private void connectNewClients() throws IOException {
    List<LoadClient> batch =
        IntStream.range(clients.size(), clients.size() + CLIENTS_AT_ONCE)
            .mapToObj(LostLeasesRun::newClient)
            .toList();
    clients.addAll(batch);
    List<List<RawDhcpOption>> replies =
        relay.sendOnce(batch.stream().map(LoadClient::buildSolicit).toList(), BATCH_TIMEOUT);
    for (int i = 0; i < batch.size(); i++) {
      LoadClient client = batch.get(i);
      List<DhcpLease> leases =
          replies.get(i).isEmpty()
              ? exchange(client, client.buildSolicit())
              : client.applyReply(replies.get(i));
      assertThat(leases).isNotEmpty();
      leases.forEach(
          lease -> assertThat(granted.add(lease.key())).as("%s was free", lease.key()).isTrue());
    }
  }

  // A database must also take a DUID without a MAC address, a long DUID and a large IAID.
  private static LoadClient newClient(int number) {
    return switch (number % 7) {
      case 1 -> new LoadClient(number, "0004%032x".formatted(number), 1);
      case 2 -> new LoadClient(number, "000200007ed9%0200x".formatted(number), 1);
      case 3 -> new LoadClient(number, DhcpClient.numberedDuid(number), Integer.MIN_VALUE + number);
      default -> new LoadClient(number);
    };
  }

  private List<DhcpLease> exchange(LoadClient client, RawDhcpMessage message) throws IOException {
    return client.applyReply(relay.exchange(message));
  }

  /** Returns the JSON of each of Kea's leases after an edit, by address. */
  private Map<String, String> keaLeases(Consumer<ObjectNode> edit) throws IOException {
    Map<String, String> leases = new HashMap<>();
    String last = "start";
    int count;
    do {
      count = leases.size();
      String range = "{ \"from\": \"%s\", \"limit\": 2000 }".formatted(last);
      for (JsonNode lease : kea.command("lease6-get-page", range).at("/arguments/leases")) {
        last = lease.get("ip-address").asText();
        edit.accept((ObjectNode) lease);
        if (storage.isDatabase()) {
          normalizeRelays((ObjectNode) lease);
        }
        leases.put(last, lease.toString());
      }
    } while (leases.size() > count);
    assertThat(count).as("leases in Kea").isEqualTo(granted.size());
    return leases;
  }

  // Kea converts the export's older format of the relay data only when it loads a file.
  private static void normalizeRelays(ObjectNode lease) {
    JsonNode context = lease.at("/user-context/ISC");
    JsonNode relays = context.path(context.has("relay-info") ? "relay-info" : "relays");
    relays.forEach(relay -> ((ObjectNode) relay).remove(List.of("relay-id", "remote-id")));
    lease.set("user-context", relays);
  }

  // One at a time, so that a failure does not print all leases.
  private static void assertSame(Map<String, String> actual, Map<String, String> expected) {
    expected.forEach((address, lease) -> assertThat(actual.get(address)).isEqualTo(lease));
  }
}
