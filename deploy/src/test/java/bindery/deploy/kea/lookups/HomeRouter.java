package bindery.deploy.kea.lookups;

import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.v1.LeaseHolder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Plays a router that competes for a small pool, and knows what a lookup must show about it. No two
 * routers share a MAC address, a host name or a line.
 */
final class HomeRouter {
  private static final HexFormat HEX = HexFormat.of();
  private static final int SUBSCRIBER_ID = 38;
  private static final int CLIENT_FQDN = 39;
  private static final int LINK_LAYER_ADDRESS = 79;

  /** The part of the message that has the MAC address. */
  private enum MacSource {
    DUID_LL,
    DUID_LLT,
    OPTION_79,
    LINK_LOCAL,
    NONE
  }

  enum Action {
    NONE,
    REQUEST,
    RENEW,
    RENAME,
    REPLACE,
    MOVE,
    RELEASE,
    DELETE
  }

  private final int subnet;
  private final int id;
  private final Random random;
  private final MacSource macSource;
  private final boolean hasHostname;
  private final boolean hasModem;
  private final DhcpClient client;
  private int device;
  private int name;
  private int line;

  HomeRouter(int subnet, int number, Random random) {
    this.subnet = subnet;
    this.random = random;
    id = subnet << 4 | number;
    macSource = MacSource.values()[random.nextInt(MacSource.values().length)];
    hasHostname = random.nextBoolean();
    hasModem = random.nextBoolean();
    client = new DhcpClient(duid(), List.of(Ia.address(id), Ia.prefix(id)));
  }

  String duid() {
    return switch (macSource) {
      case DUID_LL -> "00030001" + mac();
      case DUID_LLT -> "000100012c000000" + mac();
      case OPTION_79, LINK_LOCAL, NONE -> "000200007ed9%04x".formatted(id);
    };
  }

  int iaid() {
    return id;
  }

  private String mac() {
    return "02005e%04x%02x".formatted(id, device);
  }

  /** Returns what the router and its relay send now. */
  LeaseHolder identity() {
    HexFormat colons = HexFormat.ofDelimiter(":");
    return LeaseHolder.newBuilder()
        .setClient(duid())
        .setHardwareAddress(
            macSource == MacSource.NONE ? "" : colons.formatHex(HEX.parseHex(mac())))
        .setHostname(hasHostname ? "host-%d-%d.example.".formatted(id, name) : "")
        .setLink("kea1/" + subnet)
        .setLinkAddress("2001:db8:%x::1".formatted(subnet))
        .addRelayIds("0003000106005e00%04x".formatted(subnet))
        .addRemoteIds("32473:line-%d-%d".formatted(id, line))
        .addInterfaceIds("port-%d-%d".formatted(id, line))
        .addSubscriberIds("customer-" + id)
        .setModemAddress(
            hasModem ? colons.formatHex(HEX.parseHex("0a005e00%04x".formatted(id))) : "")
        .build();
  }

  /** Sends one message, or none. A change comes with a Renew, at which Kea stores it. */
  Action act(boolean hasLease) throws IOException {
    List<Action> choices =
        hasLease
            ? List.of(
                Action.NONE,
                Action.REQUEST,
                Action.RENEW,
                Action.RENAME,
                Action.REPLACE,
                Action.MOVE,
                Action.RELEASE,
                Action.RELEASE,
                Action.RELEASE,
                Action.RELEASE)
            : List.of(Action.NONE, Action.REQUEST, Action.REQUEST);
    Action action = choices.get(random.nextInt(choices.size()));
    name += action == Action.RENAME ? 1 : 0;
    line += action == Action.MOVE ? 1 : 0;
    // The new device has the same DUID, as it does with flex_id.
    device += action == Action.REPLACE && !duid().endsWith(mac()) ? 1 : 0;
    switch (action) {
      case NONE, DELETE -> {}
      case REQUEST -> send(RawDhcpMessage.REQUEST);
      case RELEASE -> send(RawDhcpMessage.RELEASE);
      case RENEW, RENAME, REPLACE, MOVE -> send(RawDhcpMessage.RENEW);
    }
    return action;
  }

  private void send(int type) throws IOException {
    if (type == RawDhcpMessage.REQUEST) {
      client.reboot();
    }
    if (hasHostname) {
      StringBuilder fqdn = new StringBuilder("\0");
      for (String label : identity().getHostname().split("\\.", -1)) {
        fqdn.append((char) label.length()).append(label);
      }
      client.setOption(CLIENT_FQDN, fqdn.toString().getBytes(StandardCharsets.US_ASCII));
    }
    client.send(type, List.of(hop()));
  }

  private SimulatedRelayHop hop() {
    LeaseHolder own = identity();
    ByteArrayOutputStream options = new ByteArrayOutputStream();
    options.writeBytes(
        SimulatedRelayHop.options(
            own.getInterfaceIds(0),
            own.getRemoteIds(0).replace("32473:", ""),
            HEX.parseHex(own.getRelayIds(0))));
    options.writeBytes(
        RawDhcpMessage.option(
            SUBSCRIBER_ID, own.getSubscriberIds(0).getBytes(StandardCharsets.US_ASCII)));
    if (macSource == MacSource.OPTION_79) {
      options.writeBytes(RawDhcpMessage.option(LINK_LAYER_ADDRESS, HEX.parseHex("0001" + mac())));
    }
    if (hasModem) {
      options.writeBytes(
          RawDhcpMessage.option(
              RawDhcpMessage.VENDOR_OPTS,
              HEX.parseHex("0000118b04020006" + own.getModemAddress().replace(":", ""))));
    }
    String peer =
        macSource == MacSource.LINK_LOCAL
            ? "00005efffe" + mac().substring(6)
            : "%016x".formatted(id);
    return new SimulatedRelayHop(
        SimulatedRelayHop.parseAddress(own.getLinkAddress()),
        HEX.parseHex("fe80000000000000" + peer),
        options.toByteArray());
  }
}
