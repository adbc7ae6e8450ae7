package bindery.bench;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.util.Plural;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates deterministic clients, relays and links for benchmarks. Each client has one address and
 * one delegated prefix, which do not depend on the number of clients. Each relay has its own link
 * and by default 50,000 clients.
 *
 * <p>Clients are assigned round-robin to four relays, then to the next four. On the first three
 * relays, groups of 50,000, 5,000 and 500 clients share a remote-ID; elsewhere it is unique.
 *
 * @param clients 1..50,000,000
 * @param clientsPerRelay 1..50,000, and large enough for at most 60,000 relays
 * @param hasIdentifiers true if client N has the host name cpe-N.example.net, the interface-id
 *     port-N and the subscriber-id contract-N. Otherwise it has only one of 48 interface-ids
 */
record BenchData(int clients, int clientsPerRelay, boolean hasIdentifiers) {
  static final int LEASES_PER_CLIENT = 2;

  /** How many clients of each of the first relays share a remote-ID. */
  static final List<Integer> REMOTE_ID_GROUP_SIZES = List.of(50_000, 5_000, 500);

  /** The default and the largest number of clients behind one relay. */
  static final int CLIENTS_PER_RELAY = 50_000;

  // A relay's number takes 16 bits of its link's address.
  private static final int RELAYS_MAX = 60_000;
  private static final int RELAYS_PER_ROUND = 4;

  static final int CLIENTS_MAX = 50_000_000;

  private static final int OPTIONS_SIZE_MAX = 96;
  private static final int ENTERPRISE = 32_473;
  private static final int PREFERRED_SECONDS = 4 * 86_400;
  private static final int VALID_SECONDS = 7 * 86_400;

  BenchData {
    if (clients < 1 || clients > CLIENTS_MAX) {
      throw new IllegalArgumentException(
          Plural.of(clients, "client") + " (expected 1.." + CLIENTS_MAX + ")");
    }
    int minPerRelay = (clients + RELAYS_MAX - 1) / RELAYS_MAX;
    if (clientsPerRelay < minPerRelay || clientsPerRelay > CLIENTS_PER_RELAY) {
      throw new IllegalArgumentException(
          "%s per relay (expected %s..%s)"
              .formatted(Plural.of(clientsPerRelay, "client"), minPerRelay, CLIENTS_PER_RELAY));
    }
  }

  BenchData(int clients, int clientsPerRelay) {
    this(clients, clientsPerRelay, false);
  }

  BenchData(int clients) {
    this(clients, CLIENTS_PER_RELAY);
  }

  private int clientsPerRound() {
    return clientsPerRelay * RELAYS_PER_ROUND;
  }

  int relayCount() {
    return ((clients + clientsPerRound() - 1) / clientsPerRound()) * RELAYS_PER_ROUND;
  }

  private int relayOf(int client) {
    return client / clientsPerRound() * RELAYS_PER_ROUND + client % RELAYS_PER_ROUND;
  }

  private int numberOnRelay(int client) {
    return client % clientsPerRound() / RELAYS_PER_ROUND;
  }

