package bindery.deploy.outage;

import static bindery.deploy.outage.BadDayKeaConfig.CHANGED_PREFIX_LENGTH;
import static bindery.deploy.outage.BadDayKeaConfig.INITIAL_PREFIX_LENGTH;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.AnswerJudge;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.client.SimulatedDhcpClient;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.BootedRouter;
import bindery.deploy.testbed.router.ParsedClientData;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates customers who each get one prefix through a relay, and then renew it or vanish without
 * a Release. Records Kea's replies, which alone decide who must have a route.
 */
final class BadDayCustomers {
  private static final int DHCP_PORT = 547;
  private static final int RETRANSMIT_MILLIS = 500;
  private static final int IA_HEADER_OCTETS = 12;
  private static final int VANISH_ONE_IN = 3;
  // Even, so that these customers are on port 1. They are so few that a router's limit on removals
  // does not protect them.
  private static final int OVERFLOW_ONE_IN = 10;
  private static final int LIFETIME_SECONDS = (int) BadDayKeaConfig.LIFETIME.toSeconds();
  private static final byte[] RELAY_ID = HexFormat.of().parseHex("0003000102005e100001");

  private final SimulatedTime time;
  private final Random random;
  private final DatagramSocket relay;
  private final boolean hasOverflowSubnet;
  private final Map<Integer, Grant> grants = new TreeMap<>();
  private final List<Grant> revoked = new ArrayList<>();
  private final Set<Integer> vanishing = new HashSet<>();
  private int prefixLength = INITIAL_PREFIX_LENGTH;
  private int customerCount;
  private int transaction;

  /**
   * One reply of Kea. Times are seconds since 1970.
   *
   * @param prefix in the format of {@link ParsedClientData}
   * @param serial the valid minus the preferred lifetime. The customer asks for one more at each
   *     renewal, so an answer shows which grant the cluster has, whatever the clocks say
   * @param end when the customer stops using the prefix
   * @param serverEnd when the lease expires by the server's clock
   */
  record Grant(int customer, String prefix, int serial, long end, long serverEnd) {
    /** Returns the next hop and the interface, as {@code ip route} prints them. */
    String route() {
      return "via " + peerAddress(customer) + " dev port" + port(customer);
    }

    /** Returns the part of this prefix that another customer may have had at the initial length. */
    Optional<String> formerPrefixInside() {
      String former = prefix.substring(0, prefix.lastIndexOf('/') + 1) + INITIAL_PREFIX_LENGTH;
      return former.equals(prefix) ? Optional.empty() : Optional.of(former);
    }

    @Override
    public String toString() {
      return "%s (grant %d, until %s)".formatted(prefix, serial, Instant.ofEpochSecond(end));
    }
  }

  /** Opens the relay's socket, which stays open until this process exits. */
  BadDayCustomers(SimulatedTime time, BadDay day) throws IOException {
    this.time = time;
    random = new Random(day.seed());
    hasOverflowSubnet = day.has(BadDay.Feature.OVERFLOW_SUBNET);
    String address = DhcpLoadGenerator.relayAddress(0);
    SystemCommands.run("ip address add " + address + "/128 dev lo nodad");
    relay = new DatagramSocket(new InetSocketAddress(address, DHCP_PORT));
    relay.setSoTimeout(RETRANSMIT_MILLIS);
  }

  /** Returns each customer's last grant, even if it has ended, unless it was revoked. */
  List<Grant> grants() {
    return List.copyOf(grants.values());
  }

  /** Returns the grants that nobody has used since the prefix length changed. */
  List<Grant> revoked() {
    return List.copyOf(revoked);
  }

  /** Revokes all grants, and returns the customers who will {@link #connect} again. */
  List<Integer> changePrefixLength() {
    prefixLength = CHANGED_PREFIX_LENGTH;
    revoked.addAll(grants.values());
    grants.clear();
    return revoked.stream()
        .map(Grant::customer)
        .filter(customer -> !vanishing.contains(customer))
        .toList();
  }

  boolean isInOverflowSubnet(int customer) {
    return hasOverflowSubnet && customer % OVERFLOW_ONE_IN == 0;
  }

  /** Connects a new customer. */
  void add(BadDayKeaHost server) throws IOException {
    int customer = customerCount++;
    if (random.nextInt(VANISH_ONE_IN) == 0) {
      vanishing.add(customer);
    }
    connect(server, customer);
  }

  /** Gets a prefix for a customer who has none. */
  void connect(BadDayKeaHost server, int customer) throws IOException {
    grants.put(customer, request(server, customer, 0));
  }

