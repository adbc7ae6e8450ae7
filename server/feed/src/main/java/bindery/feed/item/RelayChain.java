package bindery.feed.item;

import bindery.feed.item.OptionBlock.Option;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.model.UpdateLimits;
import bindery.store.model.EntryLimits;
import bindery.util.Plural;
import bindery.v1.RejectReason;
import bindery.v1.RelayHop;
import bindery.wire.RelayData;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Converts the relays of one exchange to the relay data and IDs that the store keeps.
 *
 * <p>Nothing that a relay can put into a packet rejects the exchange: an invalid ID is not indexed,
 * and options or hops that cannot be stored are dropped. This happens before the log, so the result
 * is valid for nodes of every release. Only values that no packet can carry, such as an address of
 * 4 octets, are rejected.
 *
 * <p>The data of OPTION_LQ_RELAY_DATA (RFC 5007 4.1.2.4) is the source address of the packet that
 * the server received (T-10) and the RELAY-FORW without its innermost Relay Message (S-55):
 *
 * <pre>
 * RelayData  := peer-address(16) RelayForw
 * RelayForw  := 0c hop-count(1) link-address(16) peer-address(16) options [RelayMessage]
 * RelayMessage := 0009 length(2) RelayForw          every hop but the innermost has one, as its last
 * </pre>
 *
 * <p>Two hops without options, source 2001:db8:ff::1, outermost first:
 *
 * <pre>
 * 20010db800ff00000000000000000001
 * 0c01 20010db8000b00000000000000000001 20010db8000a00000000000000000001 0009 0022
 * 0c00 20010db8000a00000000000000000001 fe800000000000000000000000000001
 * </pre>
 *
 * <p>Its warnings have their own field in {@code Ack}, because existing feeders may treat every
 * {@code ItemResult} as a failure.
 *
 * <p>The cost of dropping invalid data is that the stored relay data can differ from the packet. A
 * query by an ignored ID does not find the lease.
 */
final class RelayChain {
  private static final int OPTION_DATA_BYTES_MAX = 0xffff;

  private static final int RELAY_FORW = 12;
  private static final int HEADER_SIZE = 34;

  private final ByteString linkAddress;
  private final ByteString relayData;
  private final Set<ByteString> relayIds;
  private final Set<ByteString> remoteIds;

  private RelayChain(
      ByteString linkAddress,
      ByteString relayData,
      Set<ByteString> relayIds,
      Set<ByteString> remoteIds) {
    this.linkAddress = linkAddress;
    this.relayData = relayData;
    this.relayIds = relayIds;
    this.remoteIds = remoteIds;
  }

  /**
   * Validates and converts the relays of an exchange.
   *
   * @param hops outermost first, at least one
   * @param source the source address of the packet that the server received; empty if unknown
   * @param ignored receives the parts that are not indexed or not stored
   */
  static RelayChain of(List<RelayHop> hops, ByteString source, IgnoredParts ignored)
      throws InvalidItemException {
    if (!source.isEmpty() && source.size() != Ipv6Address.SIZE) {
      throw badAddress(source, "relay_source");
    }
    Set<ByteString> relayIds = new LinkedHashSet<>();
    Set<ByteString> remoteIds = new LinkedHashSet<>();
    List<RelayHop> cleaned = new ArrayList<>(hops.size());
    // Outermost first: at the limit, the IDs of the operator's relays win over a client's
    // forgeries.
    for (int i = 0; i < hops.size(); i++) {
      RelayHop hop = hops.get(i);
      checkHeader(hop, i);
      cleaned.add(clean(hop, i, relayIds, remoteIds, ignored));
    }
    RelayHop nearest = RelayData.nearest(hops, RelayChain::linkAddressOf);
    ByteString linkAddress =
        linkAddressOf(nearest).isUnspecified() ? ByteString.EMPTY : nearest.getLinkAddress();
    ByteString peer = source.isEmpty() ? hops.get(0).getLinkAddress() : source;
    List<RelayHop> stored = limitSize(limitCount(cleaned, ignored), ignored);
    return new RelayChain(linkAddress, encode(stored, peer), relayIds, remoteIds);
  }

