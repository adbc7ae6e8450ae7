package bindery.store.history;

import static bindery.store.BindingStore.LEVEL_SUPPORTED;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.ForceResync;
import bindery.log.v1.Identity;
import bindery.log.v1.Refusal;
import bindery.log.v1.SetCluster;
import bindery.model.Bytes;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.SyncState;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.LogEntryApplier;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.tool.StoreDigest;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the store does when the leader's timestamps jump, and when updates were lost. */
final class ClockJumpTest extends TimelineTestBase {
  private static final long YEAR = 365 * DAY;

  ClockJumpTest(@TempDir Path directory) {
    super(
        new ApplyFixture(directory, new LogEntryApplier(JobLimits.STANDARD, EntryLimits.STANDARD)));
  }

  private <T> T read(Function<StoreView, T> reader) {
    try (StoreView view = cluster.view()) {
      return reader.apply(view);
    }
  }

  private long clusterTime() {
    return read(StoreView::clusterTimeMillis) / 1_000 - START - NOW;
  }

  private ApplyFixture.Feed startWithLease(int level) {
    ApplyFixture.Feed kea = start(level);
    Identity.Builder identity =
        Identity.newBuilder().setCluster("test").setIncarnation(ByteString.copyFrom(new byte[16]));
    var unused =
        cluster.apply(
            Command.newBuilder().setSetCluster(SetCluster.newBuilder().setIdentity(identity)));
    send(kea, 10, at(10, X).put(P, 7_200, 7_200).item());
    return kea;
  }

  private void heartbeat(ApplyFixture.Feed feed, long stamp, long serverClock) {
    cluster.setNow(NOW + stamp);
    assertThat(feed.sendWithClock(alive(0), NOW + serverClock).hasRefusal()).isFalse();
  }

  @Test
  void level6_briefJump_destroysNothing_andIsUndone() {
    ApplyFixture.Feed kea = startWithLease(6);
    confirm(kea, 0, 20);
    purgeAt(YEAR);
    assertThat(read(StoreView::silentSince)).hasValue(storeTime(NOW + 20));
    heartbeat(kea, YEAR + 2, 22);
    assertThat(read(StoreView::isTimeContradicted)).isTrue();
    send(kea, YEAR + 3, endedAt(23, at(10, X).end(P)));
    purgeAt(YEAR + 4);

    tick(30);
    send(kea, 40, at(40, Y).put(P, 100, 100).item());
    send(kea, 45, at(45, Y).end(P).item());
    confirm(kea, 0, 50);

    assertThat(clusterTime()).isEqualTo(50);
    assertThat(read(StoreView::isTimeContradicted)).isFalse();
    assertThat(read(StoreView::silentSince)).isEmpty();
    assertThat(read(StoreView::syncState)).isEqualTo(SyncState.FED);
    assertThat(periods(15, 15)).containsExactly("X 10..23 RELEASED");
    assertThat(unknown(1, 49)).containsExactly("RESTORED 20..30");
    boolean canCatchUp = read(view -> view.historySince(storeTime(NOW + 15)).isPresent());
    assertThat(canCatchUp).isFalse();
  }

  @Test
  void level6_outageOfDays_expiresLeasesOnceASourceConfirmsIt_andPurgesThemADayLater() {
    ApplyFixture.Feed kea = startWithLease(6);
    heartbeat(kea, 3 * DAY, 3 * DAY);
    assertThat(read(StoreView::silentSince)).isEmpty();
    tick(20); // one node has booted with the time of its shutdown
    assertThat(clusterTime()).isEqualTo(3 * DAY);
    purgeAt(3 * DAY + 1);
    assertThat(cluster.binding(0, X)).isPresent();

    for (long time = 3 * DAY; time <= 4 * DAY + 300; time += 300) {
      heartbeat(kea, time, time);
    }
    purgeAt(4 * DAY + 400);

    assertThat(cluster.binding(0, X)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, LEVEL_SUPPORTED})
  void jumpThatTheSourceShared_isUndoneWhenItsClockIsBackToo(int level) {
    ApplyFixture.Feed kea = startWithLease(level);
    heartbeat(kea, YEAR, YEAR);
    send(kea, YEAR, at(YEAR, Y).put(P, 100, 100).item());

    heartbeat(kea, 30, 30);
    send(kea, 40, at(40, Y).put(P, 100, 100).item());

    assertThat(clusterTime()).isEqualTo(40);
    assertThat(periods(35, 40)).contains("Y 30..140 REASON_UNSPECIFIED");
  }

