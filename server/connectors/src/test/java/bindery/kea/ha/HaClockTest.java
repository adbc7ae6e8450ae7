package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.v1.Item;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a Kea server whose clock is ahead makes the HA feeder remove no lease. */
final class HaClockTest extends HaPairTestBase {
  private static final int AHEAD_SECONDS = 7_200;

  @Test
  void lease_heldPastItsExpiry_isSentButOverrulesNothing() throws Exception {
    first.addLease(1);
    first.setClockAhead(AHEAD_SECONDS);

    fixture.connectAndReconcile(List.of(first.uri()));

    assertThat(cluster.activeLeases()).containsExactly(1);
    assertThat(cluster.items())
        .filteredOn(Item::hasExchange)
        .extracting(Item::getExchange)
        .allMatch(exchange -> exchange.getCopy() && !exchange.getCurrent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pair_oneServerAhead_followsTheSlowerClock(boolean isFirstAhead) throws Exception {
    FakeKeaHaServer ahead = isFirstAhead ? first : second;
    FakeKeaHaServer slower = isFirstAhead ? second : first;
    ahead.setClockAhead(AHEAD_SECONDS);
    ObjectNode lease = lease(1, 100);
    addLease(slower, lease);
    addLease(ahead, lease.deepCopy().put("state", 2)); // reclaimed

    connectAndReconcile();

    assertThat(cluster.activeLeases()).containsExactly(1);
    assertThat(await().until(cluster::sourceClockMillis, millis -> millis > 0))
        .isLessThan(System.currentTimeMillis() + AHEAD_SECONDS * 1_000L / 2);
    assertThat(fixture.metric("bindery_kea_clock_skew_seconds")).isGreaterThan(AHEAD_SECONDS / 2.0);
  }

  @Test
  void lease_reclaimedByBothServers_isLeftToTheSweep() throws Exception {
    addLease(first, lease(1, 100).put("state", 2));
    addLease(second, lease(1, 100).put("state", 2));

    connectAndReconcile();

    assertThat(cluster.items()).noneMatch(Item::hasExchange);
  }
}
