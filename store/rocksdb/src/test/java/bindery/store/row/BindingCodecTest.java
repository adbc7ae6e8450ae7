package bindery.store.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederClock;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.BindingArbitraries;
import bindery.store.StoreSamples;
import bindery.store.model.LinkHint;
import bindery.store.model.StoreException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class BindingCodecTest {
  @Provide
  Arbitrary<BindingRecord> bindings() {
    return BindingArbitraries.bindings();
  }

  @Property(tries = 500)
  void decode_encodedBinding_roundTrips(@ForAll("bindings") BindingRecord binding) {
    BindingRecord read = BindingCodec.decode(binding.key(), StoreSamples.row(binding));
    assertThat(read).usingRecursiveComparison().isEqualTo(binding);
  }

  // This bound decides when an entry is split and when an update is rejected.
  @Property(tries = 500)
  void encode_anyBinding_staysWithinSizeBound(@ForAll("bindings") BindingRecord binding) {
    assertThat(StoreSamples.row(binding).length)
        .isLessThanOrEqualTo((int) (binding.attributeBytes() + binding.leaseBytes()));
  }

  @Example
  void encode_largestLease_staysWithinSizeBound() {
    long never = Long.MAX_VALUE;
    LeaseRecord lease =
        new LeaseRecord(
            StoreSamples.prefix("2001:db8::/56"),
            -1,
            Long.MIN_VALUE / 4,
            never,
            never - 1, // forces wide ends too
            Long.MIN_VALUE / 4,
            new LinkHint("\uffff".repeat(128), -1, -1, Ipv6Address.parse("2001:db8::1")),
            -1,
            -1,
            List.of(new LeaseSource(-1, -1)),
            Bytes.wrap(new byte[LeaseRecord.OPTIONS_MAX]),
            new LeaseDescription(-1, "\uffff".repeat(255)),
            Long.MAX_VALUE / 4,
            true,
            true,
            true);
    BindingRecord binding = StoreSamples.binding(-1, StoreSamples.CLIENT, lease);
    int others = StoreSamples.row(StoreSamples.binding(-1, StoreSamples.CLIENT)).length;

    assertThat((long) StoreSamples.row(binding).length - others)
        .isLessThanOrEqualTo(lease.maxEncodedSize());
  }

  @Property(tries = 200)
  void encode_anyBinding_startsWithClientData(@ForAll("bindings") BindingRecord binding) {
    byte[] row = StoreSamples.row(binding);
    byte[] clientData = StoreSamples.clientData(binding);
    assertThat(Arrays.copyOf(row, clientData.length)).isEqualTo(clientData);
  }

  // Corrupt bytes must cause no other exception and no endless loop.
  @Property(tries = 500)
  void decode_corruptBytes_returnsBindingOrThrowsStoreException(
      @ForAll("bindings") BindingRecord binding,
      @ForAll @IntRange(min = 0, max = 1 << 20) int position,
      @ForAll byte value,
      @ForAll boolean cut) {
    byte[] row = StoreSamples.row(binding);
    row[position % row.length] = value;
    byte[] altered = cut ? Arrays.copyOf(row, position % row.length) : row;
    try {
      assertThat(BindingCodec.decode(binding.key(), altered).key()).isEqualTo(binding.key());
    } catch (StoreException e) {
      assertThat(e).hasMessageMatching("(?s).*(orrupt|newer version).*");
    }
  }

  @Example
  void encode_workedExample_isTheDocumentedHex() {
    LeaseKey key = StoreSamples.address("2001:db8::1");
    LeaseRecord lease =
        new LeaseRecord(
            key,
            1,
            256,
            512,
            768,
            256,
            LinkHint.NONE,
            3,
            5,
            List.of(new LeaseSource(2, 1)),
            Bytes.EMPTY,
            LeaseDescription.EMPTY,
            256,
            false,
            false,
            false);
    BindingRecord binding = StoreSamples.binding(7, StoreSamples.CLIENT, lease);
    binding.setCltt(256);
    binding.setLastChange(257);
    binding.setScheduledExpiry(100);
    String clientData =
        "01 00 0000000000000100 0000000000000101 0000000000000300 0a 0001 0000001c 0000 0000"
            + "0001 000a 000300010a0b0c0d0e0f  002e 0004 00000000"
            + "0005 0018 20010db8000000000000000000000001 00000200 00000300";
    String bookkeeping = "00 65 00 00 00 01 00000001 00 00 03 05 01 02 01 00 00";
    assertThat(Bytes.wrap(StoreSamples.clientData(binding)))
        .isEqualTo(Bytes.parseHex(clientData.replace(" ", "")));
    assertThat(Bytes.wrap(StoreSamples.row(binding)))
        .isEqualTo(Bytes.parseHex((clientData + bookkeeping).replace(" ", "")));
  }

  @Example
  void decode_newerFormat_reportsFormat() {
    byte[] row = StoreSamples.row(StoreSamples.binding(7, StoreSamples.CLIENT));
    row[0] = 2;
    assertThatThrownBy(() -> BindingCodec.decode(new BindingKey(7, StoreSamples.CLIENT), row))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("format 2")
        .hasMessageContaining("newer version");
  }

  @Example
  void decode_rowOfAnotherClient_isCorrupt() {
    byte[] row = StoreSamples.row(StoreSamples.binding(7, StoreSamples.CLIENT));
    assertThatThrownBy(() -> BindingCodec.decode(new BindingKey(7, StoreSamples.client(1)), row))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(StoreSamples.CLIENT.toString());
  }

  // The subnet id would be lost when the row is written again.
  @Example
  void decode_subnetIdWithoutSource_isCorrupt() {
    LeaseRecord lease = StoreSamples.lease(StoreSamples.address("2001:db8::1"), 512, 768);
    BindingRecord binding = StoreSamples.binding(7, StoreSamples.CLIENT, lease);
    byte[] clientData = StoreSamples.clientData(binding);
    Bytes bookkeeping =
        Bytes.parseHex("0000000000" + "00000000010000" + "020011" + "03050102010000");
    byte[] row = Arrays.copyOf(clientData, clientData.length + bookkeeping.size());
    bookkeeping.copyTo(row, clientData.length);
    BindingKey key = binding.key();
    assertThatThrownBy(() -> BindingCodec.decode(key, row))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("subnet id 17 without a source");
    row[row.length - 9] = 4;
    assertThat(BindingCodec.decode(key, row).leases().values())
        .singleElement()
        .extracting(LeaseRecord::hint)
        .isEqualTo(new LinkHint("", 4, 17, null));
  }

  // 4,096 leases fit; one more is refused with a clear message.
  @Example
  void encode_atTheLimits_fitsAndBeyondIsRefused() {
    BindingRecord full = StoreSamples.binding(7, StoreSamples.CLIENT);
    for (int i = 0; i < BindingRecord.LEASES_MAX; i++) {
      full.put(
          StoreSamples.lease(
              StoreSamples.address("2001:db8::" + Integer.toHexString(i + 1)), 10, 20));
    }
    full.setRelayData(Bytes.wrap(new byte[0xffff]));
    full.setOptions(Bytes.wrap(new byte[0xffff]));
    byte[] row = StoreSamples.row(full);
    assertThat(BindingCodec.decode(full.key(), row).leases()).isEqualTo(full.leases());
    full.put(StoreSamples.lease(StoreSamples.address("2001:db8::ffff:1"), 10, 20));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> StoreSamples.row(full))
        .withMessageContaining("4097 leases");
    BindingRecord wide = StoreSamples.binding(7, StoreSamples.CLIENT);
    wide.setRelayData(Bytes.wrap(new byte[0x1_0000]));
    assertThatIllegalArgumentException().isThrownBy(() -> StoreSamples.row(wide));
  }

  @Property(tries = 500)
  void commonShift_anyBinding_agreesWithTheDecodedLeases(
      @ForAll("bindings") BindingRecord binding, @ForAll boolean hasOneClock) {
    List<Source> sources =
        binding.leases().values().stream()
            .flatMap(lease -> lease.sources().stream())
            .map(holder -> sourceBehind(holder.id(), hasOneClock ? 1 : holder.id() & 3))
            .toList();
    AnswerClocks clocks = new AnswerClocks(sources, SourceClocks.NONE, 0, () -> 0);
    List<Long> shifts =
        binding.leases().values().stream()
            .map(lease -> clocks.shiftOf(lease.sources(), lease.granted(), lease.validEnd()))
            .distinct()
            .toList();
    byte[] row = StoreSamples.row(binding);
    EncodedClientData encoded = new EncodedClientData();
    encoded.wrap(row, 0, row.length);

    assertThat(BindingCodec.commonShift(encoded, clocks))
        .isEqualTo(
            shifts.size() > 1
                ? OptionalLong.empty()
                : OptionalLong.of(shifts.isEmpty() ? 0 : shifts.get(0)));
  }

  private static Source sourceBehind(int id, int minutes) {
    FeederClock.Builder clock =
        FeederClock.newBuilder().setCurrent(-60_000L * minutes).setPrevious(-60_000L * minutes);
    return Source.newBuilder().setId(id).addFeeders(Feeder.newBuilder().setClock(clock)).build();
  }
}
