package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Alive;
import bindery.v1.EndSync;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate.Operation;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connector between a pair of Keas, whatever the two go through, and a cluster. */
class HaPairTest extends HaPairScene {
  // Each says of itself for ever that the other was not told something.
  @Test
  void pair_thatWasCutAndHealed_isComparedWithBoth() throws Exception {
    first.keepFromPartner(7);
    second.keepFromPartner(3);
    first.hold(1);
    second.hold(2);
    connectAndReconcile();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEnd().map(EndSync::getIncomplete)).contains(false);
  }

  @Test
  void pair_whoseHubServesADeadBranch_keepsThatBranchsLeases() throws Exception {
    first.end();
    second.be("waiting", "partner-down");
    second.hold(2);
    connectAndReconcile();
    assertThat(cluster.held()).containsExactly(2);
  }

  @Test
  void server_thatFails_mayBeServing_soNothingIsLetGoOf_untilItIsRead() throws Exception {
    first.hold(1);
    second.hold(2);
    second.fail(true);
    be("partner-down", "partner-down");
    connect();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.lastEnd().isPresent());
    // So the source's first sync is over, and what is known is answered.
    assertThat(cluster.lastEnd().orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.held()).containsExactly(1);
    await().atMost(HaScene.PATIENCE).until(() -> Files.exists(folder.resolve("gap")));
    second.fail(false);
    scene.awaitNoGap();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEnd().orElseThrow().getIncomplete()).isFalse();
  }

  // As after both were started anew, and one of them does not come back.
  @Test
  void pair_ofWhichNoneServesYet_endsTheFirstSyncWithWhatIsKnown() throws Exception {
    first.end();
    second.be("waiting");
    second.hold(2);
    connect();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.lastEnd().isPresent());
    assertThat(cluster.lastEnd().orElseThrow().getIncomplete()).isTrue();
    assertThat(cluster.held()).containsExactly(2);
    assertThat(cluster.lastAlive()).isEmpty();
    first.be("partner-down");
    first.hold(1);
    first.comeBack();
    scene.awaitNoGap();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.lastEnd().orElseThrow().getIncomplete()).isFalse();
  }

  @Test
  void signOfLife_saysSinceWhenSomethingMayBeMissing() throws Exception {
    second.fail(true);
    connect();
    await()
        .atMost(HaScene.PATIENCE)
        .until(() -> cluster.lastAlive().filter(said -> said.getMissingSince() > 0).isPresent());
    second.fail(false);
    scene.awaitNoGap();
    await()
        .atMost(HaScene.PATIENCE)
        .until(() -> cluster.lastAlive().equals(Optional.of(Alive.getDefaultInstance())));
  }

  // As with "send-lease-updates": false, where the two have one database.
  @Test
  void leases_thatNoUpdateTellsOf_areSaidToComeByComparingAlone() throws Exception {
    connect(Duration.ofSeconds(1));
    scene.awaitNoGap();
    AtomicInteger number = new AtomicInteger();
    await()
        .atMost(HaScene.PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              first.hold(number.incrementAndGet());
              return cluster.lastAlive().filter(Alive::getUnreported).isPresent();
            });
    assertThat(scene.connector().metrics().stream())
        .extracting(metric -> metric.getMetadata().getName())
        .contains("bindery_kea_unreported_leases");
  }

  // Its client may have moved to another relay in what was left of that second.
  @Test
  void lease_thatNoUpdateTellsOf_isToldAnew_whereItWasReadInTheSecondOfItsGrant() throws Exception {
    hold(first, lease(200, 0).put("cltt", Instant.now().getEpochSecond() + 3_600)); // always young
    hold(first, lease(201, 100));
    leases_thatNoUpdateTellsOf_areSaidToComeByComparingAlone();
    await().atMost(HaScene.PATIENCE).until(() -> toldAnew().contains(200));
    assertThat(toldAnew()).doesNotContain(201);
  }

  // The numbers of those that were told as updates.
  private Set<Integer> toldAnew() {
    return cluster.items().stream()
        .filter(Item::hasExchange)
        .map(Item::getExchange)
        .filter(told -> !told.getCopy() && told.getLeases(0).getOperation() == Operation.PUT)
        .map(told -> told.getLeases(0).getAddress().byteAt(15) & 0xff)
        .collect(Collectors.toSet());
  }

  @Test
  void server_thatRefusesConnections_isNotServing() throws Exception {
    first.hold(1);
    second.hold(1);
    second.hold(2);
    connectAndReconcile();
    first.end();
    second.be("partner-down");
    second.leases.remove(KeaListener.address(2));
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().equals(Set.of(1)));
    scene.awaitNoGap();
  }

  @Test
  void partner_thatWasNotNamed_isMissed_onceThePairWasCut() throws Exception {
    scene.connectAndReconcile(List.of(first.uri()));
    first.keepFromPartner(1);
    first.restart();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.lastEnd().orElseThrow().getIncomplete());
  }

  // What it granted while the two were cut from each other may be nowhere else, also long after.
  @Test
  void server_thatServedAlone_andIsGone_isMissed() throws Exception {
    first.keepFromPartner(1);
    first.hold(1);
    second.hold(2);
    connectAndReconcile();
    long syncs = cluster.syncs();
    first.end();
    await()
        .atMost(HaScene.PATIENCE)
        .until(() -> cluster.syncs() > syncs && cluster.lastEnd().orElseThrow().getIncomplete());
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
    await().atMost(HaScene.PATIENCE).until(() -> Files.exists(folder.resolve("gap")));
    first.comeBack();
    scene.awaitNoGap();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
  }

  // Both were cut from each other; one goes back to learn from the other before it serves again.
  @Test
  void server_thatWaitsForThePair_isReadAsWell() throws Exception {
    be("waiting", "partner-down");
    first.hold(1);
    second.hold(2);
    connectAndReconcile();
    assertThat(cluster.held()).containsExactlyInAnyOrder(1, 2);
  }

  @ParameterizedTest(name = "{0} are kept until all are read")
  @ValueSource(ints = {200_000, 1})
  void lease_thatOneHolds_andTheOtherHasEnded_isOver_whicheverIsReadFirst(int ended)
      throws Exception {
    for (int number = 1; number <= 4; number++) {
      hold(number % 2 == 0 ? first : second, lease(number, 100));
      int state = number <= 2 ? 3 : 2;
      hold(
          number % 2 == 0 ? second : first,
          lease(number, 50).put("state", state).put("valid-lft", state == 3 ? 0 : 2_000));
    }
    // Released in the state that its grant left it in: of the same CLT.
    ObjectNode released = lease(5, 100);
    hold(first, released);
    hold(second, released.deepCopy().put("state", 3));
    // Granted anew since it ended.
    hold(first, lease(6, 100).put("state", 3).put("valid-lft", 0));
    hold(second, lease(6, 50));
    scene.connect(List.of(first.uri(), second.uri()), new KeptMax(10, 10, ended, 10, 10, 10, 10));
    scene.awaitNoGap();
    assertThat(cluster.held()).containsExactly(6);
  }

  @Test
  void pair_thatTellsEachOtherAgain_isCompared() throws Exception {
    connectAndReconcile();
    long syncs = cluster.syncs();
    first.be("partner-down");
    first.keepFromPartner(1);
    await().atMost(HaScene.PATIENCE).until(() -> first.asked("status-get") >= 3);
    first.be("hot-standby");
    await().atMost(HaScene.PATIENCE).until(() -> cluster.syncs() > syncs);
    scene.awaitNoGap();
  }
}
