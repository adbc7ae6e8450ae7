package bindery.deploy.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.LookupClient;
import bindery.apiclient.ServerList;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.model.HostPort;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Moves clients between every two kinds of access by Request, with the binding variables of
 * docs/kea.md. Both feeders must then supply exactly the relay data that the relays sent.
 */
final class KeaVariablesRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final HexFormat HEX = HexFormat.of();
  private static final int CLIENTS = Access.values().length * Access.values().length;

  private enum Access {
    ONE_RELAY,
    TWO_RELAYS,
    LDRA
  }

  private final List<FedNode> nodes;
  private final Map<String, String> sentRelayData = new TreeMap<>();

  private KeaVariablesRun(List<FedNode> nodes) {
    this.nodes = nodes;
  }

  static void run(Testbed testbed, Path document) throws Exception {
    KeaServer kea = testbed.addKea(config(DocCommands.keaSettings(document, "3.0").get(0)));
    kea.start();
    FedNode csv = new FedNode(testbed, "kea-csv");
    FedNode ha = new FedNode(testbed, "kea-ha");
    await().atMost(TIMEOUT).until(() -> csv.resyncs() > 0 && ha.resyncs() > 0);
    KeaVariablesRun run = new KeaVariablesRun(List.of(csv, ha));
    run.moveByRequest();
    kea.reload(config("\"hooks-libraries\": [ { \"library\": \"libdhcp_lease_cmds.so\" } ]"));
    run.moveByRenewal();
  }

  private static KeaConfig config(String settings) throws IOException {
    return new KeaConfig(KeaVersion.SID)
        .withoutLeaseCache()
        .setAll(settings)
        .haHookToFeeder()
        .subnets(new KeaSubnet(1, "2001:db8:1::/64").prefixes("3fff:1::/40", 56));
  }

  private void moveByRequest() throws Exception {
    Access[] kinds = Access.values();
    for (int client = 0; client < CLIENTS; client++) {
      send(RawDhcpMessage.REQUEST, client, kinds[client / kinds.length], 1);
    }
    await().atMost(TIMEOUT).untilAsserted(this::assertAnswers);
    KeaServer.awaitNextSecond();
    for (int client = 0; client < CLIENTS; client++) {
      send(RawDhcpMessage.REQUEST, client, kinds[client % kinds.length], 2);
    }
    await().atMost(TIMEOUT).untilAsserted(this::assertAnswers);

    for (FedNode node : nodes) {
      long resyncs = node.resyncs();
      node.feeder().reload();
      await().atMost(TIMEOUT).until(() -> node.resyncs() > resyncs);
    }
    for (FedNode node : nodes) {
      try (ServerList api = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
        LookupClient lookups = new LookupClient(api, TIMEOUT);
        await().atMost(TIMEOUT).untilAsserted(() -> assertHistory(lookups));
      }
      assertThat(node.sourceWarnings()).isEmpty();
    }
    assertAnswers();
  }

  // The leases still have the values of the removed variables, which name the second line.
  private void moveByRenewal() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              for (int client = 0; client < CLIENTS; client++) {
                send(RawDhcpMessage.RENEW, client, Access.ONE_RELAY, 3);
              }
              assertAnswers();
            });
  }

  private void send(int type, int client, Access access, int line) throws IOException {
    String duid = DhcpClient.numberedDuid(client);
    List<SimulatedRelayHop> hops = hops(client, access, line);
    new DhcpClient(duid, List.of(Ia.prefix(0))).send(type, hops);
    // Relay data lacks the innermost Relay Message option (RFC 5007 4.1.2.4).
    byte[] message = RawDhcpMessage.relayForward(0, hops.get(0), new byte[0]);
    message = Arrays.copyOf(message, message.length - 4);
    for (int count = 1; count < hops.size(); count++) {
      message = RawDhcpMessage.relayForward(count, hops.get(count), message);
    }
    sentRelayData.put(
        duid, HEX.formatHex(hops.get(hops.size() - 1).link()) + HEX.formatHex(message));
  }

  /** Returns the relays, innermost first. Each line has other addresses and IDs. */
  private static List<SimulatedRelayHop> hops(int client, Access access, int line) {
    byte[] none = new byte[16];
    byte[] link = SimulatedRelayHop.parseAddress("2001:db8:1::" + line);
    byte[] peer = SimulatedRelayHop.linkLocal(line << 8 | client);
    byte[] ids =
        SimulatedRelayHop.options(
            "port-" + line, "line-" + line, HEX.parseHex("0003000102005e10000" + line));
    byte[] port = RawDhcpMessage.option(RawDhcpMessage.INTERFACE_ID, new byte[] {(byte) line});
    return switch (access) {
      case ONE_RELAY -> List.of(new SimulatedRelayHop(link, peer, ids));
      case TWO_RELAYS ->
          List.of(
              new SimulatedRelayHop(link, peer, ids),
              new SimulatedRelayHop(none, link, new byte[0]));
      case LDRA ->
          List.of(new SimulatedRelayHop(none, peer, ids), new SimulatedRelayHop(link, peer, port));
    };
  }

  private void assertAnswers() throws IOException {
    byte[] query = SocketRequestor.byLink(SimulatedRelayHop.parseAddress("2001:db8:1::1"), true);
    int millis = (int) TIMEOUT.toMillis();
    for (FedNode fed : nodes) {
      InetSocketAddress node = fed.leasequerySocketAddress();
      assertThat(SocketRequestor.send(node, query, millis, millis).clientData())
          .as("the answer of %s", node)
          .map(data -> Map.entry(data.client(), data.relayData()))
          .containsExactlyInAnyOrderElementsOf(sentRelayData.entrySet());
    }
  }

  private static void assertHistory(LookupClient lookups) throws Exception {
    LeaseHistoryRequest.Builder request = LeaseHistoryRequest.newBuilder();
    for (int client = 0; client < CLIENTS; client++) {
      request.setAddress("3fff:1:0:%x00::1".formatted(client));
      assertThat(linesOf(lookups.history(request.build())))
          .containsExactly("32473:line-1", "32473:line-2");
    }
    LeaseHistoryResponse now = lookups.history(request.setAt("now").build());
    assertThat(now.getUnknownList()).isEmpty();
    assertThat(linesOf(now)).containsExactly("32473:line-2");
  }

  private static List<String> linesOf(LeaseHistoryResponse history) {
    return history.getPeriodsList().stream()
        .flatMap(period -> period.getHolder().getRemoteIdsList().stream())
        .toList();
  }
}
