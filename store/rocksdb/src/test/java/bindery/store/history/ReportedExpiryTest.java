package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a live lease is removed because its server reports it as expired. */
final class ReportedExpiryTest extends TimelineTestBase {
  ReportedExpiryTest(@TempDir Path directory) {
    super(directory);
  }

  @ParameterizedTest
  @CsvSource({
    "7200, EXPIRED, true",
    "7200, RELEASED, false",
    "0, EXPIRED, false",
  })
  void end_isIgnoredOnlyIfTheClockCausedIt(long ahead, EndReason reason, boolean isKept) {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 1_000, 1_000).item());

    Item end = at(10, X).end(P, reason).current().item();
    assertThat(kea.sendWithClock(end, NOW + 10 + ahead).hasRefusal()).isFalse();

    assertThat(cluster.binding(0, X).isPresent()).isEqualTo(isKept);
  }

  @ParameterizedTest
  @CsvSource({
    "-2000, false",
    "-100, true",
    "10, true",
  })
  void copy_fromServerThatIsAhead_preventsSweepUnlessExpiredByBothClocks(
      long granted, boolean isKept) {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 1_000, 1_000).item());
    assertThat(kea.sendWithClock(alive(0), NOW + 7_200).hasRefusal()).isFalse();

    // A resync without any live lease would go on hold.
    ExchangeBuilder other = at(20, Y).put(StoreSamples.address("2001:db8::1"));
    resync(kea, 20, at(granted, X).put(P, 1_000, 1_000).copy(), other);

    assertThat(cluster.binding(0, X).isPresent()).isEqualTo(isKept);
  }

  @ParameterizedTest
  @CsvSource({"10, false, true", "20, true, true", "-2000, true, false"})
  void expiry_ofAChangedGrantOrWithoutAClock_endsTheLeaseUnlessItIsOlder(
      long cltt, boolean reportsClock, boolean ends) {
    ApplyFixture.Feed kea = start();
    send(kea, 20, at(10, X).put(P, 1_000, 1_000).item());
    if (reportsClock) {
      assertThat(kea.sendWithClock(alive(0), NOW + 20).hasRefusal()).isFalse();
    }

    send(kea, 20, at(cltt, X).end(P, EndReason.EXPIRED).reasonAssumed().current().item());

    assertThat(cluster.binding(0, X).isEmpty()).isEqualTo(ends);
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "30, 30"})
  void resync_withEarlyExpiries_removesLeasesOnlyWithinTheSweepLimit(int count, int kept) {
    ApplyFixture.Feed kea = start();
    ExchangeBuilder grants = at(10, X);
    ExchangeBuilder expiries = at(10, X).current();
    for (int i = 1; i <= count; i++) {
      LeaseKey lease = StoreSamples.address("2001:db8::" + i);
      grants.put(lease, 1_000, 1_000);
      expiries.end(lease, EndReason.EXPIRED).reasonAssumed();
    }
    send(kea, 10, grants.item());
    assertThat(kea.sendWithClock(alive(0), NOW + 10).hasRefusal()).isFalse();

    resync(kea, 20, expiries, at(20, Y).put(P, 1_000, 1_000));

    assertThat(cluster.binding(0, X).map(binding -> binding.leases().size()).orElse(0))
        .isEqualTo(kept);
  }
}