  private static void checkHeader(RelayHop hop, int number) throws InvalidItemException {
    if (hop.getLinkAddress().size() != Ipv6Address.SIZE) {
      throw badAddress(hop.getLinkAddress(), "relay " + number + " link_address");
    }
    if (hop.getPeerAddress().size() != Ipv6Address.SIZE) {
      throw badAddress(hop.getPeerAddress(), "relay " + number + " peer_address");
    }
    if (hop.getHopCount() < 0 || hop.getHopCount() > 0xff) {
      throw badRelay(
          "relay "
              + number
              + " hop_count "
              + Integer.toUnsignedString(hop.getHopCount())
              + " is out of range (expected 0..255)");
    }
  }

  /** Collects the hop's IDs, and returns it without options that would corrupt the relay data. */
  private static RelayHop clean(
      RelayHop hop,
      int number,
      Set<ByteString> relayIds,
      Set<ByteString> remoteIds,
      IgnoredParts ignored) {
    OptionBlock block = OptionBlock.read(hop.getOptions());
    List<Option> kept = new ArrayList<>(block.options().size());
    for (Option option : block.options()) {
      switch (option.code()) {
        case OptionCode.RELAY_MESSAGE -> {
          ignored.add(
              RejectReason.BAD_RELAY,
              inOptions(number)
                  + "unexpected Relay Message option (expected only the hop's other options); the"
                  + " option is dropped");
          continue;
        }
        case OptionCode.RELAY_ID -> IdKind.RELAY.index(option.data(), relayIds, number, ignored);
        case OptionCode.REMOTE_ID -> IdKind.REMOTE.index(option.data(), remoteIds, number, ignored);
        default -> {}
      }
      kept.add(option);
    }
    if (block.error().isPresent()) {
      ignored.add(
          RejectReason.BAD_RELAY,
          inOptions(number) + block.error().get() + "; the truncated option is dropped");
    }
    return block.error().isEmpty() && kept.size() == block.options().size()
        ? hop
        : withOptions(hop, kept);
  }

  /** The IDs that the store indexes, with their valid sizes in octets. */
  private enum IdKind {
    RELAY("relay-ID", RejectReason.BAD_RELAY_ID, Duid.SIZE_MIN, Duid.SIZE_MAX),
    REMOTE("remote-ID", RejectReason.BAD_REMOTE_ID, RemoteId.SIZE_MIN, RemoteId.SIZE_MAX);

    private final String text;
    private final RejectReason reason;
    private final int sizeMin;
    private final int sizeMax;

    IdKind(String text, RejectReason reason, int sizeMin, int sizeMax) {
      this.text = text;
      this.reason = reason;
      this.sizeMin = sizeMin;
      this.sizeMax = sizeMax;
    }

    void index(ByteString id, Set<ByteString> ids, int number, IgnoredParts ignored) {
      if (id.size() < sizeMin || id.size() > sizeMax) {
        ignored.add(
            reason,
            inOptions(number)
                + "the "
                + text
                + " is "
                + Plural.of(id.size(), "octet")
                + " long (expected "
                + sizeMin
                + ".."
                + sizeMax
                + "); it is not indexed");
      } else if (ids.size() < EntryLimits.IDS_MAX) {
        ids.add(id);
      } else if (!ids.contains(id)) {
        ignored.add(
            reason,
            inOptions(number)
                + "more than "
                + EntryLimits.IDS_MAX
                + " distinct "
                + text
                + "s in one exchange; the remaining ones are not indexed");
      }
    }
  }

