package bindery.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.feeder.ItemTracker;
import bindery.kea.csv.KeaCsvRows;
import bindery.kea.csv.KeaLeaseFileSimulator;
import bindery.v1.Item;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how the lease file tailer handles cluster failures and rejections, and what it saves as its
 * position.
 */
@Tag("slow")
final class TailerClusterFailureTest extends TailerTestBase {
  TailerClusterFailureTest(@TempDir Path directory) throws IOException {
    super(directory);
  }

  @Test
  void run_unauthenticated_isRetried_butPermissionDeniedIsFinal() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    cluster.refuse(Status.UNAUTHENTICATED);
    RunningTailer run = start();
    await().until(() -> cluster.refusedStreams() >= 2);
    cluster.accept();
    awaitActiveLeases(1);

    int before = cluster.refusedStreams();
    cluster.refuse(Status.UNAUTHENTICATED);
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    await().until(() -> cluster.refusedStreams() >= before + 2);
    cluster.accept();
    awaitActiveLeases(1, 2);
    assertThat(cluster.syncs()).isEqualTo(1);

    cluster.refuse(Status.PERMISSION_DENIED.withDescription("may not feed"));
    assertThat(run.failure()).hasMessageContaining("may not feed");
  }

  @Test
  void run_noAcks_savesNothingAndStopsReading() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp();
    awaitSavedLine(2);
    cluster.pauseAcks();
    kea.append(
        IntStream.rangeClosed(10_001, 30_000)
            .mapToObj(i -> KeaLeaseFileSimulator.grantRow(i, CLTT))
            .toArray(String[]::new));
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(40_000, CLTT));
    await().atMost(Duration.ofSeconds(20)).until(() -> cluster.exchanges() > 1);
    kea.append(KeaLeaseFileSimulator.grantRow(40_001, CLTT));
    assertThat(savedLine()).isEqualTo(2);
    assertThat(cluster.exchanges()).isLessThan(ItemTracker.ITEMS_MAX + 2L);
    cluster.resumeAcks();

    await().atMost(Duration.ofSeconds(30)).until(() -> cluster.activeLeases().size() == 20_003);
    awaitSavedLine(3);
    assertThat(cluster.syncs()).isEqualTo(1);
  }

  @Test
  void run_killedWithRowsNotAcknowledged_feedsThemAgain() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer first = start().awaitCaughtUp();
    awaitSavedLine(2);
    cluster.pauseAcks();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    await().atMost(Duration.ofSeconds(20)).until(() -> cluster.exchanges() == 2);
    first.stop(); // waits a few seconds, then stops without the acknowledgement
    assertThat(savedLine()).isEqualTo(2);
    cluster.resumeAcks();
    start().awaitCaughtUp();

    await().atMost(Duration.ofSeconds(20)).until(() -> cluster.exchanges() == 3);
    assertThat(cluster.syncs()).isEqualTo(1);
  }

  @Test
  void run_malformedAndRejectedRows_makeResyncIncomplete() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    start().awaitCaughtUp().stop();
    KeaCsvRows.write(
        kea.base,
        KeaLeaseFileSimulator.grantRow(2, CLTT),
        "broken",
        KeaLeaseFileSimulator.grantRow(0xbad, CLTT));
    RunningTailer run = start().awaitCaughtUp();

    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    List<Item> items = cluster.items();
    assertThat(items.get(items.size() - 1).getEndSync().getIncomplete()).isTrue();
    kea.append(KeaLeaseFileSimulator.endRow(0xbad, CLTT + 1));
    kea.cleanUp(); // removes the broken row
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    awaitActiveLeases(2, 3);
    run.stop();
    assertThat(statusLines.get(statusLines.size() - 1)).contains("malformed 1");
  }

  @Test
  void run_rejectionAckLost_makesResyncIncomplete() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    start().awaitCaughtUp().stop();
    KeaCsvRows.write(
        kea.base,
        KeaLeaseFileSimulator.grantRow(2, CLTT),
        KeaLeaseFileSimulator.grantRow(0xbad, CLTT));
    cluster.loseRejection();
    RunningTailer run = start().awaitCaughtUp();

    assertThat(cluster.lastEndSync())
        .hasValueSatisfying(end -> assertThat(end.getIncomplete()).isTrue());
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    run.stop();
    assertThat(statusLines.get(statusLines.size() - 1))
        .contains("accepted 1")
        .contains("rejected 1");
  }

  @Test
  void run_rejectionAckLostWhileTailing_isNotSavedAsClean() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer run = start().awaitCaughtUp();
    awaitSavedLine(2);
    assertThat(positionFile).content().contains("swept true");
    cluster.loseRejection();
    kea.append(KeaLeaseFileSimulator.grantRow(0xbad, CLTT));
    awaitSavedLine(3);

    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(positionFile).content().contains("swept false"));
    run.stop();
    assertThat(positionFile).content().contains("swept false");
  }

  @Test
  void run_clusterRestored_resyncsUnderANewEpoch() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp();
    awaitActiveLeases(1);
    cluster.restore();

    awaitActiveLeases(1);
    assertThat(cluster.syncs()).isEqualTo(2);
    assertThat(cluster.opens().get(cluster.opens().size() - 1).getEpoch())
        .isGreaterThan(cluster.opens().get(0).getEpoch());
  }

  @Test
  void run_clusterRestoredWhileStopped_resyncs() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp().stop();
    cluster.restore();
    start().awaitCaughtUp();

    awaitActiveLeases(1);
    assertThat(cluster.syncs()).isEqualTo(2);
  }

  @Test
  void run_fenced_fails() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    RunningTailer run = start().awaitCaughtUp();
    cluster.fence();

    assertThat(run.failure())
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.kind()).isEqualTo(ApiException.Kind.FENCED));
  }

  @Test
  void run_clockSetBackSinceTheLastStart_continuesAboveTheStoredEpoch() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    cluster.simulateOtherFeeder(System.currentTimeMillis() + 3_600_000);

    start().awaitCaughtUp();

    awaitActiveLeases(1);
  }

  @Test
  void run_otherFeederUsedHigherEpoch_resyncsUnderANewEpoch() {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    start().awaitCaughtUp().stop();
    cluster.simulateOtherFeeder(cluster.opens().get(0).getEpoch() + 1);
    start().awaitCaughtUp();

    assertThat(cluster.syncs()).isEqualTo(2);
  }
}
