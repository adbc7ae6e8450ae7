package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Settings;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.model.RocksDbStats;
import bindery.store.row.ColumnFamily;
import bindery.store.row.SearchIndexKeys;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the apply rules write and delete the rows of the search index. */
final class SearchIndexRulesTest {
  private static final JobLimits SMALL_STEPS = new JobLimits(3, 100, 1_000, 20);

  private final Path directory;

  SearchIndexRulesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private static LeaseKey lease(int client) {
    return StoreSamples.address("2001:db8::%x".formatted(client + 1));
  }

  private static ExchangeBuilder grant(int client, long time, String port) {
    return ExchangeBuilder.of(StoreSamples.client(client), time)
        .line(port, "fe80::1")
        .put(lease(client), 50, 100);
  }

  private static List<RecordedRows.Row> indexRows(ApplyFixture cluster) {
    return RecordedRows.of(cluster.store()).rows().stream()
        .filter(row -> row.family() == ColumnFamily.HISTORY)
        .filter(
            row ->
                SearchIndexKeys.RANGES.stream()
                    .anyMatch(range -> range.from()[0] == row.key().byteAt(0)))
        .toList();
  }

  // Until a flush, the estimate counts each write, also of an existing key.
  private static long writesToHistoryFamily(ApplyFixture cluster) {
    try (StoreView view = cluster.view()) {
      return view.stats().families().stream()
          .filter(family -> family.name().equals(ColumnFamily.HISTORY.label()))
          .mapToLong(RocksDbStats.FamilyStats::rows)
          .sum();
    }
  }

  private static boolean hasIndex(ApplyFixture cluster) {
    try (StoreView view = cluster.view()) {
      return view.hasSearchIndex();
    }
  }

  @Test
  void renewal_writesNoRow() {
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      kea.send(grant(1, NOW, "port"));
      long writes = writesToHistoryFamily(cluster);

      cluster.setNow(NOW + 10);
      kea.send(grant(1, NOW + 10, "port"));

      assertThat(writesToHistoryFamily(cluster)).isEqualTo(writes).isPositive();
    }
  }

  @Test
  void purge_deletesTheRowsOfBindingsAndRecords() {
    try (ApplyFixture cluster = new ApplyFixture(directory)) {
      cluster.settings(
          Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(600));
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      kea.send(grant(1, NOW, "port"));
      cluster.setNow(NOW + 10);
      kea.send(grant(1, NOW + 10, "other port"));

      cluster.setNow(NOW + 200);
      cluster.purge();
      assertThat(indexRows(cluster))
          .isNotEmpty()
          .allMatch(row -> row.key().byteAt(0) == SearchIndexKeys.RECORD_ROWS.from()[0]);
      cluster.setNow(NOW + 800);
      cluster.purge();

      assertThat(indexRows(cluster)).isEmpty();
    }
  }

  @Test
  void finalize_indexesOlderRowsInBoundedSteps_whileUpdatesArrive() {
    LogEntryApplier applier = new LogEntryApplier(SMALL_STEPS, EntryLimits.STANDARD);
    try (ApplyFixture cluster = ApplyFixture.atLevel(directory, BindingStore.LEVEL_MIN)) {
      cluster.restartWith(applier);
      ApplyFixture.Feed kea = cluster.feed("kea", "one");
      for (int i = 0; i < 20; i++) {
        cluster.setNow(NOW + i);
        kea.send(grant(i % 10, NOW + i, "port " + i));
      }
      assertThat(indexRows(cluster)).isEmpty();

      cluster.apply(ApplyFixture.level(BindingStore.LEVEL_SUPPORTED));
      int steps = 0;
      for (; steps < 50 && !cluster.jobs().isEmpty(); steps++) {
        assertThat(hasIndex(cluster)).isFalse();
        cluster.setNow(NOW + 20 + steps);
        kea.send(grant(steps * 7 % 10, NOW + 20 + steps, "moved " + steps));
        assertThat(cluster.stepOnce().getVisited()).isLessThanOrEqualTo(SMALL_STEPS.reads());
        assertThat(cluster.verify().errors()).isEmpty();
      }

      assertThat(steps).isGreaterThan(6);
      assertThat(hasIndex(cluster)).isTrue();
    }
  }
}
