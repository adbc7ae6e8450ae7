package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.HistoryRecord;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that history has each period once after an exchange gives a binding its first line. */
final class FirstLineTest extends TimelineTestBase {
  private static final LeaseKey ADDRESS = StoreSamples.address("2001:db8:1::5");

  FirstLineTest(@TempDir Path directory) {
    super(directory);
  }

  private static ExchangeBuilder firstRelayed(long time) {
    return at(time, X).line("port 7", "fe80::1").put(ADDRESS);
  }

  private void assertOneLeaseIn(int periods) {
    try (StoreView view = cluster.view();
        HistoryCursor cursor = view.historySince(storeTime(NOW + 1)).orElseThrow()) {
      HistoryEntry entry = Objects.requireNonNull(cursor.next());
      assertThat(entry.formerBinding().orElseThrow().leases()).containsExactly(P);
      assertThat(entry.record().getPeriods().getPeriodsList()).hasSize(periods);
    }
    assertThat(cluster.verify().errors()).isEmpty();
    purgeAt(2 * DAY);
    assertThat(hasRecords()).isFalse();
  }

  @Test
  void release_endsThePeriodOnce() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P).item());
    send(kea, 20, firstRelayed(20).end(P).item());

    assertThat(periods(0, 20)).containsExactly("X 10..20 RELEASED");
    assertOneLeaseIn(1);
  }

  @Test
  void rebindAfterTheExpiry_endsThePeriodOnce() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 5, 5).item());
    send(kea, 20, firstRelayed(20).put(P).item());

    assertThat(periods(0, 19)).containsExactly("X 10..15 EXPIRED");
    assertOneLeaseIn(1);
  }

  @Test
  void staleRenewalByAnotherSource_repeatsNoTime() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 50, 50).item());
    send(kea, 30, at(30, X).put(P, 50, 50).item());
    send(cluster.feed("other", "one"), 30, firstRelayed(20).put(P).item());

    assertThat(periods(0, 30)).containsExactly("X 10..20 UPDATED", "X 20..80 REASON_UNSPECIFIED");
    assertThat(periods(15, 15)).containsExactly("X 10..20 UPDATED");
  }

  @Test
  void expiredLeaseSeenByAnotherSource_expiresOnce() {
    send(start(), 10, at(10, X).put(P, 5, 5).item());
    send(cluster.feed("other", "one"), 20, firstRelayed(20).seen(P).item());

    assertThat(periods(0, 20)).containsExactly("X 10..15 EXPIRED");
  }

  @Test
  void recordOfAnOldVersion_thatListsALeaseTwice_isOnePeriod() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P).item());
    send(kea, 20, firstRelayed(20).end(P).item());
    cluster.writeRows(
        (rows, batch) -> {
          try (RowIterator records = rows.all(ColumnFamily.HISTORY)) {
            assertThat(records.next()).isTrue();
            HistoryRecord.Builder record =
                HistoryEntry.decode(records.value()).record().toBuilder();
            record.getPeriodsBuilder().addPeriods(record.getPeriods().getPeriods(0));
            batch.put(
                ColumnFamily.HISTORY, records.key(), MetaRowCodec.encodeMessage(record.build()));
          }
        });

    assertThat(periods(0, 20)).containsExactly("X 10..20 RELEASED");
    assertOneLeaseIn(2);
  }
}
