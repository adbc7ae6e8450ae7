package bindery.feed.item;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feed.FeedItems;
import bindery.feed.item.ItemMapper.MappedItem;
import bindery.log.v1.Lease;
import bindery.v1.Alive;
import bindery.v1.BeginSync;
import bindery.v1.EndReason;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RejectReason;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

final class ItemMapperTest {
  private static void assertRejected(
      RejectReason reason, String expected, Exchange.Builder exchange) {
    MappedItem mapped = ItemMapper.map(FeedItems.item(exchange));
    assertThat(mapped.reason()).isEqualTo(reason);
    assertThat(mapped.message()).contains(expected).contains("expected");
    assertThat(mapped.item().hasVoid()).as("the item uses a sequence number").isTrue();
  }

  private static bindery.log.v1.Exchange accepted(Exchange.Builder exchange) {
    MappedItem mapped = ItemMapper.map(FeedItems.item(exchange));
    assertThat(mapped.message()).isEmpty();
    assertThat(mapped.warning()).isEmpty();
    assertThat(mapped.reason()).isEqualTo(RejectReason.REJECT_REASON_UNSPECIFIED);
    return mapped.item().getExchange();
  }

  private static bindery.log.v1.Exchange warned(
      RejectReason reason, String expected, Exchange.Builder exchange) {
    MappedItem mapped = ItemMapper.map(FeedItems.item(exchange));
    assertThat(mapped.isRejected()).isFalse();
    assertThat(mapped.warning().orElseThrow().getReason()).isEqualTo(reason);
    assertThat(mapped.warning().orElseThrow().getMessage()).contains(expected).contains("expected");
    assertThat(mapped.item().getExchange().getLeasesCount()).isEqualTo(exchange.getLeasesCount());
    return mapped.item().getExchange();
  }

  private static Exchange.Builder with(LeaseUpdate.Builder lease) {
    return FeedItems.exchange(1).clearLeases().addLeases(lease);
  }

  private static LeaseUpdate.Builder prefix(String address, int length) {
    return FeedItems.put(address).setKind(LeaseKind.PREFIX).setPrefixLength(length);
  }

  @Test
  void map_everyFieldOfAPut_isCopied() {
    bindery.log.v1.Exchange mapped =
        accepted(
            FeedItems.exchange(1)
                .setLink("edge-1")
                .setSubnetId(7)
                .setOptions(FeedItems.hex("0027000161"))
                .setCopy(true)
                .setHardwareAddress(FeedItems.hex("02005e20000b"))
                .clearLeases()
                .addLeases(
                    prefix("3fff:0:1::", 56)
                        .setIaid(-1)
                        .setPreferred(-1)
                        .setValid(-1)
                        .setGranted(FeedItems.CLTT - 60)
                        .setOptions(FeedItems.hex("004300024001"))
                        .setPoolId(9)
                        .setHostname("host-1")));

    assertThat(mapped.getClient()).isEqualTo(FeedItems.client(1));
    assertThat(mapped.getCltt()).isEqualTo(FeedItems.CLTT);
    assertThat(mapped.getLink()).isEqualTo("edge-1");
    assertThat(mapped.getSubnetId()).isEqualTo(7);
    assertThat(mapped.getOptions()).isEqualTo(FeedItems.hex("0027000161"));
    assertThat(mapped.getCopy()).isTrue();
    assertThat(mapped.getHardwareAddress()).isEqualTo(FeedItems.hex("02005e20000b"));
    assertThat(mapped.getRelayed()).isFalse();
    assertThat(mapped.getLeasesList())
        .containsExactly(
            Lease.newBuilder()
                .setOperation(Lease.Operation.PUT)
                .setKind(2)
                .setAddress(FeedItems.address("3fff:0:1::"))
                .setPrefixLength(56)
                .setIaid(-1)
                .setPreferred(-1)
                .setValid(-1)
                .setGranted(FeedItems.CLTT - 60)
                .setOptions(FeedItems.hex("004300024001"))
                .setPoolId(9)
                .setHostname("host-1")
                .build());
  }

  @Test
  void map_anAddress_getsLength128AndTheCltAsItsGrant() {
    Lease lease = accepted(FeedItems.exchange(1)).getLeases(0);

    assertThat(lease.getPrefixLength()).isEqualTo(128);
    assertThat(lease.getGranted()).isEqualTo(FeedItems.CLTT);
    assertThat(accepted(with(FeedItems.put("2001:db8::1").setPrefixLength(128))).getLeasesCount())
        .isEqualTo(1);
  }

