package bindery.deploy.upgrade;

import static bindery.deploy.testbed.cluster.Cluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.cluster.Cluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a guest and its takeover where the node or a feeder is of the previous release. */
final class MixedGuestsLong extends MixedFeedersTestBase {
  @ParameterizedTest(name = "{0} node, {1} owner, {2} guest")
  @CsvSource({
    "released, current, current",
    "released, released, current",
    "released, current, released",
    "current, released, released",
    "current, released, current",
    "current, current, released"
  })
  void guest_addsItsLeases_andItsTakeoverHoldsWhatItLacks(String node, String first, String second)
      throws Exception {
    try (Cluster cluster = startNode(program(node));
        var owner = follow(program(first), cluster, "resynced", 1, 2, 3);
        var guest = follow(program(second), cluster, "as the guest", 1, 4)) {
      cluster.awaitBindings(1, LINK, 4);

      handOver(owner, guest);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.run("source", "list").out().contains("sweep-held"));
      cluster.awaitBindings(1, LINK, 4);

      assertThat(cluster.run("source", "accept-sweep", "--yes", "kea1").exitCode()).isZero();
      cluster.awaitBindings(1, LINK, 2);
    }
  }
}
