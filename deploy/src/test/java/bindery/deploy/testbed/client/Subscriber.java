package bindery.deploy.testbed.client;

import bindery.deploy.judge.GrantLedger;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.kea.SubscriberNetwork;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Plays one DHCPv6 client on one line, with any number of IAs, and enters Kea's replies in the
 * {@link GrantLedger}. Each method blocks until Kea has replied.
 */
public final class Subscriber {
  private static final HexFormat HEX = HexFormat.of();
  private static final int SERVER_PORT = 547;
  private static final int CLIENT_PORT = 546;
  private static final int IA_HEADER_OCTETS = 12;
  private static final int REGISTERED_SECONDS = 86_400;
  private static int transaction;

  private final String duid;
  private final GrantLedger ledger;
  private final Map<Ia, List<SimulatedDhcpClient.Lease>> held = new LinkedHashMap<>();
  private SubscriberLine line;

  /** An identity association, whose type is the code of its option. */
  public record Ia(int type, int id) {}

  public Subscriber(String duid, List<Ia> ias, SubscriberLine line, GrantLedger ledger) {
    this.duid = duid;
    this.line = line;
    this.ledger = ledger;
    ias.forEach(ia -> held.put(ia, List.of()));
  }

  public String duid() {
    return duid;
  }

  public SubscriberLine line() {
    return line;
  }

  public void moveTo(SubscriberLine other) {
    line = other;
  }

  public boolean hasLeases() {
    return held.values().stream().anyMatch(leases -> !leases.isEmpty());
  }

  /** Forgets all leases without notifying the server. */
  public void reboot() {
    held.replaceAll((ia, leases) -> List.of());
  }

  /** Sends a Solicit with rapid commit, a Request, a Renew or a Rebind for all IAs. */
  public void ask(int type) throws IOException {
    long sent = System.currentTimeMillis();
    accept(
        relayed(message(type, List.copyOf(held.keySet()))),
        sent,
        type == RawDhcpMessage.RENEW || type == RawDhcpMessage.REBIND);
  }

  /** Renews by unicast from a leased address; does nothing if the client has none. */
  public void renewDirectly() throws IOException {
    Optional<SimulatedDhcpClient.Lease> address =
        held.values().stream()
            .flatMap(List::stream)
            .filter(lease -> lease.ia() == RawDhcpMessage.IA_NA)
            .filter(lease -> ledger.latest(lease.key()).filter(this::isOwnHere).isPresent())
            .findFirst();
    if (address.isPresent()) {
      long sent = System.currentTimeMillis();
      RawDhcpMessage renew = message(RawDhcpMessage.RENEW, List.copyOf(held.keySet()));
      accept(direct(renew, text(address.get().key())), sent, false);
    }
  }

  private List<RawDhcpOption> direct(RawDhcpMessage message, String source) throws IOException {
    SystemCommands.run("ip address add " + source + "/128 dev lo nodad");
    List<RawDhcpOption> reply =
        exchange(new InetSocketAddress(source, CLIENT_PORT), message.octets());
    SystemCommands.run("ip address delete " + source + "/128 dev lo");
    return reply;
  }

  private boolean isOwnHere(GrantLedger.Grant grant) {
    return grant.client().equals(duid) && grant.line().equals(line);
  }

  /** Returns the address of a lease as text. */
  public static String text(String lease) throws IOException {
    return InetAddress.getByAddress(HEX.parseHex(GrantLedger.address(lease))).getHostAddress();
  }

  /** Sends a Release or a Decline for the IAs of these types. */
  public void giveBack(int type, List<Integer> iaTypes) throws IOException {
    List<Ia> ias =
        held.keySet().stream()
            .filter(
                ia ->
                    iaTypes.contains(ia.type()) && !Objects.requireNonNull(held.get(ia)).isEmpty())
            .toList();
    if (!ias.isEmpty()) {
      long sent = System.currentTimeMillis();
      var unused = relayed(message(type, ias));
      for (Ia ia : ias) {
        held.put(ia, List.of()).forEach(lease -> ledger.end(lease.key(), duid, sent));
      }
    }
  }

  /**
   * Registers an address that the client chose on its link (RFC 9686). It uses no relay, because
   * Kea 3.0 compares the address with the link-address.
   */
  public void register() throws IOException {
    String address =
        line.port().link.replace("::1", "::ffff:" + Integer.toHexString(line.number()));
    byte[] octets = SimulatedRelayHop.parseAddress(address);
    ByteBuffer body = ByteBuffer.allocate(24).put(octets);
    body.putInt(REGISTERED_SECONDS).putInt(REGISTERED_SECONDS);
    long sent = System.currentTimeMillis();
    RawDhcpMessage inform =
        RawDhcpMessage.of(RawDhcpMessage.ADDR_REG_INFORM, ++transaction)
            .addOption(RawDhcpMessage.CLIENTID, HEX.parseHex(duid))
            .addOption(RawDhcpMessage.IAADDR, body.array());
    var unused = direct(inform, address);
    String lease = "address/" + HEX.formatHex(octets) + "/128";
    ledger.grant(
        new GrantLedger.Grant(lease, duid, line, true, sent, sent + REGISTERED_SECONDS * 1_000L),
        true);
  }