  @Test
  void map_relays_becomeRelayDataAndIds() {
    bindery.log.v1.Exchange mapped =
        accepted(
            FeedItems.exchange(1)
                .addRelays(
                    RelayHop.newBuilder()
                        .setLinkAddress(FeedItems.address("2001:db8:a::1"))
                        .setPeerAddress(FeedItems.address("fe80::1"))
                        .setOptions(FeedItems.hex("00350003000301" + "002500050000000961"))));

    assertThat(mapped.getRelayed()).isTrue();
    assertThat(mapped.getLinkAddress()).isEqualTo(FeedItems.address("2001:db8:a::1"));
    assertThat(mapped.getRelayData().size()).isEqualTo(16 + 34 + 7 + 9);
    assertThat(mapped.getRelayIdsList()).containsExactly(FeedItems.hex("000301"));
    assertThat(mapped.getRemoteIdsList()).containsExactly(FeedItems.hex("0000000961"));
  }

  @Test
  void map_syncAndAlive_passAsTheyAre() {
    assertThat(
            ItemMapper.map(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build())
                .item()
                .hasBeginSync())
        .isTrue();
    assertThat(
            ItemMapper.map(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build())
                .item()
                .hasEndSync())
        .isTrue();
    assertThat(
            ItemMapper.map(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build())
                .item()
                .hasAlive())
        .isTrue();
  }

  @Test
  void map_aliveWithAGap_keepsItsStartTime() {
    Alive.Builder alive = Alive.newBuilder().setMissingSince(FeedItems.CLTT).setUnreported(true);
    assertThat(ItemMapper.map(Item.newBuilder().setAlive(alive).build()).item().getAlive())
        .isEqualTo(
            bindery.log.v1.Alive.newBuilder()
                .setMissingSince(FeedItems.CLTT)
                .setUnreported(true)
                .build());
    assertThat(
            ItemMapper.map(Item.newBuilder().setAlive(alive.setMissingSince(5)).build()).reason())
        .isEqualTo(RejectReason.BAD_INSTANT);
  }

  @Test
  void map_anItemOfNoKind_isMalformed() {
    MappedItem mapped = ItemMapper.map(Item.getDefaultInstance());
    assertThat(mapped.reason()).isEqualTo(RejectReason.MALFORMED_ITEM);
    assertThat(mapped.item().hasVoid()).isTrue();
  }

  @Test
  @DisplayName("RFC 8415 11.1: a DUID has 3..130 octets")
  void map_clientOfTheWrongSize_isRejected() {
    for (int size : List.of(1, 2, 131)) {
      assertRejected(
          RejectReason.BAD_CLIENT,
          "the client DUID is "
              + size
              + (size == 1 ? " octet" : " octets")
              + " long (expected 3..130)",
          FeedItems.exchange(1).setClient(ByteString.copyFrom(new byte[size])));
    }
    for (int size : List.of(3, 130)) {
      accepted(FeedItems.exchange(1).setClient(ByteString.copyFrom(new byte[size])));
    }
    assertRejected(RejectReason.BAD_CLIENT, "no client", FeedItems.exchange(1).clearClient());
  }

  @Test
  void map_declineWithoutClient_isAccepted() {
    LeaseUpdate.Builder decline =
        FeedItems.put("2001:db8::1").setOperation(Operation.END).setEndReason(EndReason.DECLINED);

    assertThat(accepted(with(decline).clearClient()).getLeases(0).getEndReason())
        .isEqualTo(Lease.EndReason.DECLINED);
    assertRejected(
        RejectReason.BAD_CLIENT,
        "no client",
        with(decline).addLeases(FeedItems.put("2001:db8::2")).clearClient());
  }

  @Test
  void map_endReasons_areKept() {
    for (EndReason reason :
        List.of(EndReason.RELEASED, EndReason.DECLINED, EndReason.EXPIRED, EndReason.REMOVED)) {
      assertThat(
              accepted(
                      with(
                          FeedItems.put("2001:db8::1")
                              .setOperation(Operation.END)
                              .setEndReason(reason)
                              .setValid(0)))
                  .getLeases(0)
                  .getEndReason()
                  .name())
          .isEqualTo(reason.name());
    }
    assertThat(
            accepted(with(FeedItems.put("2001:db8::1").setOperation(Operation.END)))
                .getLeases(0)
                .getEndReason())
        .isEqualTo(Lease.EndReason.RELEASED);
  }

