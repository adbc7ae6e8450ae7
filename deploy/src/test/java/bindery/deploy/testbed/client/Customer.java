package bindery.deploy.testbed.client;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.router.Router;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/** Describes a customer who asks for one prefix on a numbered port of the router. */
public record Customer(int number, int port) {
  private static final Ia IA = Ia.prefix(1);
  private static final byte[] RELAY_ID = HexFormat.of().parseHex("0003000102005e100001");

  /**
   * Returns the next hop and the interface of the customer's prefix, as {@code ip route} prints
   * them.
   */
  public String route() {
    return "via " + peerAddress() + " dev port" + port;
  }

  /** Gets any prefix from the server at this address. */
  public DhcpLease connect(String server) throws IOException {
    DhcpClient client = newClient();
    return exchange(client, client.message(RawDhcpMessage.SOLICIT), server);
  }

  /** Asks for a particular prefix in a Solicit or a Rebind, and returns the granted one. */
  public DhcpLease request(String server, int type, DhcpLease hint) throws IOException {
    DhcpClient client = newClient();
    return exchange(client, client.message(type, List.of(hint)), server);
  }

  private DhcpClient newClient() {
    return new DhcpClient(DhcpClient.numberedDuid(number), List.of(IA));
  }

  /** Returns the customer's link-local address. */
  public String peerAddress() {
    return "fe80::1:%x".formatted(number);
  }

  /** Returns what the router adds to the client's messages. */
  public SimulatedRelayHop hop(String remoteId) {
    return new SimulatedRelayHop(
        SimulatedRelayHop.parseAddress(Router.linkAddress(port)),
        SimulatedRelayHop.parseAddress(peerAddress()),
        SimulatedRelayHop.options("port" + port, remoteId, RELAY_ID));
  }

  private DhcpLease exchange(DhcpClient client, RawDhcpMessage message, String server)
      throws IOException {
    SimulatedRelayHop hop = hop("line-" + number);
    List<DhcpLease> leases = client.accept(DhcpTransport.relay(message.via(List.of(hop)), server));
    assertThat(leases).as("the prefixes in Kea's reply to %s", this).isNotEmpty();
    return leases.get(0);
  }
}
