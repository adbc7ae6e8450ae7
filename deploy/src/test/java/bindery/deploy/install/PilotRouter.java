package bindery.deploy.install;

import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plays the router of the guide: it relays its clients' messages, and queries the nodes. */
final class PilotRouter {
  static final String ADDRESS = "2001:db8:ff::7";
  static final String LINK = "2001:db8:1::1";

  static final String PILOT = "2001:db8:ff::547";

  private final Map<Integer, DhcpClient> clients = new HashMap<>();
  private @Nullable DhcpTransport transport;
  private String server = "";

  /** Adds the router's address to the bridge of {@link SystemdContainer#prepareNetwork}. */
  PilotRouter() {
    SystemCommands.run("ip address add " + ADDRESS + "/64 dev lan nodad");
  }

  static String duid(int client) {
    return "0003000102005e20%04x".formatted(client);
  }

  /** Gets or renews a prefix. A Rebind needs no server DUID, and Kea grants a new prefix for it. */
  void grantPrefix(int client, String kea) throws IOException {
    relay(client, RawDhcpMessage.REBIND, kea);
  }

  /** Relays a client's message to the Kea at this address, and waits for the reply. */
  void relay(int number, int type, String kea) throws IOException {
    DhcpClient client =
        clients.computeIfAbsent(number, key -> new DhcpClient(duid(key), List.of(Ia.prefix(1))));
    SimulatedRelayHop hop =
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress(LINK),
            SimulatedRelayHop.parseAddress("fe80::" + number),
            new byte[0]);
    client.accept(transportTo(kea).exchange(client.message(type).via(List.of(hop))));
  }

  // The socket stays open. While another thread starts a process, that process shares the socket,
  // so its port could not be bound again.
  private DhcpTransport transportTo(String kea) throws IOException {
    if (transport == null || !kea.equals(server)) {
      if (transport != null) {
        transport.close();
      }
      transport = DhcpTransport.ofRelay(ADDRESS, List.of(kea));
      server = kea;
    }
    return transport;
  }

  /** Returns the {@link DhcpLease#key} of the prefix that a client holds. */
  String prefixOf(int client) {
    return Objects.requireNonNull(clients.get(client)).leases().get(0).key();
  }

  /** Queries the link without asking for the relay data, as many routers do. */
  SocketRequestor.Answer query(String node) throws IOException {
    byte[] query = SocketRequestor.byLink(SimulatedRelayHop.parseAddress(LINK), false);
    return SocketRequestor.sendFrom(ADDRESS, new InetSocketAddress(node, 547), query);
  }
}