  @Test
  void map_invalidAddress_isRejected() {
    for (String bad : List.of("::", "ff02::1")) {
      assertRejected(RejectReason.BAD_ADDRESS, bad, with(FeedItems.put(bad)));
    }
    for (int size : List.of(0, 4, 15, 17)) {
      assertRejected(
          RejectReason.BAD_ADDRESS,
          size + " octets long (expected 16)",
          with(FeedItems.put("::1").setAddress(ByteString.copyFrom(new byte[size]))));
    }
  }

  @Test
  void map_sameLeaseTwice_isRejected() {
    assertRejected(
        RejectReason.BAD_ADDRESS,
        "2001:db8::1 appears twice",
        with(FeedItems.put("2001:db8::1")).addLeases(FeedItems.put("2001:db8::1")));
    // An address and a delegated /128 with the same bits are different leases.
    accepted(with(FeedItems.put("2001:db8::1")).addLeases(prefix("2001:db8::1", 128)));
  }

  @Test
  void map_prefixLengths_areChecked() {
    for (int length : List.of(0, 129, -1)) {
      assertRejected(RejectReason.BAD_PREFIX, "1..128", with(prefix("3fff::", length)));
    }
    assertRejected(
        RejectReason.BAD_PREFIX, "expected 3fff:0:1::/56", with(prefix("3fff:0:1::1", 56)));
    assertRejected(
        RejectReason.BAD_PREFIX,
        "expected 128 or unset",
        with(FeedItems.put("2001:db8::1").setPrefixLength(64)));
    accepted(with(prefix("8000::", 1)));
    accepted(with(prefix("3fff::1", 128)));
  }

  @Test
  @DisplayName("RFC 8415 21.6: preferred must not exceed valid; both unsigned")
  void map_lifetimes_areChecked() {
    assertRejected(
        RejectReason.BAD_LIFETIME,
        "the preferred lifetime is 7201 (expected at most the valid lifetime, 7200)",
        with(FeedItems.put("2001:db8::1").setPreferred(7_201)));
    assertRejected(
        RejectReason.BAD_LIFETIME,
        "the preferred lifetime is 4294967295",
        with(FeedItems.put("2001:db8::1").setPreferred(-1)));
    assertRejected(
        RejectReason.BAD_LIFETIME,
        "the valid lifetime of a PUT is 0",
        with(FeedItems.put("2001:db8::1").setPreferred(0).setValid(0)));
    accepted(with(FeedItems.put("2001:db8::1").setPreferred(-1).setValid(-1)));
    accepted(with(FeedItems.put("2001:db8::1").setPreferred(0).setValid(1)));
  }

  @Test
  void map_timestamps_mustBeBetween2000And2136() {
    long first = 946_684_800L;
    long last = first + 0xffff_fffeL;
    accepted(FeedItems.exchange(1).setCltt(first));
    accepted(FeedItems.exchange(1).setCltt(last));
    for (long bad : new long[] {0, first - 1, last + 1, -1}) {
      assertRejected(RejectReason.BAD_INSTANT, "cltt", FeedItems.exchange(1).setCltt(bad));
    }
    assertRejected(
        RejectReason.BAD_INSTANT, "granted 5", with(FeedItems.put("2001:db8::1").setGranted(5)));
  }

  @Test
  void map_options_mustParseAndFit() {
    assertRejected(
        RejectReason.BAD_OPTIONS,
        "option 39 at offset 0 is truncated: its length field is 2 (expected at most the remaining 1 octet)",
        FeedItems.exchange(1).setOptions(FeedItems.hex("0027000261")));
    assertRejected(
        RejectReason.BAD_OPTIONS,
        "3 octets at offset 0",
        FeedItems.exchange(1).setOptions(FeedItems.hex("002700")));
    ByteString largest = FeedItems.hex("00273ffc").concat(ByteString.copyFrom(new byte[16_380]));
    accepted(FeedItems.exchange(1).setOptions(largest));
    assertThat(
            warned(
                    RejectReason.BAD_OPTIONS,
                    "16389 octets long (expected at most 16384)",
                    FeedItems.exchange(1).setOptions(largest.concat(FeedItems.hex("0027000161"))))
                .getOptions())
        .isEqualTo(FeedItems.hex("0027000161"));
    assertRejected(
        RejectReason.BAD_OPTIONS,
        "2001:db8::1 options",
        with(FeedItems.put("2001:db8::1").setOptions(FeedItems.hex("0043"))));
    assertRejected(
        RejectReason.BAD_OPTIONS,
        "256 octets long (expected at most 255)",
        with(
            FeedItems.put("2001:db8::1")
                .setOptions(FeedItems.hex("004300fc").concat(ByteString.copyFrom(new byte[252])))));
  }

