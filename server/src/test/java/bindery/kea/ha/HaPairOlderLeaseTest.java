package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A pair of Keas that holds an older lease than the cluster was told of. */
class HaPairOlderLeaseTest extends HaPairScene {
  // While the two were cut from each other one ended a lease, or granted its address anew, and has
  // taken the older one back from the other since; the connector was started anew meanwhile.
  @Test
  void lease_thatKeaGoesBackTo_isHeldAgain_asKeaHasIt() throws Exception {
    connectAndReconcile();
    ObjectNode released = lease(2, 200);
    scene.tell(List.of(), List.of(released));
    scene.tell(List.of(released), List.of());
    scene.tell(List.of(), List.of(lease(3, 100)));
    scene.tell(List.of(), List.of(lease(4, 100)));
    scene.tell(List.of(lease(4, 100)), List.of());
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(3)));
    ObjectNode older = lease(4, 300);
    for (KeaListener kea : List.of(first, second)) {
      hold(kea, released);
      hold(kea, lease(3, 300));
      hold(kea, older);
    }
    connectAndReconcile();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(2, 3, 4)));
    await().atMost(HaScene.PATIENCE).until(() -> wentBackTo().contains(3));
    // It ends with the CLT that Kea has of it.
    scene.tell(List.of(older), List.of());
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(2, 3)));
  }

  // One has declined it while they were cut, the other extended it, and forgotten that since.
  @Test
  void lease_thatOneHasEnded_andTheOtherWentBackOn_isOver() throws Exception {
    connectAndReconcile();
    scene.tell(List.of(), List.of(lease(2, 50)));
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(2)));
    hold(first, lease(2, 100).put("state", 1));
    hold(second, lease(2, 200));
    connectAndReconcile();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().isEmpty());
  }

  // Of what it told before, the connector knows nothing any more.
  @Test
  void lease_thatKeaGoesBackTo_isHeldAgain_thoughWhatWasReportedIsForgotten() throws Exception {
    connectAndReconcile();
    ObjectNode released = lease(2, 200);
    scene.tell(List.of(), List.of(released, lease(5, 200)));
    scene.tell(List.of(released), List.of());
    scene.tell(List.of(), List.of(lease(3, 100)));
    scene.tell(List.of(lease(3, 100)), List.of());
    ObjectNode ahead = lease(4, -60); // by its server's clock
    scene.tell(List.of(), List.of(ahead));
    scene.tell(List.of(ahead), List.of());
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(5)));
    scene.disconnect();
    for (String kept : List.of("alone", "epoch", "gap", "looked-into", "reports")) {
      Files.deleteIfExists(folder.resolve(kept));
    }
    hold(second, lease(5, 200));
    first.end(); // and comes back with the leases that it had when it died
    connectAndReconcile();
    assertThat(cluster.held()).containsExactly(5);
    hold(first, released);
    hold(first, lease(3, 300));
    hold(first, ahead);
    hold(first, lease(5, 200));
    first.comeBack();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(2, 3, 4, 5)));
    assertThat(wentBackTo()).containsExactlyInAnyOrder(2, 3, 4);
  }

  // The cluster lets no instant that is yet to come outrank what it is told, be it older.
  @Test
  void client_ofAServerWhoseClockIsAhead_isSaidToBeSeen_whenItWasHeardLast() throws Exception {
    ObjectNode older = lease(1, 100);
    ObjectNode newer = lease(2, -10).put("duid", older.path("duid").asText());
    hold(first, older);
    hold(first, newer);
    hold(second, older);
    first.setClock(10);
    connectAndReconcile();
    assertThat(
            cluster.items().stream()
                .map(Item::getExchange)
                .filter(told -> told.getLeasesCount() > 0)
                .filter(told -> told.getLeases(0).getOperation() == LeaseUpdate.Operation.SEEN)
                .map(Exchange::getCltt))
        .hasSize(2)
        .containsOnly(newer.path("cltt").asLong());
  }

  // One has ended a lease that the other still holds; then it forgets that, and fetches the lease.
  @Test
  void lease_thatAComparisonEnded_andKeaGoesBackTo_isHeldAgain() throws Exception {
    ObjectNode lease = lease(7, 100);
    hold(first, lease);
    hold(second, lease.deepCopy().put("state", 3).put("valid-lft", 0));
    connectAndReconcile();
    assertThat(cluster.held()).isEmpty();
    hold(second, lease);
    second.restart();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(7));
  }

  // The other connector of the pair has told the lease with a newer CLT than Kea has of it.
  @Test
  void end_thatTheClusterTakesForOld_isTold_unlessAServerHoldsTheLease() throws Exception {
    connectAndReconcile();
    for (int number = 2; number <= 3; number++) {
      scene.tell(List.of(), List.of(lease(number, 100)));
    }
    hold(second, lease(3, 100));
    scene.tell(List.of(lease(2, 300), lease(3, 300)), List.of());
    assertThat(cluster.held()).containsExactlyInAnyOrder(2, 3);
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(3)));
    // Where each server had leased it to another client, the cluster may know of the other one.
    assertThat(cluster.items().stream().map(Item::getExchange).filter(told -> told.getCltt() > 0))
        .last()
        .extracting(Exchange::getClient)
        .isEqualTo(ByteString.EMPTY);
  }

  @Test
  void lease_thatAServerMayHoldAsReported_staysSo() throws Exception {
    connectAndReconcile();
    ObjectNode reported = lease(2, 100);
    scene.tell(List.of(), List.of(reported));
    hold(first, lease(2, 300));
    hold(second, reported);
    second.fail(true);
    connect();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.lastEnd().orElseThrow().getIncomplete());
    long looks = first.asked("status-get");
    await().atMost(HaScene.PATIENCE).until(() -> first.asked("status-get") > looks);
    second.fail(false);
    scene.awaitNoGap();
    assertThat(wentBackTo()).isEmpty();
  }

  // Leases that were told with another CLT than that of their grant.
  private List<Integer> wentBackTo() {
    return cluster.items().stream()
        .flatMap(item -> item.getExchange().getLeasesList().stream())
        .filter(lease -> lease.getGranted() > 0)
        .map(LeaseUpdate::getIaid)
        .toList();
  }
}
