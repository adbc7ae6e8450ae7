package bindery.store.history;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Settings;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.model.LevelRules;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whom a timeline lists, and which times it calls unknown. Times count from {@code NOW}. */
final class TimelineReaderTest {
  private static final LeaseKey P = StoreSamples.prefix("3fff:0:100::/56");
  private static final String IN_P = "3fff:0:100:7::1/128";
  private static final Duid X = StoreSamples.client(1);
  private static final Duid Y = StoreSamples.client(2);
  private static final long DAY = 86_400;

  private final ApplyFixture cluster;

  TimelineReaderTest(@TempDir Path directory) {
    cluster = new ApplyFixture(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Bootstraps a cluster whose source is fed at time 0, and may then be quiet for a year. */
  private ApplyFixture.Feed start(int level) {
    var unused = cluster.apply(ApplyFixture.level(level));
    cluster.settings(Settings.newBuilder().setSourceSilentAfterSeconds(365 * DAY));
    ApplyFixture.Feed kea = cluster.feed("kea", "one");
    send(kea, 0, BEGIN_SYNC);
    send(kea, 0, END_SYNC);
    return kea;
  }

  private ApplyFixture.Feed start() {
    return start(LevelRules.LEVEL_OF_TIMELINE);
  }

  private void send(ApplyFixture.Feed feed, long time, Item item) {
    cluster.setNow(NOW + time);
    assertThat(feed.send(item).getMessage()).isEmpty();
  }

  private static ExchangeBuilder at(long time, Duid client) {
    return ExchangeBuilder.of(client, NOW + time);
  }

  private static Item alive(long missingSince) {
    return Item.newBuilder().setAlive(Alive.newBuilder().setMissingSince(missingSince)).build();
  }

  private void tick(long time) {
    cluster.setNow(NOW + time);
    var unused = cluster.apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
  }

  private void purgeAt(long time) {
    cluster.setNow(NOW + time);
    assertThat(cluster.purge().getDone()).isTrue();
    assertThat(cluster.verify().errors()).isEmpty();
  }

  private LeaseTimeline timeline(String target, long from, long to) {
    try (StoreView view = cluster.view()) {
      return view.timeline(Ipv6Prefix.parse(target), storeTime(NOW + from), storeTime(NOW + to));
    }
  }

  private static String range(long since, long until) {
    return (since - storeTime(NOW)) + ".." + (until - storeTime(NOW));
  }

  private List<String> periods(long from, long to) {
    return timeline(IN_P, from, to).periods().stream()
        .map(
            period ->
                (period.binding().client().equals(X) ? "X " : "Y ")
                    + range(period.since(), period.until())
                    + " "
                    + period.end())
        .toList();
  }

  private List<String> unknown(long from, long to) {
    return timeline(IN_P, from, to).unknown().stream()
        .map(
            each ->
                (each.reason() + " " + range(each.since(), each.until()) + " " + each.source())
                    .trim())
        .toList();
  }

  private boolean hasRecords() {
    try (StoreView view = cluster.view()) {
      PinnedSnapshot pinned = view.pin();
      try (RowIterator rows = pinned.reader().all(ColumnFamily.HISTORY)) {
        return rows.next();
      } finally {
        pinned.release();
      }
    }
  }

  @Test
  void addressInADelegatedPrefix_listsFormerAndCurrentHolders() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
    send(kea, 50, at(50, X).put(P, 100, 100).item());
    send(kea, 70, at(70, X).end(P).item());
    send(kea, 90, at(90, Y).put(P, 100, 100).item());

    assertThat(periods(1, 90)).containsExactly("X 10..70 RELEASED", "Y 90..190 REASON_UNSPECIFIED");
    assertThat(periods(60, 60)).containsExactly("X 10..70 RELEASED");
    assertThat(periods(80, 80)).isEmpty();
    assertThat(unknown(1, 90)).isEmpty();
    assertThat(timeline(IN_P, 1, 90).periods()).allMatch(period -> period.source().equals("kea"));
    assertThat(timeline("3fff:0:100::/56", 1, 90).periods()).hasSize(2);
    assertThat(timeline("3fff:0:100::/48", 1, 90).periods()).isEmpty();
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
  void belowTheLevel_otherInterfaceIdWritesNothing_andAllTimesAreUnknown() {
    ApplyFixture.Feed kea = start(LevelRules.LEVEL_OF_TIMELINE - 1);
    send(kea, 10, at(10, X).line("port 1", "fe80::1").put(P, 100, 100).item());
    send(kea, 30, at(30, X).line("port 2", "fe80::1").put(P, 100, 100).item());
    assertThat(hasRecords()).isFalse();
    assertThat(unknown(1, 30)).containsExactly("BEFORE_RECORDS 1..30");

    var unused = cluster.apply(ApplyFixture.level(LevelRules.LEVEL_OF_TIMELINE));
    tick(40);

    assertThat(unknown(1, 40)).containsExactly("BEFORE_RECORDS 1..30");
    assertThat(periods(1, 40)).containsExactly("X 10..130 REASON_UNSPECIFIED");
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

    purgeAt(111 + 10 * DAY);
    assertThat(hasRecords()).isFalse();
    assertThat(periods(1, 200)).isEmpty();
    assertThat(unknown(1, 200)).containsExactly("PAST_RETENTION 1..110");
  }

  @Test
  void byDefault_nothingOutlivesRetainEnded_andRaisingTheSettingInventsNothing() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).put(P, 100, 100).item());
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
    tick(200);

