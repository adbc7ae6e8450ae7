package bindery.admin;

import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BindingEstimatorTest {
  @Test
  void count_bindingsThatWereRenewed_areCountedOnce(@TempDir Path directory) {
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      for (int renewal = 0; renewal < 5; renewal++) {
        for (int client = 1; client <= 20; client++) {
          store.feed(
              exchange(client, "")
                  .setCltt(QueryStoreFixture.NOW + renewal)
                  .addLeases(address("2001:db8:a::%x".formatted(client), 600, 600)));
        }
      }
      try (StoreView view = store.view()) {
        assertThat(view.bindingsEstimate())
            .as("the estimate counts rewritten rows again")
            .isGreaterThan(20);
        assertThat(BindingEstimator.count(view)).isEqualTo(20);
        assertThat(BindingEstimator.count(view, 10))
            .as("too many to count")
            .isGreaterThanOrEqualTo(10);
      }
    }
  }
}
