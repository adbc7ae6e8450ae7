package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.AnswerProperties;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.LogEntryArbitraries;
import bindery.store.row.LeaseRecord;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void clockThatIsSetBack_extendsNoLifetime() {
    kea.sendWithClock(grantAt(NOW).item(), NOW - 2 * 86_400);
    assertThat(answeredLifetime()).isEqualTo(1_800);
  }

  @Test
  void grantAfterTheBindingsClt_isLimitedToo() {
    kea.send(grantAt(NOW + 7_200));
    kea.send(ExchangeBuilder.of(CLIENT, NOW).seen(PREFIX));
    assertThat(answeredLifetime()).isEqualTo(1_800);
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

  @Test
  void grantInTheFuture_thatAnOldVersionMovedToClusterTime_keepsItsExpiry() {
    kea.send(grantAt(NOW));
    long granted = ApplyFixture.storeTime(NOW + 7_200);
    store.editBindingOf(
        PREFIX,
        binding -> {
          binding.put(withGrant(binding.indexedLease(PREFIX), granted));
          binding.setCltt(granted);
        });
    store.setNow(NOW + 10);
    store.apply(LogEntryArbitraries.barrier());

    assertThat(answeredLifetime()).isEqualTo(1_790);
  }

  private static LeaseRecord withGrant(LeaseRecord lease, long granted) {
    return new LeaseRecord(
        lease.key(),
        lease.iaid(),
        granted,
        lease.preferredEnd(),
        lease.validEnd(),
        granted,
        lease.hint(),
        lease.feeder(),
        lease.sequence(),
        lease.sources(),
        lease.options(),
        lease.description(),
        granted,
        lease.isLineAssumed(),
        lease.isEndDisputed(),
        lease.isOlderAtServer());
  }
}
