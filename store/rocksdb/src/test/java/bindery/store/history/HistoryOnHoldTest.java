package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Settings;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.job.JobLimits;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the history during and after a hold. A client gets a lease at time 10, and renews it at 20
 * until 500. A resync omits it at 100.
 */
final class HistoryOnHoldTest extends TimelineTestBase {
  private static final LeaseKey REPORTED = StoreSamples.prefix("3fff:0:200::/56");
  private static final LeaseKey EXPIRED_BEFORE = StoreSamples.prefix("3fff:0:300::/56");

  enum Outcome {
    STAYS,
    RENEWED,
    COPIED,
    MOVED,
    RELEASED,
    REASSIGNED,
    APPROVED,
    EXPIRED,
    EXPIRED_AND_APPROVED,
    EXPIRED_AND_RESYNCED,
    PURGED
  }

  HistoryOnHoldTest(@TempDir Path directory) {
    super(new ApplyFixture(directory, new JobLimits(100, 100, 0, 0)));
  }

  private static ExchangeBuilder renewal(long time) {
    return at(time, X).line("one", "fe80::1").put(P, 480, 480);
  }

  private static ExchangeBuilder reported() {
    return at(10, Y).put(REPORTED).copy();
  }

  private ApplyFixture.Feed hold() {
    ApplyFixture.Feed kea = start();
    cluster.settings(
        Settings.newBuilder()
            .setRetainEndedSeconds(60)
            .setRetainHistorySeconds(DAY)
            .setSweepLimitPermille(1));
    send(kea, 10, reported().put(EXPIRED_BEFORE, 50, 50).item());
    send(kea, 10, renewal(10).item());
    send(kea, 20, renewal(20).item());
    confirm(kea, 0, 90);
    resync(kea, 100, reported());
    cluster.stepOnce();
    assertThat(cluster.jobs()).hasSize(1);
    confirm(kea, 100, 250);
    return kea;
  }

  private boolean isCertain(LeaseKey lease, long time) {
    return timeline(lease.prefix().toString(), time, time).unknown().isEmpty();
  }

  private void approveAt(long time) {
    tick(time);
    cluster.apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource("kea")));
  }

  @ParameterizedTest
  @EnumSource(Outcome.class)
  void onlyTheLeaseOnHold_isUnknown_fromItsClt(Outcome outcome) {
    ApplyFixture.Feed kea = hold();
    switch (outcome) {
      case STAYS -> tick(300);
      case RENEWED -> send(kea, 300, renewal(300).item());
      case COPIED -> resync(kea, 300, reported(), renewal(20).copy());
      case MOVED -> send(kea, 300, renewal(300).line("two", "fe80::1").item());
      case RELEASED -> send(kea, 300, endedAt(300, at(20, X).end(P)));
      case REASSIGNED -> send(kea, 300, at(300, Y).put(P).item());
      case APPROVED -> approveAt(300);
      case EXPIRED -> tick(600);
      case EXPIRED_AND_APPROVED -> approveAt(600);
      case EXPIRED_AND_RESYNCED -> resync(kea, 600, reported());
      case PURGED -> {
        send(kea, 600, alive(0));
        purgeAt(600);
      }
    }
    cluster.jobs().forEach(job -> cluster.stepOnce());
    confirm(kea, 100, 610);

    assertThat(cluster.jobs()).hasSize(outcome == Outcome.STAYS ? 1 : 0);
    assertThat(isCertain(P, 20)).isTrue();
    assertThat(isCertain(P, 21)).isFalse();
    assertThat(isCertain(P, 299)).isFalse();
    assertThat(periods(299, 299)).singleElement().asString().startsWith("X 10..");
    assertThat(isCertain(P, 501)).isTrue();
    assertThat(isCertain(REPORTED, 299)).isTrue();
    assertThat(isCertain(EXPIRED_BEFORE, 50)).isTrue();
    assertThat(cluster.verify().errors()).isEmpty();
  }

  @Test
  void renewal_endsTheDoubt_andContinuesThePeriod() {
    ApplyFixture.Feed kea = hold();
    send(kea, 300, renewal(300).item());
    confirm(kea, 100, 400);

    assertThat(periods(1, 399)).containsExactly("X 10..780 REASON_UNSPECIFIED");
    assertThat(unknown(1, 399)).containsExactly("ON_HOLD 21..299");
  }

  @Test
  void otherSource_endsTheDoubt_onlyWithARunningFeeder() {
    ApplyFixture.Feed kea = hold();
    ApplyFixture.Feed other = cluster.feed("other", "one");
    resync(other, 300, renewal(20).copy());
    confirm(kea, 100, 350);
    assertThat(isCertain(P, 340)).isFalse();

    confirm(other, 350, 400);
    confirm(kea, 100, 400);
    assertThat(isCertain(P, 390)).isTrue();
    assertThat(isCertain(P, 200)).isFalse();
  }

  @Test
  void otherSource_thatStoppedBeforeTheLastRenewal_leavesTheDoubt() {
    ApplyFixture.Feed kea = hold();
    ApplyFixture.Feed former = cluster.feed("former", "one");
    resync(former, 260, renewal(20).copy());
    confirm(former, 260, 270);
    send(kea, 400, renewal(400).item());
    cluster.stepOnce();
    send(kea, 800, renewal(800).item());
    confirm(kea, 100, 890);
    resync(kea, 900, reported());
    cluster.stepOnce();
    confirm(kea, 900, 1_000);

    assertThat(unknown(950, 950)).contains("ON_HOLD 950..950");
  }

  @Test
  void removalOfTheSource_keepsTheTimeOfTheHoldUnknown() {
    var unused = hold();
    cluster.apply(Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("kea")));

    assertThat(isCertain(P, 200)).isFalse();
  }
}