  /** Returns each relay's link, with its on-link /64 and delegation pool. */
  List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (int relay = 0; relay < relayCount(); relay++) {
      links.add(
          Link.newBuilder()
              .setName("bench-" + relay)
              .addPrefixes(prefix(linkAddress(relay).masked(64), 64))
              .addPools(prefix(new Ipv6Address(0x3fff_0000_0000_0000L | (long) relay << 32, 0), 32))
              .build());
    }
    return links;
  }

  private static Prefix prefix(Ipv6Address address, int length) {
    return Prefix.newBuilder().setAddress(toByteString(address)).setLength(length).build();
  }

  Ipv6Address linkAddress(int relay) {
    return new Ipv6Address(0x2001_0db8_0000_0000L | (long) (relay + 1) << 16, 1);
  }

  Duid relayId(int relay) {
    return duid(0x0200, relay);
  }

  /** Returns the exchange that grants a client its leases at {@code cltt}, in Unix seconds. */
  Item exchange(int client, long cltt) {
    int relay = relayOf(client);
    int onLink = numberOnRelay(client);
    return Item.newBuilder()
        .setExchange(
            Exchange.newBuilder()
                .setClient(ByteString.copyFrom(clientId(client).octets().toArray()))
                .setCltt(cltt)
                .addRelays(hop(relay, client))
                .setRelaySource(toByteString(linkAddress(relay)))
                .addLeases(
                    put(LeaseKind.ADDRESS)
                        .setHostname(hasIdentifiers ? "cpe-" + client + ".example.net" : "")
                        .setAddress(
                            toByteString(
                                new Ipv6Address(linkAddress(relay).high(), 0x1000_0000L + onLink))))
                .addLeases(
                    put(LeaseKind.PREFIX)
                        .setAddress(
                            toByteString(
                                new Ipv6Address(
                                    0x3fff_0000_0000_0000L
                                        | (long) relay << 32
                                        | (long) onLink << 8,
                                    0)))
                        .setPrefixLength(56)))
        .build();
  }

  /** Returns the DUID of a client, numbered from 0. */
  Duid clientId(int client) {
    return duid(0x0211, client);
  }

  private static Duid duid(int vendor, int number) {
    return new Duid(
        Bytes.wrap(
            ByteBuffer.allocate(10)
                .putInt(0x00030001)
                .putShort((short) vendor)
                .putInt(number)
                .array()));
  }

  private static LeaseUpdate.Builder put(LeaseKind kind) {
    return LeaseUpdate.newBuilder()
        .setOperation(LeaseUpdate.Operation.PUT)
        .setKind(kind)
        .setIaid(1)
        .setPreferred(PREFERRED_SECONDS)
        .setValid(VALID_SECONDS);
  }

  /** Returns the remote-ID of a relay's first client, which others may share. */
  RemoteId sharedRemoteId(int relay) {
    return new RemoteId(
        Bytes.wrap(
            ByteBuffer.allocate(4 + lineId(relay).length)
                .putInt(ENTERPRISE)
                .put(lineId(relay))
                .array()));
  }

  private byte[] lineId(int client) {
    int relay = relayOf(client);
    String line = "line-" + client;
    if (relay < REMOTE_ID_GROUP_SIZES.size()) {
      line = "line-" + relay + "-" + numberOnRelay(client) / REMOTE_ID_GROUP_SIZES.get(relay);
    }
    return line.getBytes(StandardCharsets.US_ASCII);
  }

  private RelayHop hop(int relay, int client) {
    String port = hasIdentifiers ? "port-" + client : "ge-0/0/" + client % 48;
    byte[] line = lineId(client);
    ByteBuffer options = ByteBuffer.allocate(OPTIONS_SIZE_MAX);
    putOption(options, OptionCode.INTERFACE_ID, port.getBytes(StandardCharsets.US_ASCII));
    putOption(
        options,
        OptionCode.REMOTE_ID,
        ByteBuffer.allocate(Integer.BYTES + line.length).putInt(ENTERPRISE).put(line).array());
    putOption(options, OptionCode.RELAY_ID, relayId(relay).octets().toArray());
    if (hasIdentifiers) {
      byte[] contract = ("contract-" + client).getBytes(StandardCharsets.US_ASCII);
      putOption(options, OptionCode.SUBSCRIBER_ID, contract);
    }
    return RelayHop.newBuilder()
        .setLinkAddress(toByteString(linkAddress(relay)))
        .setPeerAddress(toByteString(new Ipv6Address(0xfe80_0000_0000_0000L, 1 + (long) client)))
        .setOptions(ByteString.copyFrom(options.flip()))
        .build();
  }

  private static void putOption(ByteBuffer options, int code, byte[] data) {
    options.putShort((short) code).putShort((short) data.length).put(data);
  }

  private static ByteString toByteString(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }
}
