package bindery.feed;

import static bindery.feed.FeedItems.items;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.Batch;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Item;
import bindery.v1.Open;
import bindery.v1.SyncProgress;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class SessionActivityTest {
  private static final Item BEGIN =
      Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();
  private static final Item END =
      Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build();

  private static SessionActivity opened(boolean isSyncOpen) {
    return new SessionActivity(Open.getDefaultInstance(), 7, isSyncOpen, Instant.now(), 0);
  }

  private static Batch.Builder batch(long firstSequence) {
    return Batch.newBuilder().setFirstSequence(firstSequence);
  }

  private static long seconds(int count) {
    return Duration.ofSeconds(count).toNanos();
  }

  @Test
  void sync_withKnownTotal_hasRateAndTimeLeftUntilItEnds() {
    SessionActivity activity = opened(false);
    activity.observe(batch(1).addAllItems(items(1, 9)).build(), 1, 0);
    assertThat(activity.snapshot(0).sync()).isEmpty();

    activity.observe(
        batch(10).addItems(BEGIN).addAllItems(items(1, 100)).setSyncPermille(250).build(),
        10,
        seconds(50));
    activity.acknowledge(0);
    assertThat(activity.snapshot(seconds(51)).sync().orElseThrow().getLeases()).isZero();
    activity.acknowledge(0);
    assertThat(activity.snapshot(seconds(60)).sync())
        .contains(
            SyncProgress.newBuilder()
                .setLeases(100)
                .setLeasesPerSecond(10)
                .setPermille(250)
                .setSecondsLeft(30)
                .build());

    activity.observe(batch(111).addItems(END).build(), 111, seconds(61));
    assertThat(activity.snapshot(seconds(62)).sync()).isEmpty();
  }

  @Test
  void sync_resumed_skipsResentItemsAndEstimatesFromItsOwnShare() {
    SessionActivity activity = opened(true);
    activity.observe(batch(1).addItems(BEGIN).addAllItems(items(1, 9)).build(), 5_000, 0);
    activity.observe(batch(4_990).addAllItems(items(1, 30)).setSyncPermille(500).build(), 5_000, 0);
    assertThat(activity.snapshot(0).sync().orElseThrow().hasSecondsLeft()).isFalse();
    activity.observe(batch(5_020).addAllItems(items(1, 30)).setSyncPermille(600).build(), 5_020, 0);

    for (int batch = 0; batch < 3; batch++) {
      activity.acknowledge(0);
    }

    SessionSnapshot snapshot = activity.snapshot(seconds(10));

    assertThat(snapshot.isSyncResumed()).isTrue();
    assertThat(snapshot.sync().orElseThrow().getLeases()).isEqualTo(50);
    assertThat(snapshot.sync().orElseThrow().getSecondsLeft()).isEqualTo(40);
  }

  @Test
  void sync_shareUnsetOrTooLarge_isOmittedOrLimited() {
    SessionActivity activity = opened(false);
    activity.observe(batch(1).addItems(BEGIN).build(), 1, 0);
    assertThat(activity.snapshot(0).sync()).contains(SyncProgress.getDefaultInstance());

    activity.observe(batch(2).addAllItems(items(1, 1)).setSyncPermille(-1).build(), 2, 0);
    assertThat(activity.snapshot(0).sync().orElseThrow().getPermille()).isEqualTo(1_000);
  }

  @Test
  void lag_growsUntilTheAcknowledgementAndEndsWhenTheFeederIsIdle() {
    SessionActivity activity = opened(false);
    assertThat(activity.snapshot(0).lagMillis()).isEmpty();

    activity.observe(batch(1).addItems(BEGIN).setLagMillis(8_000).build(), 1, seconds(10));
    assertThat(activity.snapshot(seconds(13)).lagMillis()).hasValue(11_000);

    activity.acknowledge(seconds(14));
    assertThat(activity.snapshot(seconds(18)).lagMillis()).hasValue(12_000);
    assertThat(activity.snapshot(seconds(20)).lagMillis()).hasValue(0);

    activity.end(seconds(21));
    assertThat(activity.snapshot(seconds(22)).lagMillis()).isEmpty();
  }
}