  @Test
  void briefJump_destroysNothing_andIsUndone() {
    ApplyFixture.Feed kea = startWithLease(LEVEL_SUPPORTED);
    heartbeat(kea, 20, 20);
    confirm(kea, 0, 20);

    purgeAt(YEAR);
    heartbeat(kea, YEAR + 2, 22);
    assertThat(read(StoreView::hasTimeJumped)).isTrue();
    assertThat(cluster.holder("3fff:0:100::1")).hasValue(X);
    tick(30);
    heartbeat(kea, 31, 31);
    confirm(kea, 0, 50);

    assertThat(clusterTime()).isEqualTo(50);
    assertThat(read(StoreView::hasTimeJumped)).isFalse();
    assertThat(read(StoreView::syncState)).isEqualTo(SyncState.FED);
    assertThat(periods(15, 15)).containsExactly("X 10..7210 REASON_UNSPECIFIED");
    assertThat(unknown(1, 49)).containsExactly("RESTORED 20..30");
  }

  @Test
  void outageWithASlowServer_isNoJump_andIsPurgedADayLater() {
    ApplyFixture.Feed kea = startWithLease(LEVEL_SUPPORTED);
    heartbeat(kea, 20, 20 - 360);

    heartbeat(kea, 3 * DAY, 3 * DAY - 360);
    assertThat(read(StoreView::hasTimeJumped)).isFalse();
    purgeAt(3 * DAY + 1);
    assertThat(cluster.binding(0, X)).isPresent();

    for (long time = 3 * DAY; time <= 4 * DAY + 40; time += 40) {
      heartbeat(kea, time, time - 360);
    }
    purgeAt(4 * DAY + 50);
    assertThat(cluster.binding(0, X)).isEmpty();
  }

  @Test
  void allClocksSetBack_makesTheRepeatedTimeUnknown() {
    ApplyFixture.Feed kea = startWithLease(LEVEL_SUPPORTED);
    for (long time = 40; time <= 600; time += 40) {
      heartbeat(kea, time, time);
    }
    confirm(kea, 0, 600);

    for (long time = 300; time <= 700; time += 40) {
      heartbeat(kea, time, time);
    }
    confirm(kea, 0, 700);

    assertThat(unknown(301, 699)).containsExactly("SOURCE_GAP 301..600 kea");
  }

  @Test
  void outage_keepsTheHash() {
    ApplyFixture.Feed kea = startWithLease(LEVEL_SUPPORTED);
    heartbeat(kea, 20, 20);
    heartbeat(kea, 25, 26);
    Bytes before = read(view -> StoreDigest.read(view, () -> false).hash());

    tick(600);

    Bytes after = read(view -> StoreDigest.read(view, () -> false).hash());
    assertThat(after).isEqualTo(before);
  }

  @Test
  void serverAheadAtTheUpgradeToLevel7_shortensNoOlderLeaseTwice() {
    ApplyFixture.Feed kea = start(6);
    heartbeat(kea, 10, 3_610);
    send(kea, 10, at(3_610, X).put(P, 600, 600).item());

    var unused = cluster.apply(ApplyFixture.level(7));
    heartbeat(kea, 20, 3_620);
    send(kea, 20, at(3_620, Y).put(StoreSamples.prefix("3fff:0:200::/56")).item());

    assertThat(cluster.holder("3fff:0:100::1")).hasValue(X);
  }

