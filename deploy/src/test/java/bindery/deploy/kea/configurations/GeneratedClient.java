package bindery.deploy.kea.configurations;

import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Plays a cable modem or a router behind a {@link GeneratedRelay}. It wants an address and a
 * prefix.
 */
final class GeneratedClient {
  static final int PER_RELAY = 4;

  private static final int VENDOR_CLASS = 16;
  private static final String DOCSIS = "0000118b0009646f63736973332e30";

  private final GeneratedRelay relay;
  private final int number;
  private final DhcpClient client;
  private boolean isOnline;

  GeneratedClient(GeneratedRelay relay, int number) {
    this.relay = relay;
    this.number = number;
    client = new DhcpClient(duid(relay, number), List.of(Ia.address(1), Ia.prefix(1)));
    if (number % 2 == 0) {
      client.setOption(VENDOR_CLASS, HexFormat.of().parseHex(DOCSIS));
    }
  }

  static String duid(GeneratedRelay relay, int number) {
    return "0003000102005e%04x%x%x".formatted(relay.port(), relay.role().digit, number);
  }

  String duid() {
    return duid(relay, number);
  }

  GeneratedRelay relay() {
    return relay;
  }

  /** Returns the address from which the client sends, which no other client has. */
  String peer() {
    return "fe80::%x:1%x%x".formatted(relay.port(), relay.role().digit, number);
  }

  /** Sends one message, or none. */
  void act(Random random) throws IOException {
    int roll = random.nextInt(100);
    if (roll < (isOnline ? 10 : 80)) {
      client.reboot();
      send(RawDhcpMessage.REQUEST);
    } else if (roll < 40) {
      send(RawDhcpMessage.RENEW);
    } else if (roll < 50) {
      send(RawDhcpMessage.RELEASE);
    }
  }

  /** Renews the leases, or requests new ones, and returns those in the reply. */
  List<DhcpLease> renew() throws IOException {
    int type = client.leases().isEmpty() ? RawDhcpMessage.REQUEST : RawDhcpMessage.RENEW;
    return client.send(type, relay.hops(peer()));
  }

  private void send(int type) throws IOException {
    client.send(type, relay.hops(peer()));
    isOnline = type != RawDhcpMessage.RELEASE;
  }
}
