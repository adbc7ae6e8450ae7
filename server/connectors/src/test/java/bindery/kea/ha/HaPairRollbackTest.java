package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests an HA pair that reverts to an older lease than the one in the cluster. */
class HaPairRollbackTest extends HaPairTestBase {
  // During a partition one server ended or regranted a lease, and later took the older one back
  // from its partner. The connector restarted meanwhile.
  @Test
  void lease_rolledBack_isRestored() throws Exception {
    connectAndReconcile();
    ObjectNode released = lease(2, 200);
    fixture.sendUpdate(List.of(), List.of(released));
    fixture.sendUpdate(List.of(released), List.of());
    fixture.sendUpdate(List.of(), List.of(lease(3, 100)));
    fixture.sendUpdate(List.of(), List.of(lease(4, 100)));
    fixture.sendUpdate(List.of(lease(4, 100)), List.of());
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(3)));
    ObjectNode older = lease(4, 300);
    for (FakeKeaHaServer kea : List.of(first, second)) {
      addLease(kea, released);
      addLease(kea, lease(3, 300));
      addLease(kea, older);
    }
    connectAndReconcile();
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(2, 3, 4)));
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> rolledBackLeases().contains(3));
    // The end carries Kea's original CLT.
    fixture.sendUpdate(List.of(older), List.of());
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(2, 3)));
  }

  // During a partition one server declined the lease; the other extended it and has since lost the
  // extension.
  @Test
  void lease_endedOnOneAndRolledBackOnOther_isEnded() throws Exception {
    connectAndReconcile();
    fixture.sendUpdate(List.of(), List.of(lease(2, 50)));
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(2)));
    addLease(first, lease(2, 100).put("state", 1));
    addLease(second, lease(2, 200));
    connectAndReconcile();
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().isEmpty());
  }

  // The grant was made while the connector was down, so only a reconciliation fed it.
  @Test
  void lease_readByReconciliationThenRolledBack_isRestoredAfterRestart() throws Exception {
    addLease(first, lease(2, 100));
    addLease(second, lease(2, 300));
    connectAndReconcile();
    fixture.disconnect();
    addLease(first, lease(2, 300));
    connectAndReconcile();
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> rolledBackLeases().contains(2));
  }

  // The cluster already has the lease, and the client renews it after the clock was corrected.
  @Test
  void lease_datedAheadBeforeStateLoss_followsOlderRenewal() throws Exception {
    addLease(second, lease(2, -900));
    connectAndReconcile();
    fixture.disconnect();
    Files.deleteIfExists(directory.resolve("reports"));
    connectAndReconcile();
    fixture.disconnect();
    addLease(second, lease(2, 0));
    connectAndReconcile();
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> rolledBackLeases().contains(2));
  }

  // The renewal went through the pair's other connector, between the page's reading and feeding.
  @Test
  void lease_datedAheadAndRenewedWhileCopied_followsRenewal() throws Exception {
    addLease(second, lease(2, -900));
    connectAndReconcile();
    ObjectNode renewal = lease(2, 5);
    addLease(second, renewal);
    awaitRollbackTo(renewal);
    // The correction is dated ahead too, so it can overwrite the next renewal in the same way.
    ObjectNode next = lease(2, 0);
    addLease(second, next);
    awaitRollbackTo(next);
  }

  // Until the next poll, the cluster does not know that Kea's clock was set back.
  @Test
  void renewal_staleAfterClockCorrection_isFedAgain() throws Exception {
    connectAndReconcile();
    fixture.sendUpdate(List.of(), List.of(lease(2, -900)));
    ObjectNode renewal = lease(2, 0);
    addLease(first, renewal);
    fixture.sendUpdate(List.of(), List.of(renewal));
    awaitRollbackTo(renewal);
  }

  // The connector has lost its state files.
  @Test
  void lease_rolledBackAfterStateLoss_isRestored() throws Exception {
    connectAndReconcile();
    ObjectNode released = lease(2, 200);
    fixture.sendUpdate(List.of(), List.of(released, lease(5, 200)));
    fixture.sendUpdate(List.of(released), List.of());
    fixture.sendUpdate(List.of(), List.of(lease(3, 100)));
    fixture.sendUpdate(List.of(lease(3, 100)), List.of());
    ObjectNode ahead = lease(4, -60); // by its server's clock
    fixture.sendUpdate(List.of(), List.of(ahead));
    fixture.sendUpdate(List.of(ahead), List.of());
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(5)));
    disconnectAndLoseState();
    addLease(second, lease(5, 200));
    first.stop(); // later returns with the leases it had when it stopped
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactly(5);
    addLease(first, released);
    addLease(first, lease(3, 300));
    addLease(first, ahead);
    addLease(first, lease(5, 200));
    first.startAgain();
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(2, 3, 4, 5)));
    assertThat(rolledBackLeases()).containsExactlyInAnyOrder(2, 3, 4);
  }

  // The client's other lease is as new as the lost renewal, so the cluster accepts a SEEN.
  @Test
  void renewal_lostWithStateOfConnector_isRolledBack() throws Exception {
    cluster.setLevel(7);
    connectAndReconcile();
    ObjectNode renewal = lease(2, 100);
    ObjectNode other = lease(3, 100).put("duid", renewal.path("duid").asText());
    fixture.sendUpdate(List.of(), List.of(renewal));
    fixture.sendUpdate(List.of(), List.of(other));
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().size() == 2);
    disconnectAndLoseState();
    ObjectNode older = lease(2, 300);
    addLease(first, older);
    addLease(second, other);
    connectAndReconcile();
    awaitRollbackTo(older);
    assertThat(rolledBackLeases()).containsExactly(2);
  }

  @Test
  void renewal_onOneServerAtStateLoss_isRolledBackOnlyWithThatServer() throws Exception {
    cluster.setLevel(7);
    ObjectNode older = lease(2, 300);
    addLease(first, lease(2, 100));
    addLease(second, older);
    connectAndReconcile();
    disconnectAndLoseState();
    connectAndReconcile();
    fixture.disconnect();
    assertThat(first.commandCount("lease6-get")).isZero();
    addLease(first, older);
    connectAndReconcile();
    awaitRollbackTo(older);
  }

  // In the cluster, a future CLT does not outrank an older update.
  @Test
  void probe_serverClockAhead_usesNewestExchangeOfClient() throws Exception {
    ObjectNode older = lease(1, 100);
    ObjectNode newer = lease(2, -10).put("duid", older.path("duid").asText());
    addLease(first, older);
    addLease(first, newer);
    addLease(second, older);
    first.setClockAhead(10);
    connectAndReconcile();
    assertThat(
            cluster.items().stream()
                .map(Item::getExchange)
                .filter(exchange -> exchange.getLeasesCount() > 0)
                .filter(
                    exchange -> exchange.getLeases(0).getOperation() == LeaseUpdate.Operation.SEEN)
                .map(Exchange::getCltt))
        .hasSize(2)
        .containsOnly(newer.path("cltt").asLong());
  }

  // One server ends a lease that the other still holds, then forgets the end and fetches the lease
  // again.
  @Test
  void lease_endedByReconciliationThenRolledBack_isRestored() throws Exception {
    ObjectNode lease = lease(7, 100);
    addLease(first, lease);
    addLease(second, lease.deepCopy().put("state", 3).put("valid-lft", 0));
    connectAndReconcile();
    assertThat(cluster.activeLeases()).isEmpty();
    addLease(second, lease);
    second.restart();
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(7));
  }

  // The pair's other connector has fed the lease with a newer CLT than Kea's.
  @Test
  void end_consideredStale_isResentUnlessAServerHoldsLease() throws Exception {
    connectAndReconcile();
    for (int number = 2; number <= 3; number++) {
      fixture.sendUpdate(List.of(), List.of(lease(number, 100)));
    }
    addLease(second, lease(3, 100));
    fixture.sendUpdate(List.of(lease(2, 300), lease(3, 300)), List.of());
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(2, 3);
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.activeLeases().equals(Set.of(3)));
    // If both servers leased it to different clients, the cluster may have the other client.
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(
                        cluster.items().stream()
                            .map(Item::getExchange)
                            .filter(exchange -> exchange.getCltt() > 0))
                    .extracting(
                        end -> end.getClient().isEmpty(), end -> end.getLeases(0).getEndReason())
                    .endsWith(tuple(false, EndReason.REMOVED), tuple(true, EndReason.DECLINED)));
  }

  @Test
  void lease_possiblyHeldByFailingServer_isNotRolledBack() throws Exception {
    connectAndReconcile();
    ObjectNode reported = lease(2, 100);
    fixture.sendUpdate(List.of(), List.of(reported));
    addLease(first, lease(2, 300));
    addLease(second, reported);
    second.setFailing(true);
    connect();
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> cluster.lastEndSync().orElseThrow().getIncomplete());
    long polls = first.commandCount("status-get");
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(() -> first.commandCount("status-get") > polls);
    second.setFailing(false);
    fixture.awaitNoGap();
    assertThat(rolledBackLeases()).isEmpty();
  }

  private void disconnectAndLoseState() throws Exception {
    fixture.disconnect();
    for (String stateFile : List.of("alone", "epoch", "gap", "looked-into", "reports")) {
      Files.deleteIfExists(directory.resolve(stateFile));
    }
  }

  private void awaitRollbackTo(ObjectNode lease) {
    await()
        .atMost(HaConnectorFixture.TIMEOUT)
        .until(
            () ->
                cluster.items().stream()
                    .flatMap(item -> item.getExchange().getLeasesList().stream())
                    .anyMatch(fed -> fed.getGranted() == lease.path("cltt").asLong()));
  }

  // Returns the leases that were fed with a CLT other than their grant time.
  private List<Integer> rolledBackLeases() {
    return cluster.items().stream()
        .flatMap(item -> item.getExchange().getLeasesList().stream())
        .filter(lease -> lease.getGranted() > 0)
        .map(LeaseUpdate::getIaid)
        .toList();
  }
}