  @Test
  void serverAhead_endsThePeriodByItsClock() {
    ApplyFixture.Feed kea = start();
    heartbeat(kea, 10, 3_610);

    send(kea, 10, at(3_610, X).put(P, 20, 20).item());
    send(kea, 40, at(3_640, Y).put(P, 20, 20).item());

    assertThat(periods(0, 40)).containsExactly("X 10..30 EXPIRED", "Y 40..60 REASON_UNSPECIFIED");
  }

  @Test
  void serverStepsAhead_leavesTheEndOfAnEarlierGrantUnknown() {
    ApplyFixture.Feed kea = startWithLease(LEVEL_SUPPORTED);
    heartbeat(kea, 20, 20);
    confirm(kea, 0, 30);

    heartbeat(kea, 40, DAY + 40);
    send(kea, 40, at(DAY + 40, Y).put(StoreSamples.prefix("3fff:0:200::/56")).item());

    assertThat(unknown(15, 25)).containsExactly("END_UNKNOWN 15..25");
  }

  @ParameterizedTest
  @CsvSource({"6, 10", LEVEL_SUPPORTED + ", -1800"})
  void clocksBehind_setClusterTimeBackOnlyIfTheServerAgrees_fromLevel7(int level, long expected) {
    ApplyFixture.Feed kea = startWithLease(level);

    heartbeat(kea, -2 * 3_600, 10);
    assertThat(clusterTime()).isEqualTo(10);
    heartbeat(kea, -1_800, -1_800);
    heartbeat(kea, 600 - START - NOW, 600 - START - NOW);

    assertThat(clusterTime()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {6, LEVEL_SUPPORTED})
  void sourceWithAWrongClock_doesNotContradictAnOutage(int level) {
    heartbeat(startWithLease(level), 3 * DAY, 600 - START - NOW);

    assertThat(read(StoreView::isTimeContradicted)).isFalse();
  }

  @Test
  void clusterThatAnOlderLevelEmptied_isSetBackAndResynced() {
    ApplyFixture.Feed kea = startWithLease(5);
    purgeAt(YEAR);
    assertThat(cluster.binding(0, X)).isEmpty();
    Bytes incarnation = read(StoreView::incarnation);
    cluster.setNow(NOW + 30);
    var unused = cluster.apply(ApplyFixture.level(6));

    assertThat(kea.sendWithClock(alive(0), NOW + 30).getRefusal().getCode())
        .isEqualTo(Refusal.Code.GAP);

    assertThat(clusterTime()).isEqualTo(30);
    assertThat(read(StoreView::incarnation)).isNotEqualTo(incarnation);
    assertThat(read(StoreView::syncState)).isEqualTo(SyncState.PARTLY_FED);
    ApplyFixture.Feed again = cluster.feed("kea", "new");
    resync(again, 40, at(10, X).put(P, 7_200, 7_200));
    confirm(again, 40, 50);
    assertThat(read(StoreView::syncState)).isEqualTo(SyncState.FED);
    assertThat(periods(45, 45)).containsExactly("X 10..7210 REASON_UNSPECIFIED");
    assertThat(unknown(45, 45)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, LEVEL_SUPPORTED})
  void forcedResync_endsTheSessionsOnce(int level) {
    ApplyFixture.Feed kea = startWithLease(level);
    Command.Builder force =
        Command.newBuilder()
            .setForceResync(
                ForceResync.newBuilder()
                    .setIncarnation(ByteString.copyFromUtf8("0123456789abcdef")));

    var unused = cluster.apply(force);
    assertThat(kea.sendWithClock(alive(0), NOW).getRefusal().getCode()).isEqualTo(Refusal.Code.GAP);
    assertThat(read(StoreView::dataLostMillis)).isPositive();
    resync(cluster.feed("kea", "new"), 20, at(10, X).put(P, 7_200, 7_200));
    var unused1 = cluster.apply(force);

    assertThat(read(StoreView::syncState)).isEqualTo(SyncState.FED);
  }
}
