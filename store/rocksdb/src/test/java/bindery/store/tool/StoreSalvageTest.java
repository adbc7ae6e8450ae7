package bindery.store.tool;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.SMALL;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Coverage;
import bindery.log.v1.Item;
import bindery.model.Bytes;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.history.LeaseTimeline;
import bindery.store.rocks.RowIterator;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.LeaseRow;
import bindery.store.row.MetaKey;
import bindery.store.row.SearchIndexKeys;
import bindery.store.row.Tombstone;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages rows that the apply rules wrote, and compares the salvaged store with the original. */
@Tag("slow")
final class StoreSalvageTest {
  private static final LeaseKey MOVING = StoreSamples.prefix("3fff:0:100::/56");
  private static final LeaseKey ENDED = StoreSamples.address("2001:db8::1");
  private static final byte[] GARBAGE = {99, 99, 99};

  private final Path store;

  /** Client N gets the prefix at 10 N seconds, for N from 1 to 3. An address ends at 40. */
  StoreSalvageTest(@TempDir Path store) {
    this.store = store;
    try (ApplyFixture cluster = new ApplyFixture(store)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      List.of(ApplyFixture.BEGIN_SYNC, ApplyFixture.END_SYNC, coverage(NOW)).forEach(kea::send);
      for (int client = 1; client <= 4; client++) {
        long time = NOW + 10L * client;
        cluster.setNow(time);
        ExchangeBuilder exchange =
            ExchangeBuilder.of(StoreSamples.client(client), time)
                .line("port", "fe80::1")
                .relay(StoreSamples.RELAY);
        Item.Builder item =
            (client < 4 ? exchange.put(MOVING) : exchange.end(ENDED)).item().toBuilder();
        item.getExchangeBuilder()
            .addRemoteIds(ByteString.copyFrom(StoreSamples.REMOTE.octets().toArray()));
        assertThat(kea.send(item.build()).getMessage()).isEmpty();
      }
      assertThat(kea.send(coverage(NOW + 40)).getMessage()).isEmpty();
    }
  }

  private static Item coverage(long until) {
    return Item.newBuilder()
        .setCoverage(Coverage.newBuilder().setSince(START + NOW).setUntil(START + until))
        .build();
  }

  private void damage(ColumnFamily family, KeyRange range, RowRewriter.Visitor damage) {
    var unused =
        ClosedStore.edit(
            store,
            SMALL,
            database -> {
              RowRewriter.rewrite(database, family, range, damage);
              return true;
            });
  }

  private List<String> allRows() {
    return ClosedStore.edit(
        store,
        SMALL,
        database -> {
          List<String> all = new ArrayList<>();
          for (ColumnFamily family : ColumnFamily.values()) {
            try (RowIterator rows = database.reader().all(family)) {
              while (rows.next()) {
                all.add(
                    family
                        + " "
                        + Bytes.wrap(rows.key()).hex()
                        + " "
                        + Bytes.wrap(rows.value()).hex());
              }
            }
          }
          return all;
        });
  }

  private void assertUndone(ColumnFamily family, KeyRange range, RowRewriter.Visitor damage) {
    List<String> original = allRows();
    damage(family, range, damage);

    StoreSalvage.Result result = StoreSalvage.run(store, SMALL);

    assertThat(result.report().errors()).isEmpty();
    assertThat(result.warnings()).singleElement().asString().startsWith("rebuilt the indexes");
    assertThat(allRows()).isEqualTo(original);
  }

  @Test
  void intactStore_isNotChanged() {
    List<String> original = allRows();
    assertThat(StoreSalvage.run(store, SMALL).warnings()).isEmpty();
    assertThat(allRows()).isEqualTo(original);
  }

  @ParameterizedTest
  @EnumSource(names = {"RELAY", "REMOTE", "CLIENT", "EXPIRY"})
  void missingAndSurplusIndexRows_areUndone(ColumnFamily index) {
    assertUndone(
        index, KeyRange.ALL, (key, row, batch) -> batch.delete(index, key).put(index, GARBAGE));
  }

  @Test
  void moreBindingsThanOneBatch_areAllIndexed() {
    damage(
        ColumnFamily.BINDING,
        KeyRange.ALL,
        (key, row, batch) -> {
          for (int link = 1; link <= 20_000; link++) {
            BindingRecord binding = new BindingRecord(new BindingKey(link, StoreSamples.CLIENT));
            binding.put(
                StoreSamples.lease(
                    StoreSamples.address("2001:db8:1::" + Integer.toHexString(link)), 100, 200));
            batch.put(ColumnFamily.BINDING, binding.key().toBytes(), StoreSamples.row(binding));
          }
        });

    StoreSalvage.Result result = StoreSalvage.run(store, SMALL);

    assertThat(result.report().errors()).isEmpty();
    assertThat(result.report().leases()).isEqualTo(20_001);
    assertThat(result.warnings()).singleElement().asString().contains("; and more)");
  }

