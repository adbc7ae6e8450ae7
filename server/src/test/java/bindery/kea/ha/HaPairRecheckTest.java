package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Updates of a pair of Keas that overtake each other, so that the lease has to be asked for. */
class HaPairRecheckTest extends HaPairScene {
  @Test
  void recheck_asksBoth() throws Exception {
    connectAndReconcile();
    ObjectNode lease = KeaListener.lease(9);
    hold(second, lease); // the first has not heard of it
    scene.tell(List.of(), List.of(lease));
    scene.tell(List.of(lease), List.of()); // came late
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(9));
  }

  @Test
  void recheck_ofWhatNobodyHolds_isUndoneByAComparison() throws Exception {
    connectAndReconcile();
    ObjectNode lease = KeaListener.lease(9);
    scene.tell(List.of(lease), List.of());
    scene.tell(List.of(), List.of(lease)); // came late
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().isEmpty());
    hold(first, lease); // it was on its way from one to the other
    first.restart();
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(9));
  }

  @Test
  void recheck_ofAKeaWhosePagesAreInTheOrderOfText_findsTheLease() throws Exception {
    first.orderByText();
    second.orderByText();
    first.tellByAddress();
    second.tellByAddress();
    recheckInTheOrderOfText();
  }

  @Test
  void recheck_ofAKeaThatTellsNoSingleLease_andPagesInTheOrderOfText_comparesAll()
      throws Exception {
    first.orderByText();
    second.orderByText();
    recheckInTheOrderOfText();
  }

  // In the order of text 80 stands between 7 and 8.
  private void recheckInTheOrderOfText() throws IOException {
    ObjectNode lease = KeaListener.lease(0x8);
    for (int number : List.of(0x7, 0x80, 0x9, 0x10, 0x100)) {
      first.hold(number);
      second.hold(number);
    }
    first.hold(0x70);
    connectAndReconcile();
    assertThat(cluster.held()).containsExactlyInAnyOrder(0x7, 0x70, 0x80, 0x9, 0x10, 0x100);
    hold(first, lease);
    hold(second, lease);
    scene.tell(List.of(), List.of(lease));
    scene.tell(List.of(lease), List.of()); // came late
    await().atMost(HaScene.PATIENCE).until(() -> cluster.held().contains(0x8));
  }
}
