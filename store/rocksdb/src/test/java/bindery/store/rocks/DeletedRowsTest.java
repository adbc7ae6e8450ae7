package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Settings;
import bindery.log.v1.StepResult;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.job.JobLimits;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/** Tests that reads do not step over rows that the purge deleted, using RocksDB's own counter. */
class DeletedRowsTest {
  private static final int CLIENTS = 300;
  private static final int ROWS_PER_STEP = 10;

  private Path directory;
  private ApplyFixture store;
  private ApplyFixture.Feed feed;

  @BeforeEach
  void open(@TempDir Path temp) {
    directory = temp;
    store = new ApplyFixture(directory, new JobLimits(ROWS_PER_STEP, 1_000, 1, 1));
    store.settings(Settings.newBuilder().setRetainEndedSeconds(0));
    feed = store.feed("kea", "a");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void grant(int client, int seconds) {
    grant(client, StoreSamples.address("2001:db8:1::" + Integer.toHexString(client)), seconds);
  }

  private void grant(int client, LeaseKey lease, int seconds) {
    feed.send(
        ExchangeBuilder.of(StoreSamples.client(client), ApplyFixture.NOW)
            .put(lease, seconds, seconds));
  }

  private void purgeAll() {
    while (!store.purge().getDone()) {
      // the next step
    }
  }

  /** Simulates a node restart. */
  private void reopen() {
    store.close();
    store = new ApplyFixture(directory);
  }

  /** Returns how many deleted rows RocksDB skipped on this thread during the read. */
  private <T> long skipped(Supplier<T> reading) {
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        RocksDB db = pinned.database().db();
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        long before = db.getPerfContext().getInternalDeleteSkippedCount();
        T unused = reading.get();
        long after = db.getPerfContext().getInternalDeleteSkippedCount();
        db.setPerfLevel(PerfLevel.DISABLE);
        return after - before;
      } finally {
        pinned.release();
      }
    }
  }

  private boolean isDue() {
    try (StoreView view = store.view()) {
      return view.isPurgeDue();
    }
  }

  @Test
  void purgeStep_afterManyOthers_doesNotRescanDeletedRows() {
    for (int client = 1; client <= CLIENTS; client++) {
      grant(client, 100);
    }
    grant(CLIENTS + 1, 1_000_000);
    store.setNow(ApplyFixture.NOW + 200);
    long visited = 0;
    StepResult[] last = {StepResult.getDefaultInstance()};
    while (!last[0].getDone()) {
      assertThat(skipped(() -> last[0] = store.purge())).isLessThanOrEqualTo(ROWS_PER_STEP);
      visited += last[0].getVisited();
    }
    assertThat(visited).isEqualTo(CLIENTS);
    assertThat(skipped(this::isDue)).isZero();
    assertThat(isDue()).isFalse();
  }

  @Test
  void open_afterLargePurge_startsAfterDeletedRows() {
    for (int client = 1; client <= CLIENTS; client++) {
      grant(client, 100);
    }
    grant(CLIENTS + 1, 1_000_000);
    store.setNow(ApplyFixture.NOW + 200);
    purgeAll();
    reopen();
    assertThat(skipped(this::isDue)).isZero();
    assertThat(isDue()).isFalse();
  }

  @Test
  void purge_lateUpdateThatAlreadyExpired_removesIt() {
    grant(1, 100);
    grant(2, 1_000_000);
    store.setNow(ApplyFixture.NOW + 200);
    store.purge();
    assertThat(isDue()).isFalse();
    grant(3, 50);
    assertThat(store.binding(0, StoreSamples.client(3))).isPresent();
    assertThat(isDue()).isTrue();
    store.purge();
    assertThat(store.binding(0, StoreSamples.client(3))).isEmpty();
    assertThat(store.binding(0, StoreSamples.client(2))).isPresent();
  }

  @Test
  void query_byUnassignedAddress_scansNoDeletedPrefix() {
    for (int client = 1; client <= CLIENTS; client++) {
      String prefix = "2001:db8:" + Integer.toHexString(client) + "::/48";
      grant(client, StoreSamples.prefix(prefix), 100);
    }
    grant(CLIENTS + 1, StoreSamples.prefix("2001:db7::/40"), 1_000_000);
    store.setNow(ApplyFixture.NOW + 200);
    purgeAll();
    assertThat(skipped(() -> store.holder("2001:db9::1"))).isZero();
    assertThat(store.holder("2001:db7::1")).contains(StoreSamples.client(CLIENTS + 1));
    reopen();
    assertThat(skipped(() -> store.holder("2001:db9::1"))).isZero();
    assertThat(store.holder("2001:db7::1")).contains(StoreSamples.client(CLIENTS + 1));
  }
}
