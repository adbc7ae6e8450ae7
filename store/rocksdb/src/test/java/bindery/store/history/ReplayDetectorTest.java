package bindery.store.history;

import static bindery.store.apply.ApplyFixture.END_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.Settings;
import bindery.model.Duid;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that history lists a second grant with the same CLT, but not a replay of the first. */
final class ReplayDetectorTest extends TimelineTestBase {
  ReplayDetectorTest(@TempDir Path directory) {
    super(directory);
  }

  /** Sends a grant with the CLT 10, and then its release, at the given times. */
  private void grantAndRelease(ApplyFixture.Feed feed, Duid client, long granted, long released) {
    send(feed, granted, at(10, client).fromKea().put(P, 4_000, 4_000).item());
    send(feed, released, endedAt(released, at(10, client).fromKea().end(P)));
  }

  // Kea's release keeps the CLT of the grant, so the two periods differ only in their end.
  @Test
  void leaseGrantedTwiceInOneSecond_andReleasedWithoutARenewal_keepsBothPeriods() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 10, endedAt(10, at(10, X).end(P)));
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 60, endedAt(60, at(10, X).end(P)));
    confirm(kea, 0, 71);

    assertThat(periods(1, 70)).containsExactly("X 10..10 RELEASED", "X 10..60 RELEASED");
  }

  @Test
  void endedLease_importedTwice_isListedOnce() {
    ApplyFixture.Feed kea = start();
    for (long time : new long[] {30, 60}) {
      send(kea, time, at(10, X).put(P, 100, 100).item());
      send(kea, time, at(10, X).end(P, Lease.EndReason.REMOVED).item());
    }

    assertThat(periods(1, 70)).containsExactly("X 10..30 REMOVED");
  }

  // After a confirmation in the second of the resync, the replayed end looks exact.
  @ParameterizedTest
  @CsvSource({"10, 496", "12, 496", "60, 496", "10, 500", "60, 500"})
  void endedLease_replayedByAResync_isListedOnce(long released, long confirmed) {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(DAY));
    grantAndRelease(kea, X, 10, released);
    confirm(kea, 0, confirmed);
    purgeAt(500);

    send(kea, 500, BEGIN_REPLAY);
    send(kea, 500, at(10, X).fromKea().put(P, 4_000, 4_000).item());
    send(kea, 500, at(10, X).fromKea().end(P).item());
    send(kea, 500, END_SYNC);
    var unused = cluster.stepAll();
    confirm(kea, 500, 600);

    assertThat(periods(1, 599)).containsExactly("X 10.." + released + " RELEASED");
    assertThat(periods(300, 300)).isEmpty();
    assertThat(unknown(300, 300)).as("doubt about a second grant").hasSize(released <= 12 ? 1 : 0);
  }

  @Test
  void outdatedImport_ofAReleasedLease_namesNoCertainHolder() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(DAY));
    send(kea, 10, at(10, X).put(P).item());
    send(kea, 30, at(30, X).end(P).item());
    purgeAt(500);
    send(cluster.feed("kea", "import"), 500, at(10, X).put(P).copy().item());
    confirm(kea, 0, 600);

    assertThat(unknown(1, 599)).containsExactly("END_UNKNOWN 31..599");
    assertThat(unknown(300, 300)).hasSize(1);
  }

  @Test
  void deletedLease_restoredWithItsCltAndThenMoved_isNotACertainNobody() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(DAY));
    Item grant = at(10, X).line("one", "fe80::1").put(P).item();
    send(kea, 10, grant);
    send(kea, 30, endedAt(30, at(10, X).end(P)));
    confirm(kea, 0, 199);
    purgeAt(200);
    send(kea, 200, grant);
    send(kea, 400, at(400, X).line("two", "fe80::1").put(P).item());
    confirm(kea, 0, 600);

    assertThat(periods(300, 300)).singleElement().asString().startsWith("X ");
    assertThat(unknown(300, 300)).containsExactly("END_UNKNOWN 300..300");
  }

  @Test
  void replay_afterTheRealEndWasPurged_namesNoCertainHolder() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(400));
    grantAndRelease(kea, X, 10, 60);
    confirm(kea, 0, 496);
    purgeAt(500);
    resync(kea, 500, at(10, X).put(P), at(10, X).end(P));
    confirm(kea, 500, 600);

    assertThat(unknown(300, 300)).containsExactly("END_UNKNOWN 300..300");
  }

  // A search of the earlier records for each period would exceed the budget of a lookup.
  @Test
  @Tag("slow")
  void clientThatFlapsAllDay_importedAndReplayed_doesNotTruncateALookup() {
    ApplyFixture.Feed kea = start();
    cluster.settings(
        Settings.newBuilder().setRetainEndedSeconds(60).setRetainHistorySeconds(9 * DAY));
    ExchangeBuilder[] journal =
        LongStream.range(1, DAY / 60)
            .boxed()
            .flatMap(minute -> Stream.of(at(60 * minute, X).put(P), at(60 * minute, X).end(P)))
            .toArray(ExchangeBuilder[]::new);
    resync(kea, DAY, journal);
    purgeAt(2 * DAY);
    resync(kea, 2 * DAY, journal);

    assertThat(timeline(IN_P, 0, 2 * DAY).isTruncated()).isFalse();
    assertThat(periods(0, 2 * DAY)).hasSize(journal.length / 2);
    assertThat(timeline(IN_P, DAY + 9, DAY + 9).isTruncated()).isFalse();
    assertThat(periods(DAY + 9, DAY + 9)).isEmpty();
  }

  @Test
  void twoHoldersInOneSecond_repeatedByALaggingFeeder_areListedOnce() {
    ApplyFixture.Feed kea = start();
    ApplyFixture.Feed lagging = cluster.feed("kea", "two");
    resync(lagging, 0);
    confirm(lagging, 0, 0);
    grantAndRelease(kea, X, 10, 10);
    grantAndRelease(kea, Y, 10, 60);

    grantAndRelease(lagging, X, 110, 110);
    grantAndRelease(lagging, Y, 110, 160);
    confirm(kea, 0, 200);
    confirm(lagging, 0, 200);

    assertThat(periods(1, 199)).containsExactly("X 10..10 RELEASED", "Y 10..60 RELEASED");
    assertThat(unknown(1, 199)).isEmpty();
  }
}