    assertThat(periods(1, 200)).isEmpty();
    assertThat(unknown(1, 200)).containsExactly("PAST_RETENTION 1..139");
  }

  @Test
  void timesBeforeTheClusterAndInTheFuture_areUnknown() {
    var unused = start();
    tick(10);

    assertThat(unknown(-5, 20))
        .containsExactly("BEFORE_RECORDS -5..-1", "SOURCE_NOT_FED 0..0 kea", "FUTURE 11..20");
  }

  @Test
  void laterSource_makesAllTimesBeforeItsFirstResyncUnknown() {
    var unused = start();
    ApplyFixture.Feed other = cluster.feed("other", "one");
    send(other, 10, BEGIN_SYNC);
    tick(15);
    assertThat(unknown(1, 15)).containsExactly("SOURCE_NOT_FED 1..15 other");

    send(other, 20, END_SYNC);
    tick(30);

    assertThat(unknown(1, 30)).containsExactly("SOURCE_NOT_FED 1..20 other");
  }

  @Test
  void silence_isUnknownWhileItLastsAndAfterwards() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setSourceSilentAfterSeconds(100));
    send(kea, 100, alive(0));
    tick(200);
    assertThat(unknown(1, 200)).isEmpty();
    tick(201);
    assertThat(unknown(1, 201)).containsExactly("SOURCE_SILENT 100..201 kea");

    send(kea, 500, alive(0));
    cluster.restart();
    tick(550);

    assertThat(unknown(1, 550)).containsExactly("SOURCE_SILENT 100..500 kea");
  }

  @Test
  void removedSource_keepsItsSilence() {
    var unused = start();
    cluster.settings(Settings.newBuilder().setSourceSilentAfterSeconds(100));
    cluster.setNow(NOW + 300);
    var unused1 =
        cluster.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("kea")));
    tick(400);

    assertThat(unknown(1, 400)).containsExactly("SOURCE_SILENT 1..300 kea");
  }

  @Test
  void reportedGap_lastsUntilThatFeederClosesIt() {
    ApplyFixture.Feed kea = start();
    ApplyFixture.Feed partner = cluster.feed("kea", "two");
    send(kea, 50, alive(START + NOW + 40));
    send(partner, 60, alive(0));
    assertThat(unknown(1, 60)).containsExactly("SOURCE_GAP 40..60 kea");

    send(kea, 70, alive(0));
    tick(90);

    assertThat(unknown(1, 90)).containsExactly("SOURCE_GAP 40..70 kea");
  }

  @Test
  void gapOfADeadFeeder_isClosedByItsPartnersResync() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setSourceSilentAfterSeconds(100));
    ApplyFixture.Feed partner = cluster.feed("kea", "two");
    send(kea, 50, alive(START + NOW + 40));
    send(partner, 140, alive(0));
    send(partner, 200, BEGIN_SYNC);
    send(partner, 210, END_SYNC);
    tick(250);

    assertThat(unknown(1, 250)).containsExactly("SOURCE_GAP 40..210 kea");
  }

  @Test
  void repeatedImports_leaveOneGap() {
    var unused = start();
    for (int run = 1; run <= 3; run++) {
      ApplyFixture.Feed cron = cluster.feed("kea", "run" + run);
      send(cron, run * 300L, BEGIN_SYNC);
      send(cron, run * 300L + 5, END_SYNC);
    }

    assertThat(unknown(1, 905)).containsExactly("SOURCE_GAP 1..900 kea");
  }

  @Test
  void moreGapsThanTheLimit_areJoinedButNotLost() {
    ApplyFixture.Feed kea = start();
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(30 * DAY));
    int count = SourceGapLog.GAPS_MAX + 20;
    for (long gap = 1; gap <= count; gap++) {
      send(kea, gap * 200, alive(START + NOW + gap * 200));
      send(kea, gap * 200 + 5, alive(0));
    }

    List<LeaseTimeline.Unknown> gaps = timeline(IN_P, 0, count * 200L).unknown();
    assertThat(gaps).hasSize(SourceGapLog.GAPS_MAX);
    for (long gap = 1; gap <= count; gap++) {
      long time = storeTime(NOW + gap * 200);
      assertThat(gaps.stream().anyMatch(each -> each.since() <= time && time <= each.until()))
          .isTrue();
    }
  }

  @Test
  void gap_changesTheHash() {
    ApplyFixture.Feed kea = start();
    send(kea, 50, alive(START + NOW + 40));
    send(kea, 50, alive(0));
    Bytes withGap = cluster.verify().contentHash();

    StoreView view = cluster.view();
    PinnedSnapshot pinned = view.pin();
    try (view) {
      pinned
          .reader()
          .database()
          .write(
              pinned
                  .reader()
                  .database()
                  .newBatch()
                  .delete(ColumnFamily.META, MetaKey.SOURCE_GAPS.toBytes()));
    } finally {
      pinned.release();
    }

    assertThat(cluster.verify().contentHash()).isNotEqualTo(withGap);
  }
}
