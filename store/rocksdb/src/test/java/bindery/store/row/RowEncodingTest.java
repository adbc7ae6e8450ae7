package bindery.store.row;

import static bindery.store.row.KeysTest.assertHex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Settings;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.store.BindingArbitraries;
import bindery.store.StoreSamples;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowBounds;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Tests the encoding of lease rows, meta rows and write batches. */
class RowEncodingTest {
  @Provide
  Arbitrary<Duid> clients() {
    return BindingArbitraries.duids().injectNull(0.2);
  }

  @Property
  void leaseRow_tombstone_roundTrips(
      @ForAll("clients") Duid client,
      @ForAll long cltt,
      @ForAll int feeder,
      @ForAll long sequence,
      @ForAll long end) {
    LeaseRow row = LeaseRow.ended(new Tombstone(client, cltt, feeder, sequence, end));
    assertThat(LeaseRow.decode(row.encode())).isEqualTo(row);
    assertThat(LeaseRow.hasBinding(row.encode())).isFalse();
  }

  @Property
  void leaseRow_anyBytes_decodesOrThrowsStoreException(@ForAll byte[] bytes) {
    try {
      LeaseRow row = LeaseRow.decode(bytes);
      assertThat(row.binding() == null).isNotEqualTo(row.tombstone() == null);
    } catch (StoreException e) {
      assertThat(e.getMessage()).isNotEmpty();
    }
  }

  @Example
  void leaseRow_workedExamples_areTheDocumentedHex() {
    LeaseRow owned = LeaseRow.boundTo(new BindingKey(7, StoreSamples.CLIENT), 0);
    assertHex(owned.encode(), "01 01 00000007 000300010a0b0c0d0e0f");
    assertThat(LeaseRow.decode(owned.encode())).isEqualTo(owned);
    assertThat(LeaseRow.hasBinding(owned.encode())).isTrue();
    LeaseRow withSource = LeaseRow.boundTo(new BindingKey(7, StoreSamples.CLIENT), 2);
    assertHex(withSource.encode(), "03 01 02 00000007 000300010a0b0c0d0e0f");
    assertThat(LeaseRow.decode(withSource.encode())).isEqualTo(withSource);
    assertThat(LeaseRow.hasBinding(withSource.encode())).isTrue();
    assertHex(LeaseRow.ended(new Tombstone(null, 10, 3, 5, 20)).encode(), "01 02 00 14 03 05 28");
    FormerBinding former = new FormerBinding(7, List.of(), List.of(), Bytes.EMPTY);
    LeaseRow withFormer = LeaseRow.ended(new Tombstone(null, 10, 3, 5, 20, null, former));

    assertHex(withFormer.encode(), "01 02 00 14 03 05 28");
    // Only version 0.x writes format 02.
    assertThat(LeaseRow.decode(Bytes.parseHex("02020014030528070000").toArray()))
        .isEqualTo(withFormer);
    byte[] ownedInFormat2 = owned.encode();
    ownedInFormat2[0] = 2;
    assertThatThrownBy(() -> LeaseRow.decode(ownedInFormat2))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("an owner in format 2");
    assertThatIllegalArgumentException().isThrownBy(() -> new LeaseRow(null, 0, null));
  }

  @Example
  void metaRow_workedExample_isTheDocumentedHex() {
    AppliedIndex applied = new AppliedIndex(3, 1_234);
    assertHex(MetaRowCodec.encodeApplied(applied), "01 0000000000000003 00000000000004d2");
    assertThat(MetaRowCodec.parseApplied(MetaRowCodec.encodeApplied(applied))).isEqualTo(applied);
    assertThat(MetaRowCodec.parseNumber(MetaKey.LEVEL, MetaRowCodec.encodeNumber(-5)))
        .isEqualTo(-5);
    assertThat(MetaRowCodec.encodeMarker()).containsExactly(1);
    Settings settings = Settings.newBuilder().setRetainEndedSeconds(5).build();
    assertThat(
            MetaRowCodec.parse("settings", Settings.parser(), MetaRowCodec.encodeMessage(settings)))
        .isEqualTo(settings);
  }

  @Example
  void metaRow_corruptOrNewer_reportsWhich() {
    assertThatThrownBy(() -> MetaRowCodec.parseApplied(new byte[] {1, 2}))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("corrupt meta row applied");
    assertThatThrownBy(() -> MetaRowCodec.parseApplied(new byte[] {2}))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("newer version");
    assertThatThrownBy(() -> MetaRowCodec.parseSource(new byte[] {1, -1, -1}))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("corrupt source row");
    assertThatThrownBy(() -> MetaRowCodec.parseNumber(MetaKey.LEVEL, new byte[0]))
        .isInstanceOf(StoreException.class);
  }

  @Example
  void rowBatch_workedExample_isTheDocumentedHex() {
    Map<ColumnFamily, Integer> ids = new EnumMap<>(ColumnFamily.class);
    ids.put(ColumnFamily.LINK, 7);
    RowBatch batch = new RowBatch(ids, new RowBounds());
    batch.delete(ColumnFamily.LINK, Keys.link(7));
    assertHex(batch.serialized(), "0000000000000000 01000000 04 07 04 00000007");
    assertThat(batch.serialized()[8]).as("count").isEqualTo((byte) 1);
    assertThat(batch.touches(ColumnFamily.LINK)).isTrue();
    assertThat(batch.serialized()).hasSize(12 + 7);
    batch.clear();
    assertThat(batch.serialized()).isEqualTo(new byte[12]);
    assertThat(batch.touches(ColumnFamily.LINK)).isFalse();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> batch.delete(ColumnFamily.META, MetaKey.LEVEL.toBytes()));
  }
}
