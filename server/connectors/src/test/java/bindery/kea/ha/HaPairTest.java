package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Alive;
import bindery.v1.EndSync;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HA feeder with a Kea pair that goes through partitions, failures and restarts. */
@Tag("slow")
class HaPairTest extends HaPairTestBase {
  // Each server keeps reporting its count of unsent updates.
  @Test
  void pair_afterPartition_reconcilesWithBoth() throws Exception {
    first.setUnsentUpdates(7);
    second.setUnsentUpdates(3);
    first.addLease(1);
    second.addLease(2);
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEndSync().map(EndSync::getIncomplete)).contains(false);
  }

  @Test
  void pair_hubServesFailedBranch_keepsBranchLeases() throws Exception {
    first.stop();
    second.setStates("waiting", "partner-down");
    second.addLease(2);
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactly(2);
  }

  @Test
  void server_returningErrors_blocksRemovalUntilRead() throws Exception {
    first.addLease(1);
    second.addLease(2);
    second.setFailing(true);
    setStates("partner-down", "partner-down");
    connect();
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.lastEndSync().isPresent());
    // This ends the source's first sync, so the known bindings are served.
    assertThat(cluster.lastEndSync().orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.activeLeases()).containsExactly(1);
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> Files.exists(directory.resolve("gap")));
    second.setFailing(false);
    fixture.awaitNoGap();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEndSync().orElseThrow().getIncomplete()).isFalse();
  }

  // For example, both servers restarted and one does not come back.
  @ParameterizedTest
  @ValueSource(strings = {"waiting", "down"})
  void pair_noServerActive_endsFirstSyncAsIncomplete(String state) throws Exception {
    first.stop();
    second.setStates(state);
    second.addLease(2);
    connect();
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.lastEndSync().isPresent());
    assertThat(cluster.lastEndSync().orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.activeLeases()).containsExactly(2);
    assertThat(cluster.lastHeartbeat()).isEmpty();
    first.setStates("partner-down");
    first.addLease(1);
    first.startAgain();
    fixture.awaitNoGap();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEndSync().orElseThrow().getIncomplete()).isFalse();
  }

  @Test
  void heartbeat_duringGap_reportsMissingSince() throws Exception {
    second.setFailing(true);
    connect();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(
            () ->
                cluster
                    .lastHeartbeat()
                    .filter(heartbeat -> heartbeat.getMissingSince() > 0)
                    .isPresent());
    second.setFailing(false);
    fixture.awaitNoGap();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> cluster.lastHeartbeat().equals(Optional.of(Alive.getDefaultInstance())));
  }

  // As with "send-lease-updates": false and a shared database.
  @Test
  void leases_grantedWithoutUpdates_areFlaggedAsUnreported() throws Exception {
    connect(Duration.ofSeconds(1));
    fixture.awaitNoGap();
    AtomicInteger number = new AtomicInteger();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              first.addLease(number.incrementAndGet());
              return cluster.lastHeartbeat().filter(Alive::getUnreported).isPresent();
            });
    assertThat(fixture.feeder().metrics().stream())
        .extracting(metric -> metric.getMetadata().getName())
        .contains("bindery_kea_unreported_leases");
  }

  @Test
  void server_thatRefusesConnections_isNotServing() throws Exception {
    first.addLease(1);
    second.addLease(1);
    second.addLease(2);
    connectAndReconcile();
    first.stop();
    second.setStates("partner-down");
    second.leases.remove(FakeKeaHaServer.address(2));
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.activeLeases().equals(Set.of(1)));
    fixture.awaitNoGap();
  }

  @Test
  void partner_notConfiguredAfterPartition_makesResyncIncomplete() throws Exception {
    fixture.connectAndReconcile(List.of(first.uri()));
    first.setUnsentUpdates(1);
    first.restart();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> cluster.lastEndSync().orElseThrow().getIncomplete());
  }

  // Leases granted during a partition may exist nowhere else, even long afterwards.
  @Test
  void server_stoppedAfterServingAlone_makesResyncIncomplete() throws Exception {
    first.setUnsentUpdates(1);
    first.addLease(1);
    second.addLease(2);
    connectAndReconcile();
    long syncs = cluster.syncs();
    first.stop();
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(
            () -> cluster.syncs() > syncs && cluster.lastEndSync().orElseThrow().getIncomplete());
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> Files.exists(directory.resolve("gap")));
    first.startAgain();
    fixture.awaitNoGap();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
  }

  // After a partition, one server waits to sync from the other before it serves again.
  @Test
  void server_inWaitingState_isAlsoRead() throws Exception {
    setStates("waiting", "partner-down");
    first.addLease(1);
    second.addLease(2);
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void lease_activeOnOneAndEndedOnOther_isEndedInAnyOrder() throws Exception {
    for (int number = 1; number <= 4; number++) {
      addLease(number % 2 == 0 ? first : second, lease(number, 100));
      int state = number <= 2 ? 3 : 2; // Kea 2 reclaims a released lease
      addLease(
          number % 2 == 0 ? second : first,
          lease(number, 50).put("state", state).put("valid-lft", 0));
    }
    // Released without a new CLT.
    ObjectNode released = lease(5, 100);
    addLease(first, released);
    addLease(second, released.deepCopy().put("state", 3));
    // Granted again after it ended.
    addLease(first, lease(6, 100).put("state", 3).put("valid-lft", 0));
    addLease(second, lease(6, 50));
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactly(6);
  }

  @Test
  void pair_reconnected_isReconciled() throws Exception {
    connectAndReconcile();
    long syncs = cluster.syncs();
    first.setStates("partner-down");
    first.setUnsentUpdates(1);
    long polls = first.commandCount("status-get");
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> first.commandCount("status-get") >= polls + 2);
    first.setStates("hot-standby");
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.syncs() > syncs);
    fixture.awaitNoGap();
  }
}
