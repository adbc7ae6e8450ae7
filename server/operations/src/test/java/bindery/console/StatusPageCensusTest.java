package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.store.scan.BindingCensus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class StatusPageCensusTest {
  private static final BindingCensus COUNT =
      new BindingCensus(9, 60, 60, 0, 60, false, Map.of(1, 60L), Map.of(), Map.of());

  private final AtomicInteger counts = new AtomicInteger();

  @Test
  void get_duringALongCount_neitherWaitsNorStartsAnother() {
    CompletableFuture<BindingCensus> scan = new CompletableFuture<>();
    StatusPageCensus census =
        new StatusPageCensus(
            () -> {
              counts.incrementAndGet();
              return scan.join();
            },
            Duration.ofMillis(1));

    assertThat(census.get()).isEmpty();
    await().until(() -> counts.get() == 1);
    assertThat(census.get()).isEmpty();
    assertThat(counts).hasValue(1);

    scan.complete(COUNT);
    await().untilAsserted(() -> assertThat(census.get()).contains(COUNT));
  }

  @Test
  void get_afterAFailedCount_keepsTheResultAndRetries() {
    StatusPageCensus census =
        new StatusPageCensus(
            () -> {
              if (counts.incrementAndGet() > 1) {
                throw new IllegalStateException("the store is closed");
              }
              return COUNT;
            },
            Duration.ofMinutes(1));

    for (int i = 0; i < 3; i++) {
      assertThat(census.get()).contains(COUNT);
    }
    assertThat(counts).hasValue(3);
  }
}
