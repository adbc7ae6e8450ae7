package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Allocations;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the work for a timeline follows its number of leases, whoever holds them. */
final class TimelineCostTest extends TimelineTestBase {
  private static final int LEASES = 300;

  TimelineCostTest(@TempDir Path directory) {
    super(directory);
  }

  private long costOfPool(ApplyFixture.Feed kea, int pool, IntFunction<Duid> holder) {
    for (int i = 0; i < LEASES; i++) {
      LeaseKey lease = StoreSamples.prefix("3fff:%x:%x::/56".formatted(pool, i));
      send(kea, 10, at(10, holder.apply(i)).put(lease).item());
    }
    String target = "3fff:%x::/32".formatted(pool);
    assertThat(timeline(target, 1, 20).periods()).hasSize(LEASES);
    return Allocations.ofSecondRun(() -> timeline(target, 1, 20));
  }

  @Test
  void twoClientsWithAlternatingLeases_costNoMoreThanManyClients() {
    ApplyFixture.Feed kea = start();

    long many = costOfPool(kea, 1, i -> StoreSamples.client(10 + i));
    long two = costOfPool(kea, 2, i -> i % 2 == 0 ? X : Y);

    assertThat(two).isLessThan(2 * many);
  }
}
