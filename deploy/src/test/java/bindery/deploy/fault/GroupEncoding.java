package bindery.deploy.fault;

import bindery.deploy.judge.ConsistencyChecker;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Encodes the versioned client groups of a {@link ConsistencyChecker} as DHCPv6 identifiers,
 * addresses and feed items. Each feeder's clients are behind one relay on one link, each group has
 * a remote-ID, and the interface-id in a client's relay data carries its version.
 */
final class GroupEncoding {
  private static final int INFINITE = 0xffffffff;
  // In the past, so that no clock matters. Each version has its own CLT.
  private static final long BASE_CLTT = 1_764_000_000L;
  private static final int ENTERPRISE = 32_473;
  private static final int PREFIX_BYTES = 8;
  // The offset in LQ_RELAY_DATA, after an address and a RELAY-FORW's type, hop count and two
  // addresses.
  private static final int RELAY_OPTIONS_OFFSET = 16 + 34;

  private GroupEncoding() {}

  /** Returns a link-layer DUID that contains the feeder, group and client. */
  static byte[] duid(int feeder, int group, int client) {
    return ByteBuffer.allocate(10)
        .putShort((short) 3)
        .putShort((short) 1)
        .put((byte) 2)
        .put((byte) feeder)
        .putShort((short) group)
        .putShort((short) client)
        .array();
  }

  static byte[] relayId(int feeder) {
    return HexFormat.of().parseHex("000300010a000000f%x".formatted(feeder) + "00");
  }

  /** Returns the option's data. */
  static byte[] remoteId(int feeder, int group) {
    return ByteBuffer.allocate(8)
        .putInt(ENTERPRISE)
        .putShort((short) feeder)
        .putShort((short) group)
        .array();
  }

  static Link link(int feeder) {
    byte[] prefix = Arrays.copyOf(Arrays.copyOf(linkAddress(feeder), PREFIX_BYTES), 16);
    return Link.newBuilder()
        .setName("link-" + feeder)
        .addPrefixes(
            Prefix.newBuilder().setAddress(ByteString.copyFrom(prefix)).setLength(8 * PREFIX_BYTES))
        .build();
  }

  static byte[] address(int feeder, int group, int slot) {
    return ByteBuffer.allocate(16)
        .putShort((short) 0x2001)
        .putShort((short) 0xdb8)
        .putShort((short) (0xf0 + feeder))
        .putShort(12, (short) (1 + group))
        .putShort(14, (short) (1 + slot))
        .array();
  }

  /** Returns an address on the link that belongs to no client. */
  static byte[] linkAddress(int feeder) {
    return address(feeder, -1, -1);
  }

  /** Returns the item that sets a client of a group to this version. */
  static Item item(int feeder, int group, int client, long version) {
    Exchange.Builder exchange =
        Exchange.newBuilder()
            .setClient(ByteString.copyFrom(duid(feeder, group, client)))
            .setCltt(BASE_CLTT + version)
            .addRelays(relay(feeder, group, version));
    if (ConsistencyChecker.isEnded(version)) {
      // Which slot the client holds depends on which versions were applied.
      for (int slot = 0; slot < ConsistencyChecker.CLIENTS; slot++) {
        exchange.addLeases(
            lease(feeder, group, slot)
                .setOperation(LeaseUpdate.Operation.END)
                .setEndReason(EndReason.RELEASED));
      }
    } else {
      exchange.addLeases(
          lease(feeder, group, ConsistencyChecker.slot(client, version))
              .setOperation(LeaseUpdate.Operation.PUT)
              .setIaid(1)
              .setPreferred(INFINITE)
              .setValid(INFINITE));
    }
    return Item.newBuilder().setExchange(exchange).build();
  }

  private static LeaseUpdate.Builder lease(int feeder, int group, int slot) {
    return LeaseUpdate.newBuilder()
        .setKind(LeaseKind.ADDRESS)
        .setAddress(ByteString.copyFrom(address(feeder, group, slot)));
  }

  private static RelayHop relay(int feeder, int group, long version) {
    byte[] remote = remoteId(feeder, group);
    byte[] relay = relayId(feeder);
    ByteBuffer options =
        ByteBuffer.allocate(12 + 4 + remote.length + 4 + relay.length)
            .putShort((short) 18)
            .putShort((short) 8)
            .putLong(version)
            .putShort((short) 37)
            .putShort((short) remote.length)
            .put(remote)
            .putShort((short) 53)
            .putShort((short) relay.length)
            .put(relay);
    return RelayHop.newBuilder()
        .setLinkAddress(ByteString.copyFrom(linkAddress(feeder)))
        .setPeerAddress(
            ByteString.copyFrom(HexFormat.of().parseHex("fe80" + "00".repeat(13) + "01")))
        .setOptions(ByteString.copyFrom(options.array()))
        .build();
  }

  /** Extracts a client's version from an answer. */
  static long version(ParsedClientData data) {
    byte[] relay = HexFormat.of().parseHex(data.relayData());
    for (RawDhcpOption option : RawDhcpOption.parse(relay, RELAY_OPTIONS_OFFSET, relay.length)) {
      if (option.code() == 18) {
        return ByteBuffer.wrap(option.data()).getLong();
      }
    }
    throw new AssertionError("no interface-id in " + data.relayData());
  }
}
