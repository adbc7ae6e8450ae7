package bindery.store.apply.clock;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.LogEntryArbitraries;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reads of a store whose cluster time was set back. */
final class ClockRewindRulesTest {
  private static final Duid CLIENT = StoreSamples.client(1);
  private static final LeaseKey PREFIX = StoreSamples.prefix("3fff:1::/48");

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;

  ClockRewindRulesTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    kea = store.feed("kea", "a");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void correctedRewind_expiresNoLeaseOfAStoppedFeeder() {
    grantAt(NOW);
    rewindTo(NOW - 7_200);
    store.setNow(NOW + 60);
    store.apply(LogEntryArbitraries.barrier());
    assertThat(store.holder("3fff:1::1")).hasValue(CLIENT);
  }

  @Test
  void leaseThatThePurgeKeptBeforeARewind_passesVerification() {
    long serverTime = NOW - 2 * 86_400;
    grantAt(serverTime);
    assertThat(store.purge().getVisited()).isOne();
    rewindTo(serverTime);
    assertThat(store.verify().errors()).isEmpty();
  }

  private void grantAt(long time) {
    kea.sendWithClock(ExchangeBuilder.of(CLIENT, time).put(PREFIX, 900, 1_800).item(), time);
  }

  private void rewindTo(long time) {
    store.setNow(time);
    store.feed("other", "a").sendWithClock(ApplyFixture.BEGIN_SYNC, time);
    try (StoreView view = store.view()) {
      assertThat(view.clusterTime().second()).isEqualTo(ApplyFixture.storeTime(time));
    }
  }
}
