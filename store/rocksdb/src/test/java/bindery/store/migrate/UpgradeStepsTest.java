package bindery.store.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Job;
import bindery.log.v1.OpenSession;
import bindery.log.v1.SourceGap;
import bindery.log.v1.Sweep;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import bindery.store.source.PendingJobs;
import bindery.store.source.SourceGapRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the steps whose absence the recorded upgrades would not show. */
class UpgradeStepsTest {
  private static final long NOW = ApplyFixture.START + ApplyFixture.NOW;

  private final ApplyFixture cluster;

  UpgradeStepsTest(@TempDir Path directory) {
    cluster = new ApplyFixture(directory);
    var unused =
        cluster.feed(
            OpenSession.newBuilder()
                .setSource("kea")
                .setFeeder("a")
                .setEpoch(1)
                .setLongRunning(true));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void upgrade(long from, long to) {
    cluster.writeRows(
        (rows, batch) ->
            new UpgradeSteps(rows.database(), JobLimits.STANDARD, ClusterTime.ofUnixSeconds(NOW))
                .run(from, to));
  }

  private boolean hasCarriedRelayIds() {
    try (StoreView view = cluster.view()) {
      return view.hasCarriedRelayIds();
    }
  }

  @Test
  void level4_resetsTheRelayIdsOfARemovedSource() {
    cluster.writeRows(
        (rows, batch) -> {
          batch.put(MetaKey.SOURCE_ID, 2); // the second source was removed
          batch.put(
              ColumnFamily.META, MetaKey.CARRIED_RELAY_ID.toBytes(), MetaRowCodec.encodeMarker());
        });
    assertThat(hasCarriedRelayIds()).isTrue();

    upgrade(3, 4);

    assertThat(hasCarriedRelayIds()).isFalse();
  }

  @Test
  void level10_keepsTheEarlierTimeOfAHoldUnknown() {
    long confirmed = NOW - 100;
    cluster.editSource(
        "kea",
        source -> source.getFeedersBuilder(0).getCoverageBuilder().setAccountedUntil(confirmed));
    cluster.writeRows(
        (rows, batch) -> {
          PendingJobs jobs = new PendingJobs(rows);
          Sweep.Builder hold = Sweep.newBuilder().setSourceId(1).setPhase(Sweep.Phase.HELD);
          var unused = jobs.add(Job.newBuilder().setSweep(hold));
          jobs.writeTo(batch);
        });

    upgrade(9, 10);

    List<SourceGap> gaps = new ArrayList<>();
    cluster.writeRows((rows, batch) -> gaps.addAll(new SourceGapRows(rows).of("kea")));
    assertThat(gaps)
        .containsExactly(
            SourceGap.newBuilder()
                .setSource("kea")
                .setReason(SourceGap.Reason.MISSED)
                .setSince(confirmed)
                .setUntil(NOW)
                .build());
  }
}
