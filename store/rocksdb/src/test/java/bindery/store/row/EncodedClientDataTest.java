package bindery.store.row;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Bytes;
import bindery.model.LeaseKey;
import bindery.store.BindingArbitraries;
import bindery.store.StoreSamples;
import bindery.store.model.StoreException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

class EncodedClientDataTest {
  @Provide
  Arbitrary<BindingRecord> bindings() {
    return BindingArbitraries.bindings();
  }

  @Provide
  Arbitrary<Long> times() {
    return Arbitraries.oneOf(
        Arbitraries.longs().between(-5, 2_005),
        Arbitraries.of(0xffff_fffeL, 0xffff_ffffL, 0x1_0000_0000L, -1L << 40, 1L << 40));
  }

  private static EncodedClientData wrap(BindingRecord binding) {
    byte[] row = StoreSamples.row(binding);
    byte[] padded = new byte[row.length + 3];
    System.arraycopy(row, 0, padded, 3, row.length);
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(padded, 3, row.length);
    return clientData;
  }

  // A straightforward encoding of RFC 8415 21.6 and 21.22.
  private static byte[] option(LeaseRecord lease, long now) {
    boolean address = lease.key().kind() == LeaseKey.Kind.ADDRESS;
    int content = (address ? 24 : 25) + lease.options().size();
    ByteBuffer out = ByteBuffer.allocate(4 + content);
    out.putShort((short) (address ? 5 : 26)).putShort((short) content);
    if (address) {
      out.put(lease.key().prefix().address().toArray());
    }
    out.putInt(remaining(lease.preferredEnd(), now)).putInt(remaining(lease.validEnd(), now));
    if (!address) {
      out.put((byte) lease.key().prefix().length());
      out.put(lease.key().prefix().address().toArray());
    }
    return out.put(lease.options().toArray()).array();
  }

  private static int remaining(long end, long now) {
    if (end == Long.MAX_VALUE) {
      return -1;
    }
    BigInteger left = BigInteger.valueOf(end).subtract(BigInteger.valueOf(now));
    return left.max(BigInteger.ZERO).min(BigInteger.valueOf(0xffff_fffeL)).intValue();
  }

  private static List<byte[]> live(BindingRecord binding, long now) {
    List<byte[]> options = new ArrayList<>();
    for (LeaseRecord lease : binding.leases().values()) {
      if (lease.validEnd() > now) {
        options.add(option(lease, now));
      }
    }
    return options;
  }

  // S-58, T-17: only live leases, with their remaining lifetimes, in pages of any size.
  @Property(tries = 500)
  void copyLeases_inPagesOfAnySize_matchesReferenceEncoding(
      @ForAll("bindings") BindingRecord binding,
      @ForAll("times") long now,
      @ForAll @IntRange(min = 284, max = 2_000) int capacity) {
    EncodedClientData clientData = wrap(binding);
    List<byte[]> expected = live(binding, now);
    assertThat(clientData.isLive(now)).isEqualTo(!expected.isEmpty());
    assertThat(clientData.hasMoreLeases(now)).isEqualTo(!expected.isEmpty());
    int next = 0;
    byte[] page = new byte[capacity + 10];
    while (clientData.hasMoreLeases(now)) {
      Arrays.fill(page, (byte) 0x5a);
      int end = clientData.copyLeases(page, 4, capacity, now, now);
      int position = 4;
      while (position < end) {
        byte[] option = expected.get(next++);
        assertThat(Arrays.copyOfRange(page, position, position + option.length)).isEqualTo(option);
        position += option.length;
      }
      assertThat(position).isEqualTo(end).isGreaterThan(4).isLessThanOrEqualTo(4 + capacity);
      assertThat(page[end]).isEqualTo((byte) 0x5a);
      if (next < expected.size()) {
        assertThat(end + expected.get(next).length).isGreaterThan(4 + capacity);
      }
    }
    assertThat(next).isEqualTo(expected.size());
    assertThat(clientData.copyLeases(page, 4, capacity, now, now)).isEqualTo(4);
    clientData.rewind();
    assertThat(clientData.hasMoreLeases(now)).isEqualTo(!expected.isEmpty());
  }

  @Property(tries = 100)
  void copyLeases_whole_neverExceedsItsSize(
      @ForAll("bindings") BindingRecord binding, @ForAll("times") long now) {
    EncodedClientData clientData = wrap(binding);
    byte[] target = new byte[clientData.leasesSize()];
    int end = clientData.copyLeases(target, 0, target.length, now, now);
    assertThat(end).isEqualTo(live(binding, now).stream().mapToInt(o -> o.length).sum());
    assertThat(clientData.hasMoreLeases(now)).isFalse();
  }

  // S-57: the age of the last exchange; 0 if it is in the future, and at most 32 bits.
  @Property(tries = 100)
  void copyHead_isClientAndAge(
      @ForAll("bindings") BindingRecord binding, @ForAll @IntRange(min = 0, max = 9) int offset) {
    EncodedClientData clientData = wrap(binding);
    for (long age : new long[] {0, 1, 0xffff_ffffL, 0x1_0000_0000L, -1, -100_000}) {
      long now = binding.cltt() + age;
      if (age > 0 == now > binding.cltt()) {
        byte[] target = new byte[offset + clientData.headSize()];
        assertThat(clientData.copyHead(target, offset, now)).isEqualTo(target.length);
        ByteBuffer expected = ByteBuffer.allocate(clientData.headSize());
        expected.putShort((short) 1).putShort((short) binding.client().octets().size());
        expected.put(binding.client().octets().toArray());
        expected.putShort((short) 46).putShort((short) 4);
        expected.putInt((int) Math.max(0, Math.min(age, 0xffff_ffffL)));
        assertThat(Arrays.copyOfRange(target, offset, target.length)).isEqualTo(expected.array());
      }
    }
  }

