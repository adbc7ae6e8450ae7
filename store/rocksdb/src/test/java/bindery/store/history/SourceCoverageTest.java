package bindery.store.history;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.RemoveFeeder;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Settings;
import bindery.model.Bytes;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.row.ColumnFamily;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceGapRows;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which times a timeline calls unknown because the feeders have not confirmed them. */
final class SourceCoverageTest extends TimelineTestBase {
  SourceCoverageTest(@TempDir Path directory) {
    super(directory);
  }

  private void remove(long time, String source) {
    cluster.setNow(NOW + time);
    var unused =
        cluster.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(source)));
    var unused1 = cluster.stepAll();
  }

  @Test
  void neverFed_isUnknown() {
    tick(10);

    assertThat(unknown(1, 10)).containsExactly("NO_SOURCE 1..10");
  }

  @Test
  void imports_proveNothingAboutTheTimeBetweenThem() {
    for (int run = 0; run <= 3; run++) {
      resync(cluster.feed("kea", "run" + run), run * 300L);
    }
    tick(905);

    assertThat(unknown(1, 905)).containsExactly("NO_LIVE_FEEDER 1..905 kea");
  }

  @Test
  void importBesideALiveFeeder_leavesNoGap() {
    ApplyFixture.Feed kea = start();
    resync(cluster.feed("kea", "cron"), 10);
    confirm(kea, 0, 20);

    assertThat(unknown(1, 19)).isEmpty();
  }

  @Test
  void laterSource_ofTheSameAddresses_makesAllTimesBeforeItsFirstResyncUnknown() {
    ApplyFixture.Feed kea = start();
    ApplyFixture.Feed other = cluster.feed("other", "one");
    send(other, 10, BEGIN_SYNC);
    send(other, 10, alive(0));
    confirm(kea, 0, 16);
    assertThat(unknown(1, 15)).containsExactly("SOURCE_NOT_FED 1..15 other");

    send(other, 20, END_SYNC);
    var unused = cluster.stepAll();
    confirm(other, 20, 31);
    confirm(kea, 0, 31);
    assertThat(unknown(1, 30)).containsExactly("SOURCE_NOT_FED 1..20 other");
  }

  @Test
  void laterSource_onAnotherLink_doesNotMatter() {
    ApplyFixture.Feed kea = start();
    var unused = cluster.addLink("one", "2001:db8:1::/64");
    var unused1 = cluster.addLink("two", "2001:db8:2::/64");
    send(kea, 5, at(5, X).put(StoreSamples.address("2001:db8:1::1")).item());
    resync(cluster.feed("other", "one"), 10, at(10, Y).put(StoreSamples.address("2001:db8:2::1")));
    confirm(kea, 0, 31);

    assertThat(timeline("2001:db8:1::7/128", 1, 30).unknown()).isEmpty();
    assertThat(timeline("2001:db8:2::7/128", 1, 30).unknown())
        .extracting(LeaseTimeline.Unknown::source)
        .containsExactly("other");
  }

  @Test
  void sourceAddedByMistake_stopsMatteringWhenItIsRemoved() {
    ApplyFixture.Feed kea = start();
    resync(cluster.feed("typo", "one"), 10);
    confirm(kea, 0, 20);
    assertThat(unknown(1, 19)).containsExactly("NO_LIVE_FEEDER 1..19 typo");

    remove(20, "typo");
    confirm(kea, 0, 31);

    assertThat(unknown(1, 30)).isEmpty();
  }

  @Test
  void silence_isUnknownWhileItLasts_andAfterwardsUnlessTheFeederResumed() {
    ApplyFixture.Feed kea = start();
    confirm(kea, 0, 100);
    tick(110);
    assertThat(unknown(1, 110)).containsExactly("NOT_CONFIRMED 100..110 kea");
    tick(201);
    assertThat(unknown(1, 201)).containsExactly("SOURCE_SILENT 100..201 kea");

    confirm(kea, 0, 300);
    assertThat(unknown(1, 299)).isEmpty();

    resync(kea, 500);
    confirm(kea, 500, 551);
    cluster.restart();
    assertThat(unknown(1, 550)).containsExactly("SOURCE_GAP 300..500 kea");
  }

  @Test
  void heartbeats_confirmOnlyWithoutSilenceOrResyncBetweenThem() {
    cluster.settings(Settings.newBuilder().setSourceSilentAfterSeconds(100));
    ApplyFixture.Feed json = cluster.feed("json", "one");
    resync(json, 0);
    for (long time : new long[] {0, 30, 60, 200, 230}) {
      send(json, time, alive(0));
    }
    send(json, 240, BEGIN_SYNC);
    send(json, 245, alive(0));
    send(json, 250, Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)).build());
    send(json, 260, alive(0));
    resync(json, 270);
    send(json, 280, alive(0));
    send(json, 300, alive(0));

    assertThat(unknown(1, 299))
        .containsExactly("SOURCE_GAP 60..200 json", "SOURCE_GAP 230..280 json");
  }

  @Test
  void oneOfTwoFeedersDown_isUnknownUntilItIsRemoved() {
    ApplyFixture.Feed kea = start();
    confirm(cluster.feed("kea", "two"), 0, 40);
    confirm(kea, 0, 201);
    assertThat(unknown(1, 200)).containsExactly("SOURCE_SILENT 40..200 kea");

    RemoveFeeder.Builder two = RemoveFeeder.newBuilder().setSource("kea").setFeeder("two");
    assertThat(cluster.apply(Command.newBuilder().setRemoveFeeder(two)).hasRefusal()).isFalse();
    confirm(kea, 0, 251);

    assertThat(unknown(1, 250)).containsExactly("SOURCE_GAP 40..201 kea");
    assertThat(cluster.apply(Command.newBuilder().setRemoveFeeder(two)).getRefusal().getMessage())
        .contains("no feeder named two");
  }

  @Test
  void removedSource_keepsItsSilence() {
    confirm(start(), 0, 100);
    remove(300, "kea");
    tick(400);

    assertThat(unknown(1, 400)).containsExactly("SOURCE_GAP 100..300 kea", "NO_SOURCE 301..400");
  }

  @Test
  void loweringAndRaisingTheRetention_losesNoGap() {
    ApplyFixture.Feed kea = start();
    confirm(kea, 0, 10);
    confirm(kea, 50, 60);
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(60));
    confirm(kea, 50, 500);
    confirm(kea, 510, 520);
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(DAY));

    assertThat(unknown(20, 20)).containsExactly("SOURCE_GAP 20..20 kea");
  }

  @Test
  void reportedGap_lastsUntilThatFeederClosesIt() {
    ApplyFixture.Feed kea = start();
    ApplyFixture.Feed partner = cluster.feed("kea", "two");
    send(kea, 50, alive(START + NOW + 40));
    confirm(partner, 0, 61);
    confirm(kea, 0, 61);

    assertThat(unknown(1, 60)).containsExactly("SOURCE_GAP 40..60 kea");

    send(kea, 70, alive(0));
    confirm(partner, 0, 91);
    confirm(kea, 0, 91);

    assertThat(unknown(1, 90)).containsExactly("SOURCE_GAP 40..70 kea");
  }

  @Test
  @Tag("slow")
  void moreGapsThanTheLimit_areJoinedButNotLost() {
    ApplyFixture.Feed kea = start();
    confirm(kea, 0, 1);
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(30 * DAY));
    int count = SourceGapLog.GAPS_MAX + 20;
    for (long gap = 1; gap <= count; gap++) {
      send(kea, gap * 200, alive(START + NOW + gap * 200));
      send(kea, gap * 200 + 5, alive(0));
    }

    confirm(kea, 0, count * 200L + 10);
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

    byte[] key = {SourceGapRows.KEY_TYPE, 'k', 'e', 'a'};
    cluster.writeRows((rows, batch) -> batch.delete(ColumnFamily.META, key));

    assertThat(cluster.verify().contentHash()).isNotEqualTo(withGap);
  }

  @Test
  void prefixOutsideThePools_dependsOnOtherLinksOnlyWhileNobodyHoldsIt() {
    ApplyFixture.Feed kea = start();
    assertThat(cluster.addLink("one", "2001:db8:1::/64")).isEqualTo(1);
    assertThat(cluster.addLink("two", "2001:db8:2::/64")).isEqualTo(2);
    resync(cluster.feed("hosts", "once"), 1, at(1, Y).put(StoreSamples.address("2001:db8:2::9")));
    send(kea, 10, at(10, X).linkAddress("2001:db8:1::1").put(P, 10, 10).item());
    confirm(kea, 0, 30);

    assertThat(unknown(5, 25))
        .containsExactly("NO_LIVE_FEEDER 5..9 hosts", "NO_LIVE_FEEDER 21..25 hosts");
  }
}
