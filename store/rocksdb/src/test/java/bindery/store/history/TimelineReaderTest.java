package bindery.store.history;

import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.Settings;
import bindery.model.Bytes;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.row.MetaKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whom a timeline lists, and when their periods end. */
final class TimelineReaderTest extends TimelineTestBase {
  TimelineReaderTest(@TempDir Path directory) {
    super(directory);
  }

  @Test
  void addressInADelegatedPrefix_listsFormerAndCurrentHolders() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 50, at(50, X).put(P, 100, 100).item());
    send(kea, 70, at(70, X).end(P).item());
    send(kea, 90, at(90, Y).put(P, 100, 100).item());
    confirm(kea, 0, 91);

    assertThat(periods(1, 90)).containsExactly("X 10..70 RELEASED", "Y 90..190 REASON_UNSPECIFIED");
    assertThat(periods(60, 60)).containsExactly("X 10..70 RELEASED");
    assertThat(periods(80, 80)).isEmpty();
    assertThat(unknown(1, 90)).isEmpty();
    assertThat(timeline(IN_P, 1, 90).periods()).allMatch(period -> period.source().equals("kea"));
    assertThat(timeline("3fff:0:100::/56", 1, 90).periods()).hasSize(2);
    assertThat(timeline("3fff:0:100::/48", 1, 90).periods()).hasSize(2);
    assertThat(timeline("3fff:0:100::/48", 60, 60).periods()).hasSize(1);
    assertThat(timeline("3fff:0:200::/48", 1, 90).periods()).isEmpty();
    assertThat(timeline("3fff:0:100:100::/128", 1, 90).periods()).isEmpty();
  }

  @Test
  void prefixLengthThatIsNoLongerInUse_isStillFoundAfterARestart() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(30 * DAY));
    send(kea, 10, at(10, X).put(P).item());
    send(kea, 20, at(20, X).end(P).item());
    purgeAt(2 * DAY);
    cluster.restart();

    assertThat(periods(15, 15)).containsExactly("X 10..20 RELEASED");
  }

  @Test
  void otherInterfaceId_startsAPeriod_butOtherRelayDataDoesNot() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).line("port 1", "fe80::1").put(P, 100, 100).item());
    send(kea, 20, at(20, X).line("port 1", "fe80::2").put(P, 100, 100).item());
    assertThat(hasRecords()).isFalse();
    send(kea, 30, at(30, X).line("port 2", "fe80::2").put(P, 100, 100).item());

    assertThat(periods(1, 30)).containsExactly("X 10..30 MOVED", "X 30..130 REASON_UNSPECIFIED");
    assertThat(timeline(IN_P, 15, 15).periods().get(0).relayData().hex())
        .endsWith(Bytes.of("port 1".getBytes(StandardCharsets.US_ASCII)).hex());
  }

  @Test
  void expiredLease_endsAtItsExpiry_andIsKeptForRetainHistoryFromThen() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(10 * DAY));
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    tick(200);
    assertThat(periods(50, 50)).containsExactly("X 10..110 EXPIRED");

    purgeAt(2 * DAY);
    assertThat(cluster.binding(0, X)).isEmpty();
    purgeAt(110 + 10 * DAY);
    assertThat(periods(1, 200)).containsExactly("X 10..110 EXPIRED");

    confirm(kea, 0, 111 + 10 * DAY);
    purgeAt(111 + 10 * DAY);
    assertThat(hasRecords()).isFalse();
    assertThat(periods(1, 200)).isEmpty();
    assertThat(unknown(1, 200)).containsExactly("PAST_RETENTION 1..110");
  }

  @Test
  void byDefault_nothingOutlivesRetainEnded_andRaisingTheSettingInventsNothing() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    confirm(kea, 0, 400);
    purgeAt(200 + DAY);
    assertThat(hasRecords()).isFalse();

    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(10 * DAY));

    assertThat(unknown(1, 300)).containsExactly("PAST_RETENTION 1..199");
  }

  @Test
  void shortRetention_hidesAnExpiredLeaseThatIsStillStored() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(60));
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    confirm(kea, 0, 201);

    assertThat(periods(1, 200)).isEmpty();
    assertThat(unknown(1, 200)).containsExactly("PAST_RETENTION 1..140");
  }

  @Test
  void timesBeforeTheClusterAndInTheFuture_areUnknown() {
    confirm(start(), 0, 10);

    assertThat(unknown(-5, 20))
        .containsExactly(
            "BEFORE_RECORDS -5..-1",
            "SOURCE_NOT_FED 0..0 kea",
            "NOT_CONFIRMED 10..10 kea",
            "FUTURE 11..20");
  }

  @Test
  void releaseWithTheLastRenewalsTime_endsWhenTheFeederSawIt() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 75, endedAt(70, at(10, X).end(P)));
    confirm(kea, 0, 80);

    assertThat(periods(1, 79)).containsExactly("X 10..70 RELEASED");
    assertThat(unknown(1, 79)).isEmpty();
  }

  @Test
  void endSeenAfterTheExpiry_endsAtTheExpiry() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 20, 20).item());
    send(kea, 40, endedAt(40, at(10, X).end(P, Lease.EndReason.REMOVED)));

    assertThat(periods(1, 40)).containsExactly("X 10..30 EXPIRED");
  }

  @Test
  void endWithoutATime_isUnknownSinceTheLastConfirmation() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    confirm(kea, 0, 40);
    send(kea, 60, at(10, X).end(P).item());
    confirm(kea, 0, 80);

    assertThat(periods(1, 79)).containsExactly("X 10..60 RELEASED");
    assertThat(unknown(1, 79)).containsExactly("END_UNKNOWN 40..60");
  }

  @Test
  void resentEndOfAnEarlierPeriod_doesNotShortenTheCurrentOne() {
    ApplyFixture.Feed kea = start();
    send(kea, 20, at(20, X).put(P, 10, 10).item());
    send(kea, 40, endedAt(12, at(39, X).end(P)));
    confirm(kea, 0, 50);

    assertThat(periods(1, 49)).containsExactly("X 20..30 RELEASED");
    assertThat(unknown(1, 49)).containsExactly("END_UNKNOWN 21..30");
  }

  @Test
  void moveBeforeASweep_isUnknownSinceTheLastExchange() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).line("port 1", "fe80::1").put(P, 100, 100).item());
    send(kea, 20, at(20, X).line("port 2", "fe80::1").put(P, 100, 100).item());
    resync(kea, 50, at(50, Y).put(StoreSamples.address("2001:db8::1")));
    confirm(kea, 0, 60);

    assertThat(periods(1, 59)).containsExactly("X 10..20 MOVED", "X 20..50 SWEPT");
    assertThat(unknown(1, 59)).containsExactly("END_UNKNOWN 21..50");
  }

  @Test
  void expiryBetweenAResyncAndItsSweep_isUnknownSinceTheLastExchange() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 45, 45).item());
    send(kea, 50, ApplyFixture.BEGIN_SYNC);
    send(kea, 50, at(50, Y).put(StoreSamples.address("2001:db8::1")).item());
    send(kea, 50, END_SYNC);
    cluster.setNow(NOW + 58);
    var unused = cluster.stepAll();
    confirm(kea, 0, 60);

    assertThat(periods(1, 59)).containsExactly("X 10..55 SWEPT");
    assertThat(unknown(1, 59)).containsExactly("END_UNKNOWN 11..55");
  }

  @Test
  void renewalWithoutRelayData_keepsTheLineUntilAMove() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).line("port 7", "fe80::1").put(P, 100, 100).item());
    send(kea, 12, at(12, X).put(P, 100, 100).item());
    send(kea, 14, at(14, X).line("port 9", "fe80::1").put(P, 100, 100).item());

    assertThat(periods(1, 14)).containsExactly("X 10..14 MOVED", "X 14..114 REASON_UNSPECIFIED");
    assertThat(timeline(IN_P, 11, 13).periods().get(0).relayData().hex())
        .endsWith(Bytes.of("port 7".getBytes(StandardCharsets.US_ASCII)).hex());
  }

  @Test
  void newerCopyWhoseRelayDataKeaDropped_makesTheLineAssumed() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).fromKea().line("port 7", "fe80::1").put(P, 100, 100).item());
    assertThat(timeline(IN_P, 10, 10).periods()).noneMatch(LeaseTimeline.Period::isLineAssumed);

    send(kea, 30, at(20, X).fromKea().copy().put(P, 100, 100).item());

    assertThat(timeline(IN_P, 25, 25).periods())
        .singleElement()
        .matches(LeaseTimeline.Period::isLineAssumed);
  }

  @Test
  void lateRelease_putsTheRestOfThePeriodInDoubt() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 40, at(40, Y).put(P, 100, 100).item());
    send(kea, 41, at(20, X).end(P).item());
    confirm(kea, 0, 50);

    assertThat(unknown(1, 49)).containsExactly("LATE_UPDATE 20..40");
  }

  @Test
  void lateGrant_isUnknown_unlessItRepeatsAnotherFeeder() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 20, at(20, X).end(P).item());
    send(kea, 40, at(40, Y).put(P, 100, 100).item());
    send(kea, 41, at(10, X).put(P, 100, 100).item());
    send(kea, 41, at(20, X).end(P).item());
    confirm(kea, 0, 50);
    assertThat(unknown(1, 49)).isEmpty();

    send(kea, 50, at(30, X).put(P, 100, 100).item());

    assertThat(unknown(1, 49)).containsExactly("LATE_UPDATE 30..40");
    purgeAt(2 * DAY);
  }

  @Test
  void serverClockBehind_isCorrected() {
    ApplyFixture.Feed kea = start();
    for (long time : new long[] {100, 150}) {
      cluster.setNow(NOW + time);
      Item grant = at(time - 30, time == 100 ? X : Y).put(P, 1_000, 1_000).item();
      var unused =
          cluster.group(
              kea.group(time == 100 ? 4 : 5, grant)
                  .setSourceClockMillis((START + NOW + time - 30) * 1_000));
    }

    assertThat(periods(1, 150))
        .containsExactly("X 100..150 REASSIGNED", "Y 150..1150 REASON_UNSPECIFIED");
  }

  @Test
  void sameJournalAgain_addsNoPeriod_andRestoresNoLease() {
    ApplyFixture.Feed kea = start();
    Item replay =
        Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();
    for (int run = 1; run <= 3; run++) {
      send(kea, 100L * run, replay);
      send(kea, 100L * run, at(10, X).put(P, 7_200, 7_200).item());
      send(kea, 100L * run, at(20, X).put(P, 7_200, 7_200).item());
      assertThat(cluster.binding(0, X).isPresent()).as("run %d", run).isEqualTo(run == 1);
      send(kea, 100L * run, at(20, X).end(P).item());
      send(kea, 100L * run, END_SYNC);
      var unused = cluster.stepAll();
    }

    assertThat(periods(1, 300)).hasSize(1);
  }

  @Test
  @Tag("slow")
  void singleTime_amongMorePeriodsThanALookupReads_isFound() {
    ApplyFixture.Feed kea = start();
    int count = TimelineReader.PERIODS_MAX + 100;
    for (long time = 1; time <= count; time++) {
      send(kea, time * 2, at(time * 2, time % 2 == 0 ? X : Y).put(P, 100, 100).item());
    }

    assertThat(timeline(IN_P, 1, count * 2L).isTruncated()).isTrue();
    assertThat(timeline(IN_P, 5, 5).isTruncated()).isFalse();
    assertThat(periods(5, 5)).containsExactly("X 4..6 REASSIGNED");
    assertThat(periods(20_101, 20_101)).containsExactly("X 20100..20102 REASSIGNED");
  }

  @Test
  void releaseRecordedBeforeTheStartOfTheTimeline_isNoProofOfNobody() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 60, endedAt(10, at(10, X).end(P)));
    cluster.writeRows(
        (rows, batch) -> batch.put(MetaKey.TIMELINE_FROM, ApplyFixture.storeTime(NOW + 71)));
    confirm(kea, 0, 90);

    assertThat(periods(1, 89)).containsExactly("X 10..10 RELEASED");
    assertThat(unknown(1, 89)).containsExactly("BEFORE_RECORDS 1..70");
  }
}
