package bindery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Feeder;
import bindery.log.v1.Identity;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.store.model.ClusterTime;
import bindery.store.model.StoreException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.MetaKey;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreViewTest {
  private final Path temp;

  StoreViewTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private static Source source(String name, boolean fed, boolean syncOpen) {
    return Source.newBuilder()
        .setName(name)
        .setFed(fed)
        .addFeeders(Feeder.newBuilder().setName("f").setSyncOpen(syncOpen))
        .build();
  }

  private static void put(RowBatch batch, Source source) {
    batch.put(
        ColumnFamily.SOURCE, Keys.source(source.getName()), MetaRowCodec.encodeMessage(source));
  }

  @Test
  void view_metaRows_areReadFromSnapshot() {
    Identity identity =
        Identity.newBuilder()
            .setCluster("edge-north")
            .setDuid(ByteString.copyFrom(StoreSamples.CLIENT.octets().toArray()))
            .setIncarnation(ByteString.copyFrom(new byte[16]))
            .build();
    Settings settings = Settings.newBuilder().setRetainEndedSeconds(86_400).build();
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            batch.put(
                ColumnFamily.META,
                MetaKey.IDENTITY.toBytes(),
                MetaRowCodec.encodeMessage(identity));
            batch.put(
                ColumnFamily.META,
                MetaKey.SETTINGS.toBytes(),
                MetaRowCodec.encodeMessage(settings));
            batch.put(ColumnFamily.META, MetaKey.LEVEL.toBytes(), MetaRowCodec.encodeNumber(1));
            batch.put(
                ColumnFamily.META, MetaKey.CARRIED_RELAY_ID.toBytes(), MetaRowCodec.encodeMarker());
            put(batch, source("kea-b", true, false));
            put(batch, source("kea-a", true, false));
          });
      try (StoreView view = fixture.view()) {
        fixture.write(
            batch -> {
              batch.put(ColumnFamily.META, MetaKey.LEVEL.toBytes(), MetaRowCodec.encodeNumber(2));
              batch.delete(ColumnFamily.META, MetaKey.IDENTITY.toBytes());
              batch.put(
                  ColumnFamily.META,
                  MetaKey.CARRIED_REMOTE_ID.toBytes(),
                  MetaRowCodec.encodeMarker());
              put(batch, source("kea-c", false, false));
            });
        assertThat(view.cluster()).contains("edge-north");
        assertThat(view.clusterDuid()).contains(StoreSamples.CLIENT);
        assertThat(view.incarnation()).isEqualTo(Bytes.wrap(new byte[16]));
        assertThat(view.settings()).isEqualTo(settings);
        assertThat(view.level()).isEqualTo(1);
        assertThat(view.hasCarriedRelayIds()).isTrue();
        assertThat(view.hasCarriedRemoteIds()).isFalse();
        assertThat(view.sources()).extracting(Source::getName).containsExactly("kea-a", "kea-b");
        assertThat(view.syncState()).isEqualTo(SyncState.FED);
      }
    }
  }

  @Test
  void syncState_anySources_reflectsLeastCompleteOne() {
    Source opened = source("a", false, false);
    Source syncing = source("b", false, true);
    Source fed = source("c", true, false);
    Source resyncing = source("d", true, true);
    assertThat(syncState(List.of())).isEqualTo(SyncState.NEVER_FED);
    assertThat(syncState(List.of(opened))).isEqualTo(SyncState.NEVER_FED);
    assertThat(syncState(List.of(syncing))).isEqualTo(SyncState.FIRST_SYNC);
    assertThat(syncState(List.of(opened, syncing))).isEqualTo(SyncState.FIRST_SYNC);
    assertThat(syncState(List.of(fed))).isEqualTo(SyncState.FED);
    assertThat(syncState(List.of(resyncing, opened))).isEqualTo(SyncState.FED);
    assertThat(syncState(List.of(fed, syncing))).isEqualTo(SyncState.LATER_FIRST_SYNC);
  }

  private static SyncState syncState(List<Source> sources) {
    return SyncState.of(sources, Settings.getDefaultInstance(), new ClusterTime(0));
  }

  @Test
  void syncState_abandonedLaterFirstSync_isEventuallyIgnored() {
    Source fed = source("c", true, false);
    Source syncing = source("b", false, true).toBuilder().setLastItemMillis(1_000_000).build();
    Settings settings = Settings.newBuilder().setSourceSilentAfterSeconds(900).build();

    assertThat(SyncState.of(List.of(fed, syncing), settings, new ClusterTime(1_900_000)))
        .isEqualTo(SyncState.LATER_FIRST_SYNC);
    assertThat(SyncState.of(List.of(fed, syncing), settings, new ClusterTime(1_900_001)))
        .isEqualTo(SyncState.FED);
    // No other source is complete.
    assertThat(SyncState.of(List.of(syncing), settings, new ClusterTime(9_000_000)))
        .isEqualTo(SyncState.FIRST_SYNC);
  }

  @Test
  void bindingsEstimate_ofAFewRows_isTheirNumber() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int i = 0; i < 10; i++) {
              StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(i)));
            }
          });
      try (StoreView view = fixture.view()) {
        assertThat(view.bindingsEstimate()).isEqualTo(10);
      }
    }
  }

  // The block checksum detects a flipped bit, so it is never served.
  @Test
  void scan_corruptTable_isAStoreException() throws IOException {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int i = 0; i < 1_000; i++) {
              StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(i)));
            }
          });
      fixture.flush();
    }
    try (Stream<Path> all = Files.list(temp)) {
      for (Path table : all.filter(f -> f.toString().endsWith(".sst")).toList()) {
        byte[] bytes = Files.readAllBytes(table);
        bytes[100] ^= 1;
        Files.write(table, bytes);
      }
    }
    try (RocksDbFixture fixture = new RocksDbFixture(temp);
        StoreView view = fixture.view();
        BindingCursor cursor = view.scan(new BindingSelector.ByLink(List.of(1)), true, 0)) {
      assertThatThrownBy(cursor::next)
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("a file of the store is corrupt");
    }
  }

  // Without an explicit flush, memtables are flushed when they reach their limit.
  @Test
  void write_farMoreThanMemtableBudget_staysBounded() throws Exception {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      for (int i = 0; i < 400; i++) {
        byte[] key = Keys.link(i);
        fixture.write(batch -> batch.put(ColumnFamily.BINDING, key, new byte[100_000]));
      }
      long memtableBytes =
          fixture.database().db().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
      assertThat(memtableBytes).isLessThan(3 * RocksDbFixture.MEMTABLE_BYTES);
    }
  }

  // Views and cursors close in any order, on any thread, while the database is released.
  @Test
  void close_concurrently_neverUsesClosedObjects() throws Exception {
    RocksDbFixture fixture = new RocksDbFixture(temp);
    fixture.write(
        batch -> {
          for (int i = 0; i < 2_000; i++) {
            StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(i)));
          }
        });
    ExecutorService readers = Executors.newFixedThreadPool(4);
    try {
      StoreView view = fixture.view();
      List<BindingCursor> cursors =
          List.of(
              view.scan(new BindingSelector.ByLink(List.of(1)), true, 0),
              view.scan(new BindingSelector.ByLink(List.of(1)), false, 0));
      List<Future<Integer>> scans =
          cursors.stream().map(cursor -> readers.submit(() -> countRows(cursor))).toList();
      Future<?> closing = readers.submit(view::close);
      fixture.close();
      closing.get(30, TimeUnit.SECONDS);
      for (Future<Integer> scan : scans) {
        assertThat(scan.get(30, TimeUnit.SECONDS)).isEqualTo(2_000);
      }
      assertThatIllegalStateException().isThrownBy(view::level);
      assertThat(fixture.database().awaitClosed(30)).isTrue();
      assertThat(fixture.database().acquire()).isFalse();
    } finally {
      readers.shutdownNow();
    }
  }

  private static int countRows(BindingCursor cursor) {
    int count = 0;
    try (cursor) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  // The writes have no new revision, like the parts of a large entry.
  @Test
  void metadata_isSharedUntilAWrite_andAlwaysMatchesTheSnapshot() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(batch -> put(batch, source("a", true, false)));
      try (StoreView first = fixture.view();
          StoreView second = fixture.view()) {
        fixture.write(batch -> put(batch, source("b", false, true)));
        try (StoreView later = fixture.view()) {
          assertThat(later.syncState()).isEqualTo(SyncState.LATER_FIRST_SYNC);
          assertThat(first.syncState()).isEqualTo(SyncState.FED);
          assertThat(first.sources()).hasSize(1).isSameAs(second.sources());
          assertThat(later.sources()).hasSize(2);
        }
      }
    }
  }
}
