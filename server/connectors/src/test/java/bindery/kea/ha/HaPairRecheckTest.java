package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.kea.KeaLease;
import bindery.kea.LeaseJsonParser;
import bindery.v1.Item;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the recheck of leases whose updates from an HA pair arrive out of order. */
class HaPairRecheckTest extends HaPairTestBase {
  @Test
  void recheck_queriesBothServers() throws Exception {
    connectAndReconcile();
    ObjectNode lease = FakeKeaHaServer.lease(9);
    addLease(second, lease); // the first server does not have it yet
    fixture.sendUpdate(List.of(), List.of(lease));
    fixture.sendUpdate(List.of(lease), List.of()); // out of order
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(9));
  }

  // The cluster ignores the put if another feeder has stored the grant; see LineRulesTest.
  @Test
  void recheck_moveInTheSecondOfTheGrant_reportsTheLineAsSeen() throws Exception {
    connectAndReconcile();
    ObjectNode lease = FakeKeaHaServer.lease(9);
    ObjectNode moved = relayedFrom(lease, "fe80::2");
    addLease(first, moved);
    fixture.sendUpdate(List.of(), List.of(relayedFrom(lease, "fe80::1")));
    fixture.sendUpdate(List.of(), List.of(moved));

    KeaLease expected = LeaseJsonParser.parse(moved);
    Item seen = StaleLeaseProbe.seenItem(expected.toExchange(), expected.key());
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.items().contains(seen));
  }

  private static ObjectNode relayedFrom(ObjectNode lease, String peer) {
    ObjectNode relayed = lease.deepCopy();
    relayed
        .putObject("user-context")
        .putObject("ISC")
        .putArray("relay-info")
        .addObject()
        .put("hop", 0)
        .put("link", "2001:db8::1")
        .put("peer", peer);
    return relayed;
  }

  @Test
  void recheck_leaseOnNoServer_isRemovedAndCanBeRestored() throws Exception {
    connectAndReconcile();
    ObjectNode lease = FakeKeaHaServer.lease(9);
    fixture.sendUpdate(List.of(lease), List.of());
    fixture.sendUpdate(List.of(), List.of(lease)); // out of order
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().isEmpty());
    addLease(first, lease); // it was in transit between the servers
    first.restart();
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(9));
  }

  @Test
  void recheck_pagesInTextOrder_findsLease() throws Exception {
    first.orderByText();
    second.orderByText();
    first.allowLeaseGet();
    second.allowLeaseGet();
    recheckWithTextOrder();
  }

  @Test
  void recheck_leaseGetRefusedAndPagesInTextOrder_reconciles() throws Exception {
    first.orderByText();
    second.orderByText();
    recheckWithTextOrder();
  }

  // As text, 80 sorts between 7 and 8.
  private void recheckWithTextOrder() throws IOException {
    ObjectNode lease = FakeKeaHaServer.lease(0x8);
    for (int number : List.of(0x7, 0x80, 0x9, 0x10, 0x100)) {
      first.addLease(number);
      second.addLease(number);
    }
    first.addLease(0x70);
    connectAndReconcile();
    assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(0x7, 0x70, 0x80, 0x9, 0x10, 0x100);
    addLease(first, lease);
    addLease(second, lease);
    fixture.sendUpdate(List.of(), List.of(lease));
    fixture.sendUpdate(List.of(lease), List.of()); // out of order
    await().atMost(HaConnectorFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(0x8));
  }
}
