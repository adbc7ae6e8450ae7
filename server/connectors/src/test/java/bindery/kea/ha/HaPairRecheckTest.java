package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
    addLease(first, lease);
    addLease(second, lease);
    fixture.sendUpdate(List.of(), List.of(lease));
    fixture.sendUpdate(List.of(lease), List.of()); // out of order
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(9));
    assertThat(List.of(first, second)).allMatch(kea -> kea.commandCount("lease6-get") > 0);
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
  void recheck_leaseGetRefusedAndPagesInTextOrder_scansThePages() throws Exception {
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
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> cluster.activeLeases().contains(0x8));
  }
}