  /** Starts a transaction, and returns its message without IAs. */
  public static RawDhcpMessage header(int type, String duid) {
    RawDhcpMessage message =
        RawDhcpMessage.of(type, ++transaction)
            .addOption(RawDhcpMessage.CLIENTID, HEX.parseHex(duid))
            .addOption(RawDhcpMessage.ELAPSED_TIME, new byte[2]);
    if (type == RawDhcpMessage.SOLICIT) {
      message.addOption(RawDhcpMessage.RAPID_COMMIT, new byte[0]);
    } else if (type != RawDhcpMessage.REBIND) {
      message.addOption(RawDhcpMessage.SERVERID, HEX.parseHex(SubscriberNetwork.SERVER_DUID));
    }
    return message;
  }

  private RawDhcpMessage message(int type, List<Ia> ias) {
    RawDhcpMessage message = header(type, duid);
    for (Ia ia : ias) {
      ByteArrayOutputStream data = new ByteArrayOutputStream();
      data.writeBytes(ByteBuffer.allocate(IA_HEADER_OCTETS).putInt(ia.id()).array());
      int code =
          ia.type() == RawDhcpMessage.IA_NA ? RawDhcpMessage.IAADDR : RawDhcpMessage.IAPREFIX;
      Objects.requireNonNull(held.get(ia))
          .forEach(it -> data.writeBytes(RawDhcpMessage.option(code, it.body().octets())));
      message.addOption(ia.type(), data.toByteArray());
    }
    return message;
  }

  private List<RawDhcpOption> relayed(RawDhcpMessage message) throws IOException {
    return relayed(message, line.hops());
  }

  /**
   * Sends the latest {@link #header} and its options through relays, and returns the reply's
   * options.
   */
  public static List<RawDhcpOption> relayed(RawDhcpMessage message, List<SimulatedRelayHop> hops)
      throws IOException {
    byte[] octets = message.octets();
    for (int count = 0; count < hops.size(); count++) {
      octets = RawDhcpMessage.relayForward(count, hops.get(count), octets);
    }
    return exchange(new InetSocketAddress(DhcpLoadGenerator.relayAddress(0), SERVER_PORT), octets);
  }

  private static List<RawDhcpOption> exchange(InetSocketAddress source, byte[] message)
      throws IOException {
    InetSocketAddress kea = new InetSocketAddress(KeaTestbed.KEA_ADDRESS, SERVER_PORT);
    try (DatagramSocket socket = new DatagramSocket(source)) {
      socket.setSoTimeout(2_000);
      return DhcpTransport.exchange(socket, kea, transaction, message);
    }
  }

  private void accept(List<RawDhcpOption> reply, long sent, boolean storesLine) {
    for (RawDhcpOption option : reply) {
      if (option.code() == RawDhcpMessage.IA_NA || option.code() == RawDhcpMessage.IA_PD) {
        byte[] data = option.data();
        List<SimulatedDhcpClient.Lease> leases = new ArrayList<>();
        for (RawDhcpOption inner : RawDhcpOption.parse(data, IA_HEADER_OCTETS, data.length)) {
          if (inner.code() == RawDhcpMessage.IAADDR || inner.code() == RawDhcpMessage.IAPREFIX) {
            SimulatedDhcpClient.HexBytes body =
                new SimulatedDhcpClient.HexBytes(HEX.formatHex(inner.data()));
            leases.add(new SimulatedDhcpClient.Lease(option.code(), body));
          }
        }
        leases.forEach(lease -> record(lease, sent, storesLine));
        leases.removeIf(lease -> lease.validSeconds() == 0);
        held.put(new Ia(option.code(), ByteBuffer.wrap(data).getInt()), leases);
      }
    }
  }

  private void record(SimulatedDhcpClient.Lease lease, long sent, boolean storesLine) {
    if (lease.validSeconds() == 0) {
      ledger.withdraw(lease.key(), duid, sent);
    } else {
      long until = sent + lease.validSeconds() * 1_000;
      ledger.grant(new GrantLedger.Grant(lease.key(), duid, line, false, sent, until), storesLine);
    }
  }
}