  @Property(tries = 100)
  void fields_matchBinding(@ForAll("bindings") BindingRecord binding) {
    EncodedClientData clientData = wrap(binding);
    assertThat(clientData.cltt()).isEqualTo(binding.cltt());
    assertThat(clientData.lastChange()).isEqualTo(binding.lastChange());
    assertThat(clientData.client()).isEqualTo(binding.client());
    byte[] relayData = new byte[clientData.relayDataSize()];
    assertThat(clientData.copyRelayData(relayData, 0)).isEqualTo(relayData.length);
    assertThat(Bytes.wrap(relayData)).isEqualTo(binding.relayData());
    byte[] options = new byte[clientData.optionsSize()];
    assertThat(clientData.copyOptions(options, 0)).isEqualTo(options.length);
    assertThat(Bytes.wrap(options)).isEqualTo(binding.options());
  }

  @Property(tries = 100)
  void isLive_byKey_matchesLease(
      @ForAll("bindings") BindingRecord binding, @ForAll("times") long now) {
    EncodedClientData clientData = wrap(binding);
    for (LeaseRecord lease : binding.leases().values()) {
      assertThat(clientData.isLive(lease.key(), now)).isEqualTo(lease.isLive(now));
    }
    LeaseKey other = StoreSamples.prefix("2001:db8:dead::/61");
    assertThat(clientData.isLive(other, now)).isFalse();
  }

  // T-17, RFC 8415 21.6: deprecated, infinite, and preferred never above valid.
  @Example
  void copyLeases_specialLifetimes_followRfc() {
    LeaseKey deprecated = StoreSamples.address("2001:db8::1");
    LeaseKey infinite = StoreSamples.address("2001:db8::2");
    LeaseKey reversed = StoreSamples.address("2001:db8::3");
    EncodedClientData clientData =
        wrap(
            StoreSamples.binding(
                7,
                StoreSamples.CLIENT,
                StoreSamples.lease(deprecated, 100, 300),
                StoreSamples.lease(infinite, Long.MAX_VALUE, Long.MAX_VALUE),
                StoreSamples.lease(reversed, 900, 400)));
    byte[] out = new byte[clientData.leasesSize()];
    assertThat(clientData.copyLeases(out, 0, out.length, 200, 200)).isEqualTo(3 * 28);
    ByteBuffer read = ByteBuffer.wrap(out);
    assertThat(read.getInt(20)).isZero();
    assertThat(read.getInt(24)).isEqualTo(100);
    assertThat(read.getInt(48)).isEqualTo(-1);
    assertThat(read.getInt(52)).isEqualTo(-1);
    assertThat(read.getInt(76)).isEqualTo(200);
    assertThat(read.getInt(80)).isEqualTo(200);
  }

  @Example
  void wrap_invalidBytes_throwsStoreException() {
    EncodedClientData clientData = new EncodedClientData();
    byte[] row = StoreSamples.clientData(StoreSamples.binding(7, StoreSamples.CLIENT));
    assertThatThrownBy(() -> clientData.wrap(new byte[0], 0, 0)).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> clientData.wrap(row, 0, row.length - 1))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> clientData.wrap(new byte[64], 0, 64))
        .isInstanceOf(StoreException.class);
    clientData.wrap(row, 0, row.length);
    assertThat(clientData.isLive(0)).isFalse();
  }

  // A lease whose length exceeds the row.
  @Example
  void copyLeases_leaseBeyondItsEnd_isAStoreException() {
    BindingRecord binding =
        StoreSamples.binding(
            7, StoreSamples.CLIENT, StoreSamples.lease(StoreSamples.address("2001:db8::1"), 1, 2));
    byte[] row = StoreSamples.clientData(binding);
    row[row.length - 25] = 100;
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(row, 0, row.length);
    byte[] target = new byte[500];
    for (long now : new long[] {0, 1}) {
      clientData.rewind();
      assertThatThrownBy(() -> clientData.copyLeases(target, 0, 500, now, now))
          .isInstanceOf(StoreException.class);
    }
  }

  private static EncodedClientData wrap(String row) {
    byte[] bytes = Bytes.parseHex(row.replace(" ", "")).toArray();
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(bytes, 0, bytes.length);
    return clientData;
  }

  // A lease that ends within its option header, or before its lifetimes.
  @Example
  void hasMoreLeases_leaseThatIsCutOff_isAStoreException() {
    for (String lease : List.of("0005", "0005 0018 20010db8", "001a 0019 00000000 00000000 38")) {
      int size = lease.replace(" ", "").length() / 2;
      EncodedClientData clientData =
          wrap(
              "01 00 0000000000000100 0000000000000101 0000000000000000 0a 0001"
                  + HexFormat.of().toHexDigits(size)
                  + "0000 0000 0001 000a 000300010a0b0c0d0e0f 002e 0004 00000000"
                  + lease);
      assertThatThrownBy(() -> clientData.hasMoreLeases(1))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("lease options that fill " + size + " bytes");
    }
  }

  // Wide ends for fewer leases than there are.
  @Example
  void copyLeases_moreLeasesThanWideEnds_isAStoreException() {
    EncodedClientData clientData =
        wrap(
            "01 01 0000000000000100 0000000000000101 0000000000000000 0a 0000 0000001c 0000 0000"
                + "0001 000a 000300010a0b0c0d0e0f 002e 0004 00000000"
                + "0005 0018 20010db8000000000000000000000001 00000200 00000300");
    assertThatThrownBy(() -> clientData.hasMoreLeases(1))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("0 leases");
    assertThatThrownBy(() -> clientData.copyLeases(new byte[100], 0, 100, 1, 1))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("0 leases");
  }
}