  // The innermost hop stays, because it has the client's address.
  private static List<RelayHop> limitCount(List<RelayHop> hops, IgnoredParts ignored) {
    if (hops.size() <= UpdateLimits.RELAYS_MAX) {
      return hops;
    }
    ignored.add(
        RejectReason.BAD_RELAY,
        "the exchange has "
            + hops.size()
            + " relays (expected at most "
            + UpdateLimits.RELAYS_MAX
            + "); only the outermost relays and the innermost one are stored");
    List<RelayHop> kept = new ArrayList<>(hops.subList(0, UpdateLimits.RELAYS_MAX - 1));
    kept.add(hops.get(hops.size() - 1));
    return kept;
  }

  // Each hop gets an equal share, so that one hop cannot displace the Interface-ID of another.
  private static List<RelayHop> limitSize(List<RelayHop> hops, IgnoredParts ignored) {
    int size = encodedSize(hops);
    if (size <= OPTION_DATA_BYTES_MAX) {
      return hops;
    }
    ignored.add(
        RejectReason.BAD_RELAY,
        "the relay data is "
            + size
            + " octets long (expected at most "
            + OPTION_DATA_BYTES_MAX
            + "); the largest options are dropped");
    int share = (OPTION_DATA_BYTES_MAX - headersSize(hops)) / hops.size();
    return hops.stream()
        .map(
            hop ->
                withOptions(
                    hop,
                    OptionBlock.trimToSize(OptionBlock.read(hop.getOptions()).options(), share)))
        .toList();
  }

  private static RelayHop withOptions(RelayHop hop, List<Option> options) {
    return hop.toBuilder().setOptions(OptionBlock.join(options)).build();
  }

  // Every hop but the innermost has the header of a Relay Message option.
  private static int headersSize(List<RelayHop> hops) {
    return Ipv6Address.SIZE
        + hops.size() * HEADER_SIZE
        + (hops.size() - 1) * OptionBlock.HEADER_SIZE;
  }

  private static int encodedSize(List<RelayHop> hops) {
    int size = headersSize(hops);
    for (RelayHop hop : hops) {
      size += hop.getOptions().size();
    }
    return size;
  }

  private static String inOptions(int number) {
    return "relay " + number + " options: ";
  }

  private static InvalidItemException badAddress(ByteString address, String field) {
    return badRelay(field + " is " + Plural.of(address.size(), "octet") + " long (expected 16)");
  }

  private static Ipv6Address linkAddressOf(RelayHop hop) {
    return Ipv6Address.of(hop.getLinkAddress().toByteArray());
  }

  private static ByteString encode(List<RelayHop> hops, ByteString peer) {
    ByteBuffer data = ByteBuffer.allocate(encodedSize(hops));
    peer.copyTo(data);
    for (int i = 0; i < hops.size(); i++) {
      RelayHop hop = hops.get(i);
      data.put((byte) RELAY_FORW).put((byte) hop.getHopCount());
      hop.getLinkAddress().copyTo(data);
      hop.getPeerAddress().copyTo(data);
      hop.getOptions().copyTo(data);
      if (i < hops.size() - 1) {
        data.putShort((short) OptionCode.RELAY_MESSAGE);
        data.putShort((short) (data.remaining() - 2)); // all that follows is inside
      }
    }
    return UnsafeByteOperations.unsafeWrap(data.array());
  }

  private static InvalidItemException badRelay(String message) {
    return new InvalidItemException(RejectReason.BAD_RELAY, message);
  }

  /** Returns the innermost link-address that is not ::; empty if there is none (RFC 8415 13.1). */
  ByteString linkAddress() {
    return linkAddress;
  }

  /** Returns the data of OPTION_LQ_RELAY_DATA. */
  ByteString relayData() {
    return relayData;
  }

  Set<ByteString> relayIds() {
    return relayIds;
  }

  /** Returns the remote-IDs of all hops, including their enterprise numbers. */
  Set<ByteString> remoteIds() {
    return remoteIds;
  }
}
