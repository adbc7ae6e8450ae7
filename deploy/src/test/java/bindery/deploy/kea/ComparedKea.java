package bindery.deploy.kea;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.simulator.kea.Disk;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaSettings;
import bindery.simulator.kea.Lease;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Applies each step to a {@link KeaModel} and to a real Kea 3 with the same settings. It then fails
 * unless both have the same Reply, lease file, HA updates and result of {@code lease6-get-page}.
 * Server A runs on host 1 of {@link KeaHostNamespaces}, and server B on host 2. Not thread-safe.
 */
final class ComparedKea implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Ia IA = Ia.prefix(1);
  private static final int HEARTBEAT_MILLIS = 100;
  private static final int VALID_COLUMN = 2;
  private static final int PREFERRED_COLUMN = 5;
  private static final int STATE_COLUMN = 13;
  private static final String RECLAIMED = "2";

  private final FrozenClock clock;
  private final int host;
  private final KeaModel model;
  private final KeaServer real;
  private final HttpServer backupPeer;
  private final List<JsonNode> modelUpdates = new ArrayList<>();
  private final List<JsonNode> realUpdates = new CopyOnWriteArrayList<>();

  /** Prepares both servers without starting them. The settings must have an HA relationship. */
  ComparedKea(Testbed testbed, KeaSettings settings, FrozenClock clock) throws IOException {
    this.clock = clock;
    host = hostOf(settings.ha().orElseThrow().name());
    Disk disk = new Disk(testbed.directory().resolve("model" + host), clock);
    model = new KeaModel(settings, disk, clock, clock::millis);
    model.onUpdate(update -> modelUpdates.add(update.toCommand()));
    backupPeer = HttpServer.create(new InetSocketAddress(KeaHostNamespaces.NODES_ADDRESS, 0), 0);
    backupPeer.createContext("/", this::receiveUpdate);
    backupPeer.start();
    real = testbed.addKea(realConfig());
    clock.attach(real);
  }

  private static int hostOf(String server) {
    return server.charAt(0) - 'A' + 1;
  }

  // Changes only addresses, paths and timers. The test decides when Kea reclaims leases.
  private KeaConfig realConfig() throws IOException {
    JsonNode server = model.settings().toJson(Path.of(KeaConfig.LEASE_FILE)).get("Dhcp6");
    ((ObjectNode) server.get("lease-database")).put("lfc-interval", 0);
    ((ObjectNode) server.get("expired-leases-processing"))
        .put("reclaim-timer-wait-time", 0)
        .put("flush-reclaimed-timer-wait-time", 1);
    ObjectNode ha = (ObjectNode) server.findValue("high-availability").get(0);
    ha.put("heartbeat-delay", HEARTBEAT_MILLIS);
    for (JsonNode peer : ha.get("peers")) {
      String url =
          peer.get("role").asText().equals("backup")
              ? "http://%s:%d/"
                  .formatted(KeaHostNamespaces.NODES_ADDRESS, backupPeer.getAddress().getPort())
              : HaRelationship.url(hostOf(peer.get("name").asText()));
      ((ObjectNode) peer).put("url", url);
    }
    // The model's settings must enable the relay data themselves.
    KeaConfig config = new KeaConfig(KeaVersion.SID, host).remove("store-extended-info");
    server.properties().forEach(member -> config.set(member.getKey(), member.getValue()));
    // A new DhcpClient addresses its messages to this DUID.
    return config.set(
        "server-id",
        Map.of("type", "EN", "enterprise-id", 32_473, "identifier", "0A0B0C", "persist", false));
  }

  private void receiveUpdate(HttpExchange exchange) throws IOException {
    try (exchange) {
      realUpdates.add(MAPPER.readTree(exchange.getRequestBody().readAllBytes()));
      byte[] response = "[ { \"result\": 0 } ]".getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, response.length);
      exchange.getResponseBody().write(response);
    }
  }

  KeaModel model() {
    return model;
  }

  // What clients do

  /** Asks for a prefix as a client that has none. Returns it, or {@link KeaModel#NO_HINT}. */
  @CanIgnoreReturnValue
  int request(int client, int link, int port) throws IOException {
    return grant(RawDhcpMessage.REQUEST, client, link, KeaModel.NO_HINT, port);
  }

  @CanIgnoreReturnValue
  int renew(int client, int prefix, int port) throws IOException {
    return grant(RawDhcpMessage.RENEW, client, Lease.linkOf(prefix), prefix, port);
  }

  @CanIgnoreReturnValue
  int rebind(int client, int link, int hint, int port) throws IOException {
    return grant(RawDhcpMessage.REBIND, client, link, hint, port);
  }

  private int grant(int type, int client, int link, int hint, int port) throws IOException {
    List<String> replied =
        send(type, client, link, hint, port).stream()
            .filter(lease -> lease.validSeconds() > 0)
            .map(DhcpLease::key)
            .toList();
    Optional<Integer> granted = model.grant(client, link, hint, port).map(Lease::prefix);
    assertSame();
    assertThat(granted.stream().map(prefix -> hintFor(prefix).key()))
        .as("the prefixes in the Reply")
        .containsExactlyElementsOf(replied);
    return granted.orElse(KeaModel.NO_HINT);
  }

  void release(int client, int prefix, int port) throws IOException {
    send(RawDhcpMessage.RELEASE, client, Lease.linkOf(prefix), prefix, port);
    model.release(client, prefix);
    assertSame();
  }

  private List<DhcpLease> send(int type, int number, int link, int hint, int port)
      throws IOException {
    DhcpClient client = new DhcpClient(Lease.duid(number).replace(":", ""), List.of(IA));
    RawDhcpMessage message =
        hint == KeaModel.NO_HINT
            ? client.message(type)
            : client.message(type, List.of(hintFor(hint)));
    byte[] interfaceId =
        ByteBuffer.allocate(4).put("pp".getBytes(UTF_8)).putShort((short) port).array();
    SimulatedRelayHop hop =
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress(Lease.linkAddress(link)),
            SimulatedRelayHop.parseAddress("fe80::1:" + Integer.toHexString(number)),
            RawDhcpMessage.option(RawDhcpMessage.INTERFACE_ID, interfaceId));
    return client.accept(DhcpTransport.relay(message.via(List.of(hop)), real.config().address()));
  }

  private static DhcpLease hintFor(int prefix) {
    return DhcpLease.prefixHint(IA, Lease.address(prefix), 56, 0, 0);
  }

  // What timers and operators do

  void start() {
    real.start();
    model.start();
  }

  void stop() {
    real.process().kill();
    model.stop();
  }

  void restart() throws IOException {
    stop();
    start();
    assertSame();
  }

  void configureLinks(int count) throws IOException {
    model.configureLinks(count);
    real.reload(realConfig());
    assertSame();
  }

  /**
   * Reclaims the expired leases. Without affinity, Kea's timer can delete them at any moment, so
   * this method then calls {@link #flushAfter} with one second.
   */
  void reclaim() throws IOException {
    real.reclaimExpiredLeases();
    model.reclaim();
    if (model.settings().hasAffinity()) {
      assertSame();
    } else {
      flushAfter(1);
    }
  }

  /**
   * Advances the clock, and waits until Kea's timer has deleted the reclaimed leases that are due.
   * No other lease may expire in that time, because the model would reclaim it.
   */
  void flushAfter(int seconds) throws IOException {
    clock.advance(seconds);
    model.reclaim();
    assertSame();
  }

  void wipe() throws IOException {
    real.execute("lease6-wipe", "{}");
    model.wipe();
    assertSame();
  }

  /** Returns the real server's HA state. */
  String haState() throws IOException {
    return real.command("status-get").findValue("local").get("state").asText();
  }

  // Comparing

  static ConditionFactory eventually() {
    return await()
        .atMost(Duration.ofSeconds(20))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5));
  }

  /** Fails unless the real server has done the same as the model, or does so soon. */
  void assertSame() throws IOException {
    List<String> rows = Files.readAllLines(model.leaseFile());
    List<JsonNode> updates = reparse(modelUpdates.stream());
    // Kea does not hold its Reply for a backup peer, and deletes reclaimed leases on a timer.
    eventually()
        .untilAsserted(
            () -> {
              assertSameList("the lease file", rows, realRows());
              assertSameList("the HA updates", updates, List.copyOf(realUpdates));
            });
    JsonNode page = real.command("lease6-get-page", "{ \"from\": \"start\", \"limit\": 1000 }");
    assertThat(reparse(model.leases().values().stream().map(Lease::toPageJson)))
        .as("lease6-get-page")
        .containsExactlyElementsOf(page.at("/arguments/leases"));
  }

  // Omits the common beginning, which would hide the difference in a long message.
  private static <T> void assertSameList(String what, List<T> ofModel, List<T> ofKea) {
    int same = Math.max(0, Arrays.mismatch(ofModel.toArray(), ofKea.toArray()));
    assertThat(ofModel.subList(same, ofModel.size()))
        .as("%s of the model, after %d equal entries", what, same)
        .isEqualTo(ofKea.subList(same, ofKea.size()));
  }

  // Kea keeps the preferred lifetime in the row that deletes a reclaimed lease. The model does not.
  private List<String> realRows() throws IOException {
    List<String> rows = new ArrayList<>();
    for (String row : Files.readAllLines(real.leaseFile())) {
      String[] cells = row.split(",", -1);
      if (cells.length > STATE_COLUMN
          && cells[VALID_COLUMN].equals("0")
          && cells[STATE_COLUMN].equals(RECLAIMED)) {
        cells[PREFERRED_COLUMN] = "0";
      }
      rows.add(String.join(",", cells));
    }
    return rows;
  }

  // Jackson takes an int and a long of the same value for different nodes.
  private static List<JsonNode> reparse(Stream<? extends JsonNode> nodes) throws IOException {
    return MAPPER.readerForListOf(JsonNode.class).readValue(nodes.toList().toString());
  }

  @Override
  public void close() {
    backupPeer.stop(0);
  }
}
