package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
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

  private ApplyFixture.Feed startWithLease() {
    ApplyFixture.Feed kea = start();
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
  void jumpThatTheSourceShared_isUndoneWhenItsClockIsBackToo() {
    ApplyFixture.Feed kea = startWithLease();
    heartbeat(kea, YEAR, YEAR);
    send(kea, YEAR, at(YEAR, Y).put(P, 100, 100).item());

    heartbeat(kea, 30, 30);
    send(kea, 40, at(40, Y).put(P, 100, 100).item());

    assertThat(clusterTime()).isEqualTo(40);
    assertThat(periods(35, 40)).contains("Y 30..140 REASON_UNSPECIFIED");
  }

  @Test
  void briefJump_destroysNothing_andIsUndone() {
    ApplyFixture.Feed kea = startWithLease();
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
    ApplyFixture.Feed kea = startWithLease();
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
    ApplyFixture.Feed kea = startWithLease();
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
    ApplyFixture.Feed kea = startWithLease();
    heartbeat(kea, 20, 20);
    heartbeat(kea, 25, 26);
    Bytes before = read(view -> StoreDigest.read(view, () -> false).hash());

    tick(600);

    Bytes after = read(view -> StoreDigest.read(view, () -> false).hash());
    assertThat(after).isEqualTo(before);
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
    ApplyFixture.Feed kea = startWithLease();
    heartbeat(kea, 20, 20);
    confirm(kea, 0, 30);

    heartbeat(kea, 40, DAY + 40);
    send(kea, 40, at(DAY + 40, Y).put(StoreSamples.prefix("3fff:0:200::/56")).item());

    assertThat(unknown(15, 25)).containsExactly("END_UNKNOWN 15..25");
  }

  @Test
  void clocksBehind_setClusterTimeBackOnlyIfTheServerAgrees() {
    ApplyFixture.Feed kea = startWithLease();

    heartbeat(kea, -2 * 3_600, 10);
    assertThat(clusterTime()).isEqualTo(10);
    heartbeat(kea, -1_800, -1_800);
    heartbeat(kea, 600 - START - NOW, 600 - START - NOW);

    assertThat(clusterTime()).isEqualTo(-1_800);
  }

  @Test
  void sourceWithAWrongClock_doesNotContradictAnOutage() {
    heartbeat(startWithLease(), 3 * DAY, 600 - START - NOW);

    assertThat(read(StoreView::hasTimeJumped)).isFalse();
  }

  @Test
  void forcedResync_endsTheSessionsOnce() {
    ApplyFixture.Feed kea = startWithLease();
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

  @Test
  void serverAhead_whoseClockAnOldVersionStored_shortensNoOlderLeaseTwice() {
    ApplyFixture.Feed kea = start();
    heartbeat(kea, 10, 3_610);
    // That version stored the expiry in cluster time, and no time of the clock's sample.
    send(kea, 10, at(10, X).put(P, 600, 600).item());
    cluster.editSource(
        "kea", source -> source.getFeedersBuilder(0).getClockBuilder().clearSampledMillis());

    heartbeat(kea, 20, 3_620);
    send(kea, 20, at(3_620, Y).put(StoreSamples.prefix("3fff:0:200::/56")).item());

    assertThat(cluster.holder("3fff:0:100::1")).hasValue(X);
  }
}
