package bindery.store.tool;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.EndedPeriods;
import bindery.log.v1.HistoryRecord;
import bindery.log.v1.Link;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.LeaseKey;
import bindery.store.RocksDbFixture;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRow;
import bindery.store.row.MetaKey;
import bindery.store.row.Tombstone;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreVerifierTest {
  private static final LeaseKey ADDRESS = StoreSamples.address("2001:db8::1");
  private static final LeaseKey PREFIX = StoreSamples.prefix("2001:db8:ff00::/56");
  private static final LeaseKey TOMBSTONED = StoreSamples.address("2001:db8::dead");
  private static final BindingKey KEY = new BindingKey(7, StoreSamples.CLIENT);

  private final Path temp;

  StoreVerifierTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private static BindingRecord binding() {
    BindingRecord binding = new BindingRecord(KEY);
    binding.put(StoreSamples.lease(ADDRESS, 100, 200));
    binding.put(StoreSamples.lease(PREFIX, Long.MAX_VALUE, Long.MAX_VALUE));
    binding.setIds(List.of(StoreSamples.RELAY), List.of(StoreSamples.REMOTE));
    binding.setScheduledExpiry(150);
    return binding;
  }

  private static void seed(RowBatch batch) {
    StoreSamples.put(batch, binding());
    StoreSamples.put(batch, StoreSamples.binding(7, StoreSamples.client(1)));
    batch.put(ColumnFamily.META, MetaKey.CARRIED_RELAY_ID.toBytes(), MetaRowCodec.encodeMarker());
    batch.put(ColumnFamily.META, MetaKey.CARRIED_REMOTE_ID.toBytes(), MetaRowCodec.encodeMarker());
    batch.put(
        ColumnFamily.META,
        MetaKey.APPLIED.toBytes(),
        MetaRowCodec.encodeApplied(new AppliedIndex(1, 9)));
    Tombstone tombstone = new Tombstone(StoreSamples.CLIENT, 5, 1, 1, 20);
    batch.put(ColumnFamily.LEASE, Keys.lease(0, TOMBSTONED), LeaseRow.ended(tombstone).encode());
    batch.put(ColumnFamily.EXPIRY, Keys.expiry(20, 0, TOMBSTONED));
    Link link = Link.newBuilder().setId(7).setName("edge").build();
    batch.put(ColumnFamily.LINK, Keys.link(7), MetaRowCodec.encodeMessage(link));
    Source source = Source.newBuilder().setName("kea").build();
    batch.put(ColumnFamily.SOURCE, Keys.source("kea"), MetaRowCodec.encodeMessage(source));
  }

  // Nothing is flushed, so that each call begins with an empty store.
  private StoreVerifier.Report verify(Consumer<RowBatch> change) {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(StoreVerifierTest::seed);
      fixture.write(change);
      try (StoreView view = fixture.view()) {
        StoreVerifier.Report report = StoreVerifier.verify(view);
        assertThat(report.revision()).isEqualTo(9);
        if (report.errors().isEmpty()) {
          StoreDigest content = StoreDigest.read(view, () -> false);
          assertThat(content.hash()).isEqualTo(report.contentHash());
          assertThat(content.bindings()).isEqualTo(report.bindings());
          assertThat(content.leases()).isEqualTo(report.leases());
        }
        return report;
      }
    }
  }

  @Test
  void verify_consistentStore_readsNoBlockForEachKeyOfAnIndex() {
    int clients = 500;
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int i = 1; i <= clients; i++) {
              BindingRecord binding = new BindingRecord(new BindingKey(7, StoreSamples.client(i)));
              binding.put(StoreSamples.lease(StoreSamples.address("2001:db8::" + i), 100, 200));
              binding.setScheduledExpiry(150);
              StoreSamples.put(batch, binding);
            }
          });
      fixture.flush();
      try (StoreView view = fixture.view()) {
        assertThat(StoreVerifier.verify(view).errors()).isEmpty();

        // Only the row of each lease is looked up.
        assertThat(view.stats().lookups())
            .filteredOn(lookups -> lookups.kind().equals("data"))
            .singleElement()
            .satisfies(data -> assertThat(data.hits() + data.misses()).isLessThan(2L * clients));
      }
    }
  }

  @Test
  void verify_consistentStore_findsNoError() {
    StoreVerifier.Report report = verify(batch -> {});
    assertThat(report.errors()).isEmpty();
    assertThat(report.bindings()).isEqualTo(2);
    assertThat(report.leases()).isEqualTo(2);
    assertThat(report.contentHash().size()).isEqualTo(32);
  }

  private static HistoryRecord endedPeriods(LeaseKey... leases) {
    EndedPeriods.Builder periods =
        EndedPeriods.newBuilder()
            .setClient(ByteString.copyFrom(StoreSamples.CLIENT.octets().toArray()));
    for (LeaseKey lease : leases) {
      periods
          .addPeriodsBuilder()
          .setKind(lease.kind().code())
          .getPrefixBuilder()
          .setAddress(ByteString.copyFrom(lease.prefix().address().toArray()))
          .setLength(lease.prefix().length());
    }
    return HistoryRecord.newBuilder().setPeriods(periods).build();
  }

  @Test
  void verify_historyRecordWithOneLeaseTwice_needsOneIndexRow() {
    byte[] key = HistoryKeys.record(10, 1);
    Consumer<RowBatch> doubled =
        b ->
            b.put(
                    ColumnFamily.HISTORY,
                    key,
                    MetaRowCodec.encodeMessage(endedPeriods(PREFIX, PREFIX)))
                .put(ColumnFamily.HISTORY, HistoryKeys.index(HistoryKeys.INDEX_ROWS, PREFIX, key));
    byte[] orphan = HistoryKeys.index(HistoryKeys.INDEX_ROWS, ADDRESS, key);

    assertThat(verify(doubled).errors()).isEmpty();
    assertThat(verify(doubled.andThen(b -> b.put(ColumnFamily.HISTORY, orphan))).errors())
        .containsExactly("the history index has 1 row without a history record");
  }

  @Test
  void verify_missingIndexRow_reportsIt() {
    assertThat(verify(b -> b.delete(ColumnFamily.CLIENT, Keys.client(0, KEY))).errors())
        .singleElement()
        .asString()
        .contains("missing from the client index");
    assertThat(
            verify(b -> b.delete(ColumnFamily.RELAY, Keys.relay(0, StoreSamples.RELAY, KEY)))
                .errors())
        .singleElement()
        .asString()
        .contains("missing from the relay-ID index");
    assertThat(
            verify(b -> b.delete(ColumnFamily.REMOTE, Keys.remote(0, StoreSamples.REMOTE, KEY)))
                .errors())
        .singleElement()
        .asString()
        .contains("missing from the remote-ID index");
    assertThat(verify(b -> b.delete(ColumnFamily.LEASE, Keys.lease(0, ADDRESS))).errors())
        .singleElement()
        .asString()
        .contains("missing from the lease index for 2001:db8::1");
    assertThat(verify(b -> b.delete(ColumnFamily.EXPIRY, Keys.expiry(150, KEY))).errors())
        .singleElement()
        .asString()
        .contains("missing from the expiry index at time 150");
    assertThat(verify(b -> b.delete(ColumnFamily.EXPIRY, Keys.expiry(20, 0, TOMBSTONED))).errors())
        .singleElement()
        .asString()
        .contains("tombstone of 2001:db8::dead");
  }

  @Test
  void verify_leaseRowWithAnotherSource_reportsIt() {
    byte[] row = LeaseRow.boundTo(KEY, 99).encode();

    assertThat(verify(b -> b.put(ColumnFamily.LEASE, Keys.lease(0, ADDRESS), row)).errors())
        .singleElement()
        .asString()
        .endsWith("but the lease index names another source");
  }

  @Test
  void verify_indexRowWithoutBinding_reportsIt() {
    BindingKey gone = new BindingKey(8, StoreSamples.CLIENT);
    List<Consumer<RowBatch>> changes =
        List.of(
            b -> b.put(ColumnFamily.CLIENT, Keys.client(0, gone)),
            b -> b.put(ColumnFamily.RELAY, Keys.relay(0, StoreSamples.RELAY, gone), new byte[1]),
            b -> b.put(ColumnFamily.REMOTE, Keys.remote(0, StoreSamples.REMOTE, gone)),
            b ->
                b.put(
                    ColumnFamily.LEASE,
                    Keys.lease(0, StoreSamples.address("2001:db8::2")),
                    LeaseRow.boundTo(KEY, 0).encode()),
            b -> b.put(ColumnFamily.EXPIRY, Keys.expiry(151, KEY)),
            b -> b.put(ColumnFamily.EXPIRY, Keys.expiry(20, 0, PREFIX)));
    List<String> labels = List.of("client", "relay", "remote", "lease", "expiry", "expiry");
    for (int i = 0; i < changes.size(); i++) {
      try (RocksDbFixture fixture = new RocksDbFixture(temp.resolve(String.valueOf(i)))) {
        fixture.write(StoreVerifierTest::seed);
        fixture.write(changes.get(i));
        try (StoreView view = fixture.view()) {
          assertThat(StoreVerifier.verify(view).errors())
              .singleElement()
              .asString()
              .startsWith(labels.get(i) + " row ");
        }
      }
    }
  }

  @Test
  void verify_indexDisagreesWithBinding_reportsIt() {
    BindingRecord changed = binding();
    changed.setCltt(77);
    assertThat(
            verify(b -> b.put(ColumnFamily.BINDING, KEY.toBytes(), StoreSamples.row(changed)))
                .errors())
        .singleElement()
        .asString()
        .contains("differs from the binding");
    assertThat(
            verify(
                    b ->
                        b.put(
                            ColumnFamily.LEASE,
                            Keys.lease(0, ADDRESS),
                            LeaseRow.boundTo(new BindingKey(7, StoreSamples.client(1)), 0)
                                .encode()))
                .errors())
        .anyMatch(error -> error.contains("but the lease index assigns it to"));
    BindingRecord late = binding();
    late.setScheduledExpiry(201);
    assertThat(
            verify(
                    b -> {
                      b.put(ColumnFamily.BINDING, KEY.toBytes(), StoreSamples.row(late));
                      b.delete(ColumnFamily.EXPIRY, Keys.expiry(150, KEY));
                      b.put(ColumnFamily.EXPIRY, Keys.expiry(201, KEY));
                    })
                .errors())
        .anyMatch(error -> error.contains("but the expiry check is scheduled later, at 201"));
  }

  @Test
  void verify_corruptOrMisplacedRows_areReportedNotThrown() {
    byte[] row = StoreSamples.row(binding());
    row[row.length - 1] = 99;
    assertThat(verify(b -> b.put(ColumnFamily.BINDING, KEY.toBytes(), row)).errors())
        .anyMatch(error -> error.contains("corrupt binding row"));
    assertThat(
            verify(b -> b.delete(ColumnFamily.META, MetaKey.CARRIED_RELAY_ID.toBytes())).errors())
        .anyMatch(error -> error.contains("a binding has a relay-ID"));
    Link link = Link.newBuilder().setId(8).setName("edge").build();
    assertThat(
            verify(b -> b.put(ColumnFamily.LINK, Keys.link(7), MetaRowCodec.encodeMessage(link)))
                .errors())
        .anyMatch(error -> error.contains("the row key does not match the link id 8"));
    assertThat(verify(b -> b.put(ColumnFamily.SOURCE, Keys.source("x"), new byte[1])).errors())
        .anyMatch(error -> error.contains("source row"));
    assertThat(verify(b -> b.put(ColumnFamily.LEASE, new byte[3], new byte[1])).errors())
        .anyMatch(error -> error.contains("lease row 000000"));
  }

  @Test
  void verify_overErrorLimit_keepsTheFirst() {
    List<BindingRecord> many = new ArrayList<>();
    for (int i = 0; i < StoreVerifier.ERRORS_MAX + 20; i++) {
      many.add(StoreSamples.binding(1, StoreSamples.client(i)));
    }
    StoreVerifier.Report report =
        verify(
            b ->
                many.forEach(
                    r -> b.put(ColumnFamily.BINDING, r.key().toBytes(), StoreSamples.row(r))));
    assertThat(report.errors()).hasSize(StoreVerifier.ERRORS_MAX);
  }

  // The hash depends only on content, not on the scheduled expiry or the order of writes.
  @Test
  void contentHash_dependsOnlyOnContent() {
    StoreVerifier.Report plain = verify(batch -> {});
    BindingRecord rescheduled = binding();
    rescheduled.setScheduledExpiry(140);
    StoreVerifier.Report afterReschedule =
        verify(
            b -> {
              b.delete(ColumnFamily.EXPIRY, Keys.expiry(150, KEY));
              StoreSamples.put(b, rescheduled);
            });
    assertThat(afterReschedule.errors()).isEmpty();
    assertThat(afterReschedule.contentHash()).isEqualTo(plain.contentHash());
    BindingRecord moved = binding();
    moved.put(StoreSamples.lease(ADDRESS, 100, 201));
    assertThat(verify(b -> StoreSamples.put(b, moved)).contentHash())
        .isNotEqualTo(plain.contentHash());
    Tombstone later = new Tombstone(StoreSamples.CLIENT, 6, 1, 1, 20);
    assertThat(
            verify(
                    b ->
                        b.put(
                            ColumnFamily.LEASE,
                            Keys.lease(0, TOMBSTONED),
                            LeaseRow.ended(later).encode()))
                .contentHash())
        .isNotEqualTo(plain.contentHash());
    Settings settings = Settings.newBuilder().setRetainEndedSeconds(60).build();
    assertThat(
            verify(
                    b ->
                        b.put(
                            ColumnFamily.META,
                            MetaKey.SETTINGS.toBytes(),
                            MetaRowCodec.encodeMessage(settings)))
                .contentHash())
        .isNotEqualTo(plain.contentHash());
  }
}
