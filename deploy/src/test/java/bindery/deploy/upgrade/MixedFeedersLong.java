package bindery.deploy.upgrade;

import static bindery.deploy.testbed.cluster.Cluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.cluster.Cluster;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests two feeders with one name where the node or one feeder is of 0.7.0, which has no guests.
 */
final class MixedFeedersLong extends MixedFeedersTestBase {
  private static final int EXIT_UNKNOWN = 6;

  private static int history(Cluster cluster, long second) {
    return cluster.run("lease", "history", "2001:db8:a::101", "--at", "@" + second).exitCode();
  }

  private static String lastItem(Cluster cluster) {
    String sources = cluster.run("source", "list", "-o", "json").out();
    return Pattern.compile("\"last_item\\w*\":\\d+")
        .matcher(sources)
        .results()
        .findFirst()
        .orElseThrow()
        .group();
  }

  @Test
  void newFeeders_atAReleasedNode_wait_andReportTheGapOfATakeover() throws Exception {
    try (Cluster cluster = startNode(released);
        var owner = follow(current, cluster, "resynced", 1, 2, 3);
        var second = follow(current, cluster, "this feeder sends nothing", 1, 4)) {
      long whileWaiting = Instant.now().getEpochSecond();
      await().atMost(TIMEOUT).until(() -> history(cluster, whileWaiting) == 0);
      cluster.awaitBindings(1, LINK, 3);

      handOver(owner, second);

      cluster.awaitBindings(1, LINK, 2);
      assertThat(history(cluster, whileWaiting)).isEqualTo(EXIT_UNKNOWN);
      // The gap was reported in a heartbeat, so the source now needs further ones.
      String resynced = lastItem(cluster);
      await().atMost(TIMEOUT).until(() -> !lastItem(cluster).equals(resynced));
      assertThat(cluster.run("health").err()).doesNotContain("kea1 may be missing");
    }
  }

  @Test
  void newFeeder_isTheGuestOfAReleasedOne_andHoldsWhatItLacks() throws Exception {
    try (Cluster cluster = startNode(current);
        var owner = follow(released, cluster, "resynced", 1, 2, 3);
        var second = follow(current, cluster, "as the guest", 1, 4)) {
      cluster.awaitBindings(1, LINK, 4);

      handOver(owner, second);

      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.run("source", "list").out().contains("sweep-held"));
      cluster.awaitBindings(1, LINK, 4);
    }
  }

  @Test
  void releasedFeeder_waitsForANewOne_andKeepsItsSweep() throws Exception {
    try (Cluster cluster = startNode(current);
        var owner = follow(current, cluster, "resynced", 1, 2, 3);
        var second = follow(released, cluster, "event=feeder_name_in_use", 1, 4)) {
      cluster.awaitBindings(1, LINK, 3);

      handOver(owner, second);

      cluster.awaitBindings(1, LINK, 2);
    }
  }
}
