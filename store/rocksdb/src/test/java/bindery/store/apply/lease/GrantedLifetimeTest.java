package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.AnswerProperties;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.LogEntryArbitraries;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a grant in the future is answered with the granted lifetime, and is not lost. */
final class GrantedLifetimeTest {
  private static final Duid CLIENT = StoreSamples.client(1);
  private static final LeaseKey PREFIX = StoreSamples.prefix("3fff:1::/48");

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;

  GrantedLifetimeTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    kea = store.feed("kea", "a");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {7, BindingStore.LEVEL_SUPPORTED})
  void clockThatIsSetBack_extendsNoLifetime(int level) {
    store.replayAt(level);
    kea.sendWithClock(grantAt(NOW).item(), NOW - 2 * 86_400);
    assertThat(answeredLifetime()).isEqualTo(1_800);
  }

  @Test
  void grantAfterTheBindingsClt_isLimitedToo() {
    kea.send(grantAt(NOW + 7_200));
    kea.send(ExchangeBuilder.of(CLIENT, NOW).seen(PREFIX));
    assertThat(answeredLifetime()).isEqualTo(1_800);
  }

  @Test
  void grantThatLevel6MovedToClusterTime_survivesTheUpgrade() {
    store.replayAt(6);
    kea.send(grantAt(NOW + 7_200));
    store.setNow(NOW + 10);
    store.apply(ApplyFixture.level(BindingStore.LEVEL_SUPPORTED));
    assertThat(answeredLifetime()).isEqualTo(1_790);
  }

  private static ExchangeBuilder grantAt(long time) {
    return ExchangeBuilder.of(CLIENT, time)
        .line("port", "fe80::a")
        .relay(LogEntryArbitraries.RELAYS.get(0))
        .put(PREFIX, 900, 1_800);
  }

  private long answeredLifetime() {
    try (StoreView view = store.view()) {
      AnswerProperties answers = new AnswerProperties(view);
      answers.checkQueriesAgree();
      return Objects.requireNonNull(answers.leases().get(PREFIX)).valid();
    }
  }
}