  @Test
  void map_leases_areAtMost4096() {
    Exchange.Builder largest = FeedItems.exchange(1).clearLeases();
    for (int i = 1; i <= 4_096; i++) {
      largest.addLeases(FeedItems.put("2001:db8::" + Integer.toHexString(i)));
    }
    assertThat(accepted(largest).getLeasesCount()).isEqualTo(4_096);
    assertRejected(
        RejectReason.TOO_MANY_LEASES,
        "4097 leases (expected at most 4096)",
        largest.addLeases(FeedItems.put("2001:db8:1::1")));
  }

  @Test
  void map_anItemLargerThanAnEntry_isTooLarge() {
    Exchange.Builder large = FeedItems.exchange(1).clearLeases();
    for (int i = 1; i <= 1_000; i++) {
      large.addLeases(
          FeedItems.put("2001:db8::" + Integer.toHexString(i)).setHostname("h".repeat(255)));
    }
    assertRejected(RejectReason.TOO_LARGE, "too large for the Raft log", large);
  }

  @Test
  void map_exchangeWithoutLeases_mustIdentifyALink() {
    Exchange.Builder nothing = FeedItems.exchange(1).clearLeases();
    assertRejected(RejectReason.NOTHING_NAMED, "has no leases", nothing);
    accepted(FeedItems.exchange(1).clearLeases().setLink("edge-1"));
    accepted(FeedItems.exchange(1).clearLeases().setSubnetId(0));
    accepted(with(FeedItems.put("2001:db8::1").setOperation(Operation.SEEN)));
    accepted(
        FeedItems.exchange(1)
            .clearLeases()
            .addRelays(
                RelayHop.newBuilder()
                    .setLinkAddress(FeedItems.address("::"))
                    .setPeerAddress(FeedItems.address("fe80::1"))));
  }

  @Test
  void map_aCopy_allowsOnlyPuts() {
    for (Operation operation : List.of(Operation.END, Operation.SEEN)) {
      assertRejected(
          RejectReason.MALFORMED_ITEM,
          "marked as a copy but has operation " + operation,
          with(FeedItems.put("2001:db8::1").setOperation(operation)).setCopy(true));
    }
  }

  @Test
  void map_unsetOrUnknownEnum_isMalformed() {
    assertRejected(
        RejectReason.MALFORMED_ITEM,
        "operation 0",
        with(FeedItems.put("2001:db8::1").clearOperation()));
    assertRejected(
        RejectReason.MALFORMED_ITEM,
        "operation 99",
        with(FeedItems.put("2001:db8::1").setOperationValue(99)));
    assertRejected(
        RejectReason.MALFORMED_ITEM,
        "lease kind 0",
        with(FeedItems.put("2001:db8::1").clearKind()));
    assertRejected(
        RejectReason.MALFORMED_ITEM,
        "end reason 99",
        with(FeedItems.put("2001:db8::1").setOperation(Operation.END).setEndReasonValue(99)));
  }

  @Test
  void map_remainingFields_areRangeChecked() {
    assertRejected(RejectReason.UNKNOWN_SPACE, "space 1", FeedItems.exchange(1).setSpace(1));
    assertRejected(
        RejectReason.UNKNOWN_LINK,
        "129 characters",
        FeedItems.exchange(1).setLink("l".repeat(129)));
    assertRejected(
        RejectReason.BAD_RELAY,
        "relay_source is set, but relays is empty",
        FeedItems.exchange(1).setRelaySource(FeedItems.address("::1")));
    assertThat(
            warned(
                    RejectReason.MALFORMED_ITEM,
                    "33 octets",
                    FeedItems.exchange(1).setHardwareAddress(ByteString.copyFrom(new byte[33])))
                .getHardwareAddress())
        .isEmpty();
    assertRejected(
        RejectReason.MALFORMED_ITEM,
        "4294967296",
        FeedItems.exchange(1).setSubnetId(0x1_0000_0000L));
    assertRejected(
        RejectReason.MALFORMED_ITEM, "18446744073709551615", FeedItems.exchange(1).setSubnetId(-1));
    assertThat(
            warned(
                    RejectReason.MALFORMED_ITEM,
                    "256 octets",
                    with(FeedItems.put("2001:db8::1").setHostname("\u00e4".repeat(128))))
                .getLeases(0)
                .getHostname())
        .isEmpty();
  }
}