  /** Extends the leases that are past half of their lifetime, unless the customer has vanished. */
  void renewDue(BadDayKeaHost server) throws IOException {
    for (Grant grant : grants()) {
      long remaining = grant.end() - time.now();
      if (remaining > 0
          && remaining <= LIFETIME_SECONDS / 2
          && !vanishing.contains(grant.customer())) {
        grants.put(grant.customer(), request(server, grant.customer(), grant.serial() + 1));
      }
    }
  }

  private static int port(int customer) {
    return BootedRouter.PORTS.get(customer % BootedRouter.PORTS.size());
  }

  private static String peerAddress(int customer) {
    return "fe80::1:%x".formatted(customer);
  }

  private Grant request(BadDayKeaHost server, int customer, int serial) throws IOException {
    byte[] ia = find(exchange(server, buildMessage(customer, serial)), RawDhcpMessage.IA_PD);
    byte[] body =
        find(RawDhcpOption.parse(ia, IA_HEADER_OCTETS, ia.length), RawDhcpMessage.IAPREFIX);
    var lease =
        new SimulatedDhcpClient.Lease(
            RawDhcpMessage.IA_PD, new SimulatedDhcpClient.HexBytes(HexFormat.of().formatHex(body)));
    assertThat(lease.key())
        .as("the granted prefix")
        .isEqualTo(AnswerJudge.key(wantedAddress(customer) + "/" + prefixLength));
    long valid = lease.validSeconds();
    assertThat(valid - ByteBuffer.wrap(body).getInt())
        .as("valid minus preferred lifetime")
        .isEqualTo(serial);
    return new Grant(
        customer, lease.key(), serial, time.now() + valid, server.clock().now() + valid);
  }

  // Renewals are Rebinds, which either server of a pair accepts.
  private byte[] buildMessage(int customer, int serial) {
    RawDhcpMessage message =
        RawDhcpMessage.of(
                serial == 0 ? RawDhcpMessage.SOLICIT : RawDhcpMessage.REBIND, ++transaction)
            .addOption(
                RawDhcpMessage.CLIENTID,
                HexFormat.of().parseHex("000300010200%08x".formatted(customer)))
            .addOption(RawDhcpMessage.ELAPSED_TIME, new byte[2])
            .addOption(RawDhcpMessage.IA_PD, buildIa(customer, serial));
    if (serial == 0) {
      message.addOption(RawDhcpMessage.RAPID_COMMIT, new byte[0]);
    }
    SimulatedRelayHop hop =
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress(BootedRouter.linkAddress(port(customer))),
            SimulatedRelayHop.parseAddress(peerAddress(customer)),
            SimulatedRelayHop.options("port" + port(customer), "line-" + customer, RELAY_ID));
    return RawDhcpMessage.relayForward(0, hop, message.octets());
  }

  // Each customer asks for another prefix, so that a Kea that has lost its leases grants none
  // twice. After the length has changed, it asks for another customer's place in the same subnet.
  private String wantedAddress(int customer) {
    int subnet = isInOverflowSubnet(customer) ? BadDayKeaConfig.OVERFLOW_SUBNET : port(customer);
    int place = prefixLength == INITIAL_PREFIX_LENGTH ? customer : customer + OVERFLOW_ONE_IN;
    return "3fff:%d:%x::".formatted(subnet, place);
  }

  private byte[] buildIa(int customer, int serial) {
    byte[] prefix = SimulatedRelayHop.parseAddress(wantedAddress(customer));
    byte[] hint =
        RawDhcpMessage.option(
            RawDhcpMessage.IAPREFIX,
            ByteBuffer.allocate(25)
                .putInt(LIFETIME_SECONDS - serial)
                .putInt(LIFETIME_SECONDS)
                .put((byte) prefixLength)
                .put(prefix)
                .array());
    return ByteBuffer.allocate(IA_HEADER_OCTETS + hint.length)
        .putInt(1)
        .putLong(0)
        .put(hint)
        .array();
  }

  private List<RawDhcpOption> exchange(BadDayKeaHost server, byte[] message) throws IOException {
    InetSocketAddress target = new InetSocketAddress(server.address(), DHCP_PORT);
    return DhcpTransport.exchange(relay, target, transaction, message);
  }

  private static byte[] find(List<RawDhcpOption> options, int code) throws IOException {
    return options.stream()
        .filter(option -> option.code() == code)
        .findFirst()
        .orElseThrow(() -> new IOException("Kea's reply lacks option " + code))
        .data();
  }
}
