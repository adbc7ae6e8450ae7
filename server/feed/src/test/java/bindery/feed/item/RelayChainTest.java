package bindery.feed.item;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feed.FeedItems;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import bindery.v1.ItemWarning;
import bindery.v1.RejectReason;
import bindery.v1.RelayHop;
import bindery.wire.RelayData;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class RelayChainTest {
  // Interface-Id "ge-0/0/1", remote-ID 9:"modem-17", relay-ID of the protocol's examples.
  private static final ByteString OPTIONS =
      FeedItems.hex(
          "0012000867652d302f302f31"
              + "0025000c000000096d6f64656d2d3137"
              + "0035000a0003000102005e1000aa");

  private static RelayHop hop(int count, String link, String peer, ByteString options) {
    return RelayHop.newBuilder()
        .setHopCount(count)
        .setLinkAddress(FeedItems.address(link))
        .setPeerAddress(FeedItems.address(peer))
        .setOptions(options)
        .build();
  }

  /** Builds the chain, and checks that nothing was ignored. */
  private static RelayChain chain(List<RelayHop> hops, ByteString source)
      throws InvalidItemException {
    IgnoredParts ignored = new IgnoredParts();
    RelayChain chain = RelayChain.of(hops, source, ignored);
    assertThat(ignored.warning()).isEmpty();
    return chain;
  }

  private static RelayChain warned(RejectReason reason, String expected, RelayHop... hops)
      throws InvalidItemException {
    IgnoredParts ignored = new IgnoredParts();
    RelayChain chain = RelayChain.of(List.of(hops), ByteString.EMPTY, ignored);
    ItemWarning warning = ignored.warning().orElseThrow();
    assertThat(warning.getReason()).isEqualTo(reason);
    assertThat(warning.getMessage()).contains(expected);
    return chain;
  }

  private static ByteString relayData(RelayHop... hops) throws InvalidItemException {
    return chain(List.of(hops), ByteString.EMPTY).relayData();
  }

  @Test
  @DisplayName("S-55, T-10: the relay data of the worked example R1, octet by octet")
  void relayData_oneHop_isThatOfTheExample() throws Exception {
    RelayChain chain =
        chain(
            List.of(hop(0, "2001:db8:a::1", "fe80::5eff:fe20:b", OPTIONS)),
            FeedItems.address("2001:db8:ff::1"));

    assertThat(chain.relayData())
        .isEqualTo(
            FeedItems.hex(
                "20010db800ff00000000000000000001"
                    + "0c00"
                    + "20010db8000a00000000000000000001"
                    + "fe8000000000000000005efffe20000b"
                    + "0012000867652d302f302f31"
                    + "0025000c000000096d6f64656d2d3137"
                    + "0035000a0003000102005e1000aa"));
    assertThat(chain.linkAddress()).isEqualTo(FeedItems.address("2001:db8:a::1"));
    assertThat(chain.relayIds()).containsExactly(FeedItems.hex("0003000102005e1000aa"));
    assertThat(chain.remoteIds()).containsExactly(FeedItems.hex("000000096d6f64656d2d3137"));
  }

  @Test
  @DisplayName("S-55: four hops, every Relay Message length exact, the innermost without one")
  void relayData_fourHops_nestsExactly() throws Exception {
    ByteString interfaceId = FeedItems.hex("0012000161");
    RelayChain chain =
        chain(
            List.of(
                hop(3, "2001:db8:d::1", "2001:db8:c::1", ByteString.EMPTY),
                hop(2, "2001:db8:c::1", "2001:db8:b::1", interfaceId),
                hop(1, "::", "2001:db8:a::1", ByteString.EMPTY),
                hop(0, "::", "fe80::1", interfaceId)),
            FeedItems.address("2001:db8:ff::1"));

    String innermost = "0c00" + "00".repeat(16) + "fe800000000000000000000000000001" + "0012000161";
    String third = "0c01" + "00".repeat(16) + "20010db8000a00000000000000000001" + "0009" + "0027";
    String second =
        "0c02"
            + "20010db8000c00000000000000000001"
            + "20010db8000b00000000000000000001"
            + "0012000161"
            + "0009"
            + "004d";
    String outermost =
        "0c03"
            + "20010db8000d00000000000000000001"
            + "20010db8000c00000000000000000001"
            + "0009"
            + "0078";
    assertThat(chain.relayData())
        .isEqualTo(
            FeedItems.hex(
                "20010db800ff00000000000000000001" + outermost + second + third + innermost));
    // RFC 8415 13.1: the innermost non-zero link-address counts.
    assertThat(chain.linkAddress()).isEqualTo(FeedItems.address("2001:db8:c::1"));
  }

  // S-55: for any hops, the nested messages parse back to those hops.
  @Property(tries = 200)
  void relayData_anyHops_readBack(
      @ForAll @Size(min = 1, max = 32) List<@IntRange(max = 40) Integer> optionSizes)
      throws Exception {
    List<RelayHop> hops =
        optionSizes.stream()
            .map(
                size ->
                    hop(
                        size,
                        "2001:db8::" + size,
                        "fe80::" + size,
                        FeedItems.hex("0012%04x".formatted(size) + "ab".repeat(size))))
            .toList();

    ByteString rest = chain(hops, ByteString.EMPTY).relayData();

    assertThat(rest.substring(0, 16)).isEqualTo(hops.get(0).getLinkAddress());
    rest = rest.substring(16);
    for (int i = 0; i < hops.size(); i++) {
      RelayHop hop = hops.get(i);
      ByteString head =
          FeedItems.hex("0c%02x".formatted(hop.getHopCount()))
              .concat(hop.getLinkAddress())
              .concat(hop.getPeerAddress())
              .concat(hop.getOptions());
      assertThat(rest.startsWith(head)).isTrue();
      rest = rest.substring(head.size());
      if (i < hops.size() - 1) {
        assertThat(rest.substring(0, 4))
            .isEqualTo(FeedItems.hex("0009%04x".formatted(rest.size() - 4)));
        rest = rest.substring(4);
      }
    }
    assertThat(rest).isEmpty();
  }

  @Test
  @DisplayName("T-10: without a source the outermost link-address stands in for it")
  void relayData_noSource_takesTheOutermostLinkAddress() throws Exception {
    assertThat(
            chain(List.of(hop(0, "2001:db8:a::1", "fe80::1", ByteString.EMPTY)), ByteString.EMPTY)
                .relayData()
                .substring(0, 16))
        .isEqualTo(FeedItems.address("2001:db8:a::1"));
    assertThat(
            chain(List.of(hop(0, "::", "fe80::1", ByteString.EMPTY)), ByteString.EMPTY)
                .relayData()
                .substring(0, 16))
        .isEqualTo(FeedItems.address("::"));
  }

  @Test
  @DisplayName("Relay-IDs and remote-IDs of all hops are kept, each once")
  void ids_ofSeveralHops_areDistinct() throws Exception {
    RelayChain chain =
        chain(
            List.of(
                hop(1, "::", "fe80::1", OPTIONS.concat(FeedItems.hex("003500030002aa"))),
                hop(0, "2001:db8:a::1", "fe80::1", OPTIONS)),
            ByteString.EMPTY);

    assertThat(chain.relayIds())
        .containsExactly(FeedItems.hex("0003000102005e1000aa"), FeedItems.hex("0002aa"));
    assertThat(chain.remoteIds()).hasSize(1);
  }

  private static void assertRejected(RejectReason reason, String expected, RelayHop... hops) {
    assertThatThrownBy(() -> chain(List.of(hops), ByteString.EMPTY))
        .isInstanceOfSatisfying(
            InvalidItemException.class, e -> assertThat(e.reason()).isEqualTo(reason))
        .hasMessageContaining(expected);
  }

  private static RelayHop hop(ByteString options) {
    return hop(0, "::", "fe80::1", options);
  }

  @Test
  void of_truncatedOption_isDropped_andTheOthersAreKept() throws Exception {
    for (String cut : List.of("00", "0012", "001200", "00120002ab")) {
      RelayChain chain =
          warned(
              RejectReason.BAD_RELAY, "relay 0 options", hop(OPTIONS.concat(FeedItems.hex(cut))));

      assertThat(chain.relayData()).isEqualTo(relayData(hop(OPTIONS)));
      assertThat(chain.relayIds()).hasSize(1);
    }
  }

  @Test
  void of_relayMessageAmongTheOptions_isDropped() throws Exception {
    RelayChain chain =
        warned(
            RejectReason.BAD_RELAY,
            "Relay Message",
            hop(FeedItems.hex("000900020102").concat(OPTIONS)));

    assertThat(chain.relayData()).isEqualTo(relayData(hop(OPTIONS)));
  }

  private static ByteString option(int code, int size) {
    return FeedItems.hex("%04x%04x".formatted(code, size) + "03".repeat(size));
  }

  @Test
  void of_relayIdOfTheWrongSize_staysInTheRelayData_andIsNotIndexed() throws Exception {
    for (int size : List.of(0, 2, 131)) {
      ByteString options = option(53, size).concat(OPTIONS);
      RelayChain chain =
          warned(RejectReason.BAD_RELAY_ID, size + " octets long (expected 3..130)", hop(options));

      assertThat(chain.relayIds()).containsExactly(FeedItems.hex("0003000102005e1000aa"));
      assertThat(chain.relayData().endsWith(options)).isTrue();
    }
  }

  @Test
  void of_remoteIdOfTheWrongSize_staysInTheRelayData_andIsNotIndexed() throws Exception {
    for (int size : List.of(0, 4, 1_025)) {
      ByteString options = option(37, size).concat(OPTIONS);
      RelayChain chain =
          warned(
              RejectReason.BAD_REMOTE_ID, size + " octets long (expected 5..1024)", hop(options));

      assertThat(chain.remoteIds()).containsExactly(FeedItems.hex("000000096d6f64656d2d3137"));
      assertThat(chain.relayData().endsWith(options)).isTrue();
    }
  }

  @Property(tries = 200)
  void of_anyOptions_giveRelayDataAndIdsThatTheStoreAccepts(@ForAll long seed) throws Exception {
    Random random = new Random(seed);
    List<RelayHop> hops = new ArrayList<>();
    for (int i = random.nextInt(40); i >= 0; i--) {
      ByteString options = ByteString.EMPTY;
      for (int j = random.nextInt(6); j > 0; j--) {
        byte[] data = new byte[random.nextInt(1 << (random.nextInt(8) * 2))];
        random.nextBytes(data);
        int code = List.of(9, 18, 37, 53).get(random.nextInt(4));
        options =
            options
                .concat(FeedItems.hex("%04x%04x".formatted(code, data.length)))
                .concat(ByteString.copyFrom(data));
      }
      hops.add(hop(options.substring(0, Math.max(0, options.size() - random.nextInt(2)))));
    }

    RelayChain chain = RelayChain.of(hops, ByteString.EMPTY, new IgnoredParts());

    assertThat(chain.relayData().size()).isLessThanOrEqualTo(65_535);
    RelayData data =
        new RelayData(
            Ipv6Address.parse("::"), Bytes.wrap(chain.relayData().substring(16).toByteArray()));
    assertThat(data.hops()).hasSize(Math.min(32, hops.size()));
    assertThat(chain.relayIds())
        .hasSizeLessThanOrEqualTo(32)
        .allMatch(id -> Duid.isValidSize(id.size()));
    assertThat(chain.remoteIds())
        .hasSizeLessThanOrEqualTo(32)
        .allMatch(id -> id.size() >= RemoteId.SIZE_MIN && id.size() <= RemoteId.SIZE_MAX);
  }

  // Returns options with distinct relay-IDs (code 53) or remote-IDs.
  private static ByteString ids(int code, int count) {
    StringBuilder options = new StringBuilder();
    for (int i = 0; i < count; i++) {
      options.append(
          code == 53 ? "00350003%06x".formatted(i) : "00250006%08x%04x".formatted(32_473, i));
    }
    return FeedItems.hex(options.toString());
  }

  @Test
  void of_moreIdsThanRelaysCouldAdd_indexesTheOutermost() throws Exception {
    ByteString largest = ids(53, 32).concat(ids(37, 32));
    RelayChain chain = chain(List.of(hop(0, "::", "fe80::1", largest)), ByteString.EMPTY);
    assertThat(chain.relayIds()).hasSize(32);
    assertThat(chain.remoteIds()).hasSize(32);

    assertThat(
            warned(
                    RejectReason.BAD_RELAY_ID,
                    "more than 32 distinct relay-IDs in one exchange",
                    hop(1, "::", "fe80::1", ids(53, 32)),
                    hop(0, "::", "fe80::1", FeedItems.hex("00350003ffffff")))
                .relayIds())
        .isEqualTo(chain.relayIds());
    assertThat(
            warned(
                    RejectReason.BAD_REMOTE_ID,
                    "more than 32 distinct remote-IDs in one exchange",
                    hop(0, "::", "fe80::1", ids(37, 33)))
                .remoteIds())
        .isEqualTo(chain.remoteIds());
  }

  @Test
  void of_invalidHeaderFields_areRejected() {
    RelayHop good = hop(0, "::", "fe80::1", ByteString.EMPTY);
    assertRejected(
        RejectReason.BAD_RELAY,
        "link_address is 4 octets long (expected 16)",
        good.toBuilder().setLinkAddress(FeedItems.hex("7f000001")).build());
    assertRejected(
        RejectReason.BAD_RELAY,
        "peer_address is 0 octets long (expected 16)",
        good.toBuilder().clearPeerAddress().build());
    assertRejected(
        RejectReason.BAD_RELAY,
        "hop_count 256 is out of range (expected 0..255)",
        good.toBuilder().setHopCount(256).build());
    assertThatThrownBy(() -> chain(List.of(good), FeedItems.hex("00")))
        .hasMessageContaining("relay_source is 1 octet long");
  }

  @Test
  void of_moreThan32Hops_areTruncated() throws Exception {
    RelayHop hop = hop(0, "::", "fe80::1", ByteString.EMPTY);

    assertThat(chain(Collections.nCopies(32, hop), ByteString.EMPTY).relayData().size())
        .isEqualTo(16 + 32 * 38 - 4);
    List<RelayHop> hops = new ArrayList<>(Collections.nCopies(32, hop));
    hops.add(hop(0, "2001:db8:a::1", "fe80::2", OPTIONS));
    RelayChain chain =
        warned(
            RejectReason.BAD_RELAY,
            "33 relays (expected at most 32)",
            hops.toArray(RelayHop[]::new));
    assertThat(chain.relayData())
        .isEqualTo(relayData(hops.subList(1, 33).toArray(RelayHop[]::new)));
    assertThat(chain.linkAddress()).isEqualTo(FeedItems.address("2001:db8:a::1"));
  }

  @Test
  void of_relayDataLargerThanAnOption_losesItsLargestOptions() throws Exception {
    // 16 + 34 and the option's own header leave 65,481 octets.
    int largest = 65_535 - 16 - 34 - 4;
    ByteString fits =
        FeedItems.hex("0012%04x".formatted(largest)).concat(ByteString.copyFrom(new byte[largest]));
    ByteString over =
        FeedItems.hex("0012%04x".formatted(largest + 1))
            .concat(ByteString.copyFrom(new byte[largest + 1]));

    assertThat(chain(List.of(hop(0, "::", "fe80::1", fits)), ByteString.EMPTY).relayData().size())
        .isEqualTo(65_535);
    assertThat(
            warned(RejectReason.BAD_RELAY, "65536 octets long (expected at most 65535)", hop(over))
                .relayData())
        .isEqualTo(relayData(hop(ByteString.EMPTY)));
    assertThat(
            warned(RejectReason.BAD_RELAY, "expected at most 65535", hop(fits.concat(OPTIONS)))
                .relayData())
        .isEqualTo(relayData(hop(OPTIONS)));
  }
}
