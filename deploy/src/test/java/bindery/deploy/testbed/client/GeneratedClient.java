package bindery.deploy.testbed.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Plays a cable modem or a router behind a {@link GeneratedRelay}. It wants an address and a
 * prefix.
 */
public final class GeneratedClient {
  public static final int PER_RELAY = 4;

  private static final int VENDOR_CLASS = 16;
  private static final String DOCSIS = "0000118b0009646f63736973332e30";

  private final GeneratedRelay relay;
  private final int number;
  private List<RawDhcpOption> ias = List.of();

  public GeneratedClient(GeneratedRelay relay, int number) {
    this.relay = relay;
    this.number = number;
  }

  public static String duid(GeneratedRelay relay, int number) {
    return "0003000102005e%04x%x%x".formatted(relay.port(), relay.role().digit, number);
  }

  public GeneratedRelay relay() {
    return relay;
  }

  /** Returns the address from which the client sends, which no other client has. */
  public String peer() {
    return "fe80::%x:1%x%x".formatted(relay.port(), relay.role().digit, number);
  }

  /** Sends one message, or none. */
  public void act(Random random) throws IOException {
    int roll = random.nextInt(100);
    if (ias.isEmpty() ? roll < 80 : roll < 10) {
      ias = List.of();
      send(RawDhcpMessage.REQUEST);
    } else if (roll < 40) {
      send(RawDhcpMessage.RENEW);
    } else if (roll < 50) {
      send(RawDhcpMessage.RELEASE);
    }
  }

  private void send(int type) throws IOException {
    RawDhcpMessage message = Subscriber.header(type, duid(relay, number));
    if (number % 2 == 0) {
      message.addOption(VENDOR_CLASS, HexFormat.of().parseHex(DOCSIS));
    }
    if (ias.isEmpty()) {
      byte[] empty = ByteBuffer.allocate(12).putInt(1).array();
      message.addOption(RawDhcpMessage.IA_NA, empty).addOption(RawDhcpMessage.IA_PD, empty);
    }
    ias.forEach(ia -> message.addOption(ia.code(), ia.data()));
    List<RawDhcpOption> reply = Subscriber.relayed(message, relay.hops(peer()));
    ias =
        type == RawDhcpMessage.RELEASE
            ? List.of()
            : reply.stream()
                .filter(
                    it -> it.code() == RawDhcpMessage.IA_NA || it.code() == RawDhcpMessage.IA_PD)
                .toList();
  }
}
