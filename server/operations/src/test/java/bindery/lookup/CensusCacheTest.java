package bindery.lookup;

import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.v1.LookupSummary;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that callers that poll do not each trigger a count. */
final class CensusCacheTest {
  private static final int TIMEOUT_SECONDS = 30;

  // The page is requested during a slow count, as on a large node or a slow disk.
  @Test
  void get_duringARefresh_returnsThePreviousOne(@TempDir Path directory) throws Exception {
    AtomicLong nanos = new AtomicLong();
    AtomicReference<CountDownLatch> disk = new AtomicReference<>(new CountDownLatch(0));
    CountDownLatch reading = new CountDownLatch(2);
    ExecutorService other = Executors.newSingleThreadExecutor();
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      Supplier<CensusCache.Count> counter =
          () -> {
            reading.countDown();
            await(Objects.requireNonNull(disk.get()));
            return count(store);
          };
      CensusCache cache = new CensusCache(nanos::get);
      CensusCache.Count first = cache.get(counter);
      nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
      CountDownLatch slow = new CountDownLatch(1);
      disk.set(slow);
      Future<CensusCache.Count> next = other.submit(() -> cache.get(counter));
      await(reading);

      assertThat(cache.get(counter)).isSameAs(first);

      slow.countDown();
      assertThat(next.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isNotSameAs(first);
    } finally {
      other.shutdownNow();
    }
  }

  private static CensusCache.Count count(QueryStoreFixture store) {
    try (StoreView view = store.view()) {
      return new CensusCache.Count(
          view.search(() -> {}).census(view.revision(), 0, Long.MAX_VALUE),
          LookupSummary.getDefaultInstance(),
          0);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void get_afterACountThatWaitedForOtherScans_expiresAsUsual(@TempDir Path directory) {
    AtomicLong nanos = new AtomicLong();
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      CensusCache cache = new CensusCache(nanos::get);
      CensusCache.Count queued =
          cache.refresh(
              () -> {
                nanos.addAndGet(TimeUnit.SECONDS.toNanos(90));
                return count(store);
              });

      nanos.addAndGet(TimeUnit.SECONDS.toNanos(31));

      assertThat(cache.get(() -> count(store))).isNotSameAs(queued);
    }
  }

  @Test
  void peek_returnsAnExpiredCountForAnHour(@TempDir Path directory) {
    AtomicLong nanos = new AtomicLong();
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      CensusCache cache = new CensusCache(nanos::get);
      assertThat(cache.peek()).isEmpty();
      CensusCache.Count count = cache.get(() -> count(store));

      nanos.addAndGet(TimeUnit.MINUTES.toNanos(60));
      assertThat(cache.peek()).containsSame(count);
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
      assertThat(cache.peek()).isEmpty();
    }
  }

  @Test
  void get_requestedAgainAtOnce_isCached(@TempDir Path directory) {
    AtomicInteger counts = new AtomicInteger();
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      Supplier<CensusCache.Count> counter =
          () -> {
            counts.incrementAndGet();
            return count(store);
          };
      CensusCache cache = new CensusCache(System::nanoTime);
      store.feed(exchange(1, "").addLeases(address("2001:db8::1", 60, 60)));
      CensusCache.Count first = cache.get(counter);
      assertThat(first.census().bindings()).isEqualTo(1);

      store.feed(exchange(2, "").addLeases(address("2001:db8::2", 60, 60)));
      assertThat(cache.get(counter)).isSameAs(first);
      assertThat(counts).hasValue(1);
    }
  }
}