  @Test
  void tombstoneOrGarbageForAHeldLease_losesToTheBinding() {
    byte[] ended = LeaseRow.ended(new Tombstone(null, 5, 1, 1, 20)).encode();
    for (byte[] wrong : List.of(ended, GARBAGE)) {
      assertUndone(
          ColumnFamily.LEASE,
          KeyRange.ALL,
          (key, row, batch) ->
              batch.put(ColumnFamily.LEASE, key, LeaseRow.hasBinding(row) ? wrong : row));
    }
  }

  @Test
  void missingHistoryIndex_losesNoHistory() {
    assertUndone(
        ColumnFamily.HISTORY,
        HistoryKeys.INDEX_ROWS,
        (key, row, batch) -> batch.delete(ColumnFamily.HISTORY, key));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingOrSurplusSearchIndexRows_areUndone(boolean isMissing) {
    for (KeyRange range : SearchIndexKeys.RANGES) {
      assertUndone(
          ColumnFamily.HISTORY,
          range,
          (key, row, batch) -> {
            if (isMissing) {
              batch.delete(ColumnFamily.HISTORY, key);
            } else {
              key[1] ^= 1; // another value
              batch.put(ColumnFamily.HISTORY, key);
            }
          });
    }
  }

  @Test
  void missingExpiryScheduleAndIdMarker_areUndone() {
    assertUndone(
        ColumnFamily.BINDING,
        KeyRange.ALL,
        (key, row, batch) -> {
          BindingRecord binding = BindingCodec.decode(BindingKey.parse(key, 0), row);
          binding.setScheduledExpiry(BindingRecord.NOT_SCHEDULED);
          batch
              .put(ColumnFamily.BINDING, key, BindingCodec.encode(binding, row[0]))
              .delete(MetaKey.CARRIED_RELAY_ID);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostHistoryRecord_makesOnlyEarlierTimesUnknown(boolean isDeleted) {
    byte[] first = HistoryKeys.record(storeTime(NOW + 20), 1);
    damage(
        ColumnFamily.HISTORY,
        HistoryKeys.RECORDS,
        (key, row, batch) -> {
          if (isDeleted) {
            batch.delete(ColumnFamily.HISTORY, first);
          } else {
            batch.put(ColumnFamily.HISTORY, first, GARBAGE);
          }
        });

    StoreSalvage.Result result = StoreSalvage.run(store, SMALL);

    assertThat(result.report().errors()).isEmpty();
    assertThat(result.warnings()).last().asString().endsWith("unknown until 2025-06-16T18:53:40Z");
    try (BindingStore open = BindingStore.open(store, SMALL);
        StoreView view = open.view()) {
      LeaseTimeline timeline =
          view.timeline(MOVING.prefix(), storeTime(NOW + 10), storeTime(NOW + 35));
      assertThat(timeline.periods())
          .extracting(period -> period.binding().client())
          .containsExactly(StoreSamples.client(2), StoreSamples.client(3));
      assertThat(timeline.unknown())
          .extracting(unknown -> List.of(unknown.since(), unknown.until()))
          .containsExactly(List.of(storeTime(NOW + 10), storeTime(NOW + 20)));
    }
  }

  @Test
  void damagedBinding_remainsAnError() {
    damage(
        ColumnFamily.BINDING,
        KeyRange.ALL,
        (key, row, batch) ->
            batch.put(ColumnFamily.BINDING, key, Arrays.copyOf(row, row.length - 3)));

    assertThat(StoreSalvage.run(store, SMALL).report().errors())
        .singleElement()
        .asString()
        .contains("corrupt binding row");
  }

  @Test
  void leaseInTwoBindings_remainsAnError() {
    damage(
        ColumnFamily.BINDING,
        KeyRange.ALL,
        (key, row, batch) ->
            batch.put(
                ColumnFamily.BINDING, new BindingKey(7, StoreSamples.client(3)).toBytes(), row));

    assertThat(StoreSalvage.run(store, SMALL).report().errors())
        .anyMatch(error -> error.contains("but the lease index assigns it to"));
  }
}
