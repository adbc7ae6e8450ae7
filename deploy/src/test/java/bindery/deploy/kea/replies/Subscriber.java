package bindery.deploy.kea.replies;

import bindery.deploy.kea.SubscriberLine;
import bindery.deploy.kea.replies.LineGrant.Origin;
import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.simulator.world.Ledger;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Moves a {@link DhcpClient} between lines, and enters Kea's replies in the {@link KeaRecords}.
 * Each method blocks until Kea has replied.
 */
final class Subscriber {
  private static final HexFormat HEX = HexFormat.of();
  private static final int REGISTERED_SECONDS = 86_400;

  private final DhcpClient client;
  private final KeaRecords records;
  private SubscriberLine line;

  Subscriber(String duid, List<Ia> ias, SubscriberLine line, KeaRecords records) {
    client = new DhcpClient(duid, ias);
    this.line = line;
    this.records = records;
  }

  String duid() {
    return client.duid();
  }

  SubscriberLine line() {
    return line;
  }

  void moveTo(SubscriberLine other) {
    line = other;
  }

  boolean hasLeases() {
    return !client.leases().isEmpty();
  }

  /** Forgets all leases without notifying the server. */
  void reboot() {
    client.reboot();
  }

  /** Sends a Solicit with rapid commit, a Request, a Renew or a Rebind for all IAs. */
  void ask(int type) throws IOException {
    long sent = System.currentTimeMillis();
    boolean storesLine = type == RawDhcpMessage.RENEW || type == RawDhcpMessage.REBIND;
    record(client.send(type, line.hops()), sent, storesLine);
  }

  /** Renews by unicast from a leased address; does nothing if the client has none. */
  void renewDirectly() throws IOException {
    Optional<DhcpLease> address =
        client.leases().stream()
            .filter(DhcpLease::isAddress)
            .filter(lease -> records.latest(lease.key()).filter(this::isOwnHere).isPresent())
            .findFirst();
    if (address.isPresent()) {
      long sent = System.currentTimeMillis();
      List<RawDhcpOption> reply =
          DhcpTransport.unicast(client.message(RawDhcpMessage.RENEW), text(address.get().key()));
      record(client.accept(reply), sent, false);
    }
  }

  private boolean isOwnHere(LineGrant grant) {
    return grant.client().equals(duid()) && grant.line.equals(line);
  }

  /** Returns the address of a lease as text. */
  static String text(String lease) throws IOException {
    return InetAddress.getByAddress(HEX.parseHex(Ledger.addressOf(lease))).getHostAddress();
  }

  /** Sends a Release or a Decline for the IAs of these types. */
  void giveBack(int type, List<Integer> iaTypes) throws IOException {
    List<DhcpLease> leases =
        client.leases().stream().filter(lease -> iaTypes.contains(lease.ia().type())).toList();
    if (!leases.isEmpty()) {
      long sent = System.currentTimeMillis();
      DhcpTransport.relay(client.message(type, leases).via(line.hops()), KeaConfig.LOCAL_ADDRESS);
      client.forget(leases);
      // The client stops using a lease at once, but a busy Kea can store it until it replies.
      long replied = System.currentTimeMillis();
      for (DhcpLease lease : leases) {
        records.replies.end(lease.key(), duid(), sent);
        records.end(lease.key(), duid(), replied);
      }
    }
  }

  /**
   * Registers an address that the client chose on its link (RFC 9686). It uses no relay, because
   * Kea 3.0 compares the address with the link-address.
   */
  void register() throws IOException {
    String address =
        line.port().link.replace("::1", "::ffff:" + Integer.toHexString(line.number()));
    byte[] octets = SimulatedRelayHop.parseAddress(address);
    ByteBuffer body = ByteBuffer.allocate(24).put(octets);
    body.putInt(REGISTERED_SECONDS).putInt(REGISTERED_SECONDS);
    long sent = System.currentTimeMillis();
    RawDhcpMessage inform =
        RawDhcpMessage.of(RawDhcpMessage.ADDR_REG_INFORM)
            .addOption(RawDhcpMessage.CLIENTID, HEX.parseHex(duid()))
            .addOption(RawDhcpMessage.IAADDR, body.array());
    DhcpTransport.unicast(inform, address);
    String lease = "address/" + HEX.formatHex(octets) + "/128";
    long replied = System.currentTimeMillis();
    long until = sent + REGISTERED_SECONDS * 1_000L;
    records.grant(
        new LineGrant(lease, duid(), line, Origin.REGISTRATION, replied, until), sent, true);
  }

  private void record(List<DhcpLease> reply, long sent, boolean storesLine) {
    long replied = System.currentTimeMillis();
    for (DhcpLease lease : reply) {
      if (lease.validSeconds() == 0) {
        records.replies.end(lease.key(), duid(), sent); // Kea keeps such a lease
      } else {
        long until = sent + lease.validSeconds() * 1_000;
        records.grant(
            new LineGrant(lease.key(), duid(), line, Origin.REPLY, replied, until),
            sent,
            storesLine);
      }
    }
  }
}
