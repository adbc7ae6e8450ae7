package bindery.admin.health;

import static bindery.v1.Open.Mode.LONG_RUNNING;
import static bindery.v1.Open.Mode.MODE_UNSPECIFIED;
import static bindery.v1.Open.Mode.ONE_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.admin.health.SimulatedCluster.Session;
import bindery.admin.health.SimulatedCluster.SimulatedNode;
import bindery.grpc.ApiServer;
import bindery.v1.SyncProgress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class FeederTrackerTest {
  private static final int LIMIT_SECONDS = 28;
  private static final int LONG_SECONDS = 120;

  private final SimulatedCluster cluster = new SimulatedCluster();
  private final SimulatedNode n1 = cluster.n1;
  private final SimulatedNode n2 = cluster.n2;
  private final SimulatedNode n3 = cluster.n3;

  private Session connected() {
    Session session = n1.open("a", LONG_RUNNING);
    cluster.run(61);
    return session;
  }

  private void disconnect() {
    connected().end();
    assertAlarmAfter(LIMIT_SECONDS, "n1", "n2", "n3");
  }

  private void assertAlarmAfter(long seconds, String... nodes) {
    cluster.run(seconds);
    assertThat(cluster.alarmed()).containsExactly(nodes);
  }

  private void assertNeverAlarmed() {
    cluster.run(LONG_SECONDS);
    assertThat(cluster.everAlarmed).isEmpty();
  }

  @Test
  void feederEndsAndReturns_isReportedAndClearedAtEveryNode() {
    disconnect();

    n3.open("a", LONG_RUNNING);
    assertAlarmAfter(3);
  }

  @Test
  void oneOfTwoFeedersEnds_raisesNothing() {
    n1.open("b", LONG_RUNNING);
    connected().endAfterSilence(ApiServer.CLIENT_SILENCE_MAX);
    assertNeverAlarmed();
  }

  @Test
  void feederFreezes_countsFromItsLastSignOfLife() {
    Session session = connected();
    long silence = ApiServer.CLIENT_SILENCE_MAX.toSeconds();
    cluster.run(silence);
    session.endAfterSilence(ApiServer.CLIENT_SILENCE_MAX);

    assertAlarmAfter(LIMIT_SECONDS - silence, "n1", "n2", "n3");
  }

  @Test
  void feederDiesWithTheLeader_isReportedByTheOthers() {
    connected();
    n1.isRunning = false;
    cluster.hasLeader = false;
    cluster.run(3);
    cluster.hasLeader = true;

    assertAlarmAfter(LIMIT_SECONDS - 3, "n2", "n3");
  }

  @Test
  void electionAfterTheFeederEnded_doesNotDelayTheReport() {
    connected().end();
    cluster.run(20);
    cluster.hasLeader = false;
    cluster.run(2);
    cluster.hasLeader = true;

    assertAlarmAfter(LIMIT_SECONDS - 22, "n1", "n2", "n3");
  }

  @Test
  void oneTimeImport_isNeverDisconnected() {
    Session declared = n1.open("a", ONE_TIME);
    Session released = n2.open("b", MODE_UNSPECIFIED);
    cluster.run(5);
    declared.end();
    released.end();
    assertNeverAlarmed();
  }

  @Test
  void oneTimeImport_doesNotHideADeadFeeder() {
    disconnect();
    n2.open("import", ONE_TIME);
    assertAlarmAfter(10, "n1", "n2", "n3");
  }

  @Test
  void fencedStream_doesNotHideADeadFeeder() {
    connected();
    n2.open("a", LONG_RUNNING).end();
    assertAlarmAfter(LIMIT_SECONDS, "n1", "n2", "n3");
  }

  @Test
  void releasedFeeder_countsOnceItsSourceHasSentAHeartbeat() {
    Session session = n1.open("a", MODE_UNSPECIFIED);
    cluster.run(60);
    cluster.source.setFollows(true);
    assertNeverAlarmed();

    session.end();
    assertAlarmAfter(LIMIT_SECONDS, "n1", "n2", "n3");
  }

  @Test
  void feederLeavesAFrozenNode_raisesNothingEvenWhenTheNodeResumes() {
    Session stale = connected();
    n1.isRunning = false;
    cluster.run(18);
    n2.open("a", LONG_RUNNING);
    cluster.run(LONG_SECONDS);
    n1.isRunning = true;
    stale.end();
    assertNeverAlarmed();
  }

  @Test
  void nodeRestartsBeforeItsFeeder_raisesNothing() {
    connected();
    n1.restart();
    cluster.run(18);
    n1.open("a", LONG_RUNNING);
    assertNeverAlarmed();
  }

  @Test
  void nodeCannotReachTheFeedersNode_raisesNothing() {
    connected();
    cluster.cut(n1, n3);
    assertNeverAlarmed();
  }

  @Test
  void nodeStartsAfterTheFeederDied_reportsItWithTheFirstHeartbeats() {
    disconnect();
    for (SimulatedNode node : List.of(n1, n2, n3)) {
      node.restart();
      assertAlarmAfter(3, "n1", "n2", "n3");
    }
  }

  @Test
  void clusterRestarts_waitsForAQuorumAndThenForTheFeeder() {
    cluster.source.setLongRunning(true);
    connected();
    List.of(n1, n2, n3).forEach(SimulatedNode::restart);
    cluster.hasLeader = false;
    assertNeverAlarmed();

    cluster.hasLeader = true;
    assertAlarmAfter(15);
    assertAlarmAfter(LIMIT_SECONDS - 15, "n1", "n2", "n3");
  }

  @Test
  void quorumIsLost_keepsAnEarlierReport() {
    disconnect();
    cluster.hasLeader = false;
    assertAlarmAfter(LONG_SECONDS, "n1", "n2", "n3");
  }

  @Test
  void sourceIsRemovedAndImportedAgain_isNotDisconnected() {
    disconnect();
    cluster.source.setId(2).clearFeeders();
    assertAlarmAfter(LONG_SECONDS);
  }

  private static SyncProgress progress(long leases, int permille) {
    return SyncProgress.newBuilder()
        .setLeases(leases)
        .setLeasesPerSecond(100)
        .setPermille(permille)
        .setSecondsLeft(30)
        .build();
  }

  private Session syncing() {
    cluster.feeder("a").setSyncOpen(true).setSyncGeneration(1);
    Session session = n1.open("a", ONE_TIME);
    session.sync = progress(1_000, 250);
    cluster.run(3);
    return session;
  }

  private Optional<SyncProgress> syncAt(SimulatedNode node) {
    return node.activity().sync(cluster.source.build());
  }

  @Test
  void sync_isShownAtOtherNodesUntilItEnds() {
    syncing();
    assertThat(syncAt(n3)).contains(progress(1_000, 250));

    cluster.feeder("a").setSyncOpen(false);
    assertThat(syncAt(n3)).isEmpty();
  }

  @Test
  void sync_feederMoves_continuesTheCount() {
    syncing();
    n1.isRunning = false;
    Session moved = n2.open("a", ONE_TIME);
    moved.isSyncResumed = true;
    moved.sync = progress(200, 300);
    cluster.run(3);
    moved.sync = progress(600, 400);
    cluster.run(3);

    assertThat(syncAt(n3)).contains(progress(1_600, 400));
  }

  @Test
  void sync_beginsAgain_restartsTheCount() {
    Session session = syncing();
    cluster.feeder("a").setSyncGeneration(2);
    session.sync = progress(10, 2);
    cluster.run(3);

    assertThat(syncAt(n3)).contains(progress(10, 2));
  }

  @Test
  void sync_feederIsGone_showsNoRateOrTimeLeft() {
    syncing().end();
    cluster.run(12);

    assertThat(syncAt(n3))
        .contains(SyncProgress.newBuilder().setLeases(1_000).setPermille(250).build());
  }

  @Test
  void lag_ofTheSlowestFeeder_isKnownAtEveryNodeUntilItsNodeIsGone() {
    connected().lagMillis = OptionalLong.of(12_000);
    n2.open("b", LONG_RUNNING).lagMillis = OptionalLong.of(100);
    cluster.run(3);
    for (SimulatedNode node : List.of(n1, n2, n3)) {
      assertThat(node.activity().lagMillis(cluster.source.build())).hasValue(12_000);
    }

    n1.isRunning = false;
    cluster.run(LIMIT_SECONDS);
    assertThat(n3.activity().lagMillis(cluster.source.build())).hasValue(100);
  }
}
