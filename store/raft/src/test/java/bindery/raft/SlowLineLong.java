package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that slow lines cause neither elections nor duplicate entries. Needs an idle machine. */
final class SlowLineLong {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
  private static final int ENTRY_BYTES = 200_000;

  @Test
  void catchUp_tenMegabitsPerSecond_sendsTheBacklogOnce(@TempDir Path directory) throws Exception {
    try (ProxiedCluster network = new ProxiedCluster(directory)) {
      TestCluster cluster = network.start(ELECTION_TIMEOUT);
      String follower = cluster.follower();
      cluster.crash(follower);
      long last = proposeEntries(cluster, 60);
      DroppingProxy line = network.proxy(follower);
      line.limitRate(1_250_000);
      long before = line.forwardedBytes();

      cluster.start(follower);
      cluster.awaitApplied(last);

      assertThat((line.forwardedBytes() - before) / (60.0 * ENTRY_BYTES)).isBetween(1.0, 1.3);
    }
  }

  @Test
  void leader_saturatedAndThenIdleLines_keepsItsTerm(@TempDir Path directory) throws Exception {
    try (ProxiedCluster network = new ProxiedCluster(directory)) {
      TestCluster cluster = network.start(ELECTION_TIMEOUT);
      proposeEntries(cluster, 1);
      Replica leader = cluster.get(cluster.leader());
      long term = leader.parts().ratis.term();
      network.forEachProxy(proxy -> proxy.limitRate(200_000));

      cluster.awaitApplied(proposeEntries(cluster, 20));

      await()
          .during(ELECTION_TIMEOUT.multipliedBy(12))
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> assertThat(leader.parts().ratis.term()).isEqualTo(term));
    }
  }

  /** Proposes that many entries at once, and returns the index of the last one. */
  private static long proposeEntries(TestCluster cluster, int count) {
    Replica leader = cluster.get(cluster.leader());
    List<CompletableFuture<Result>> results =
        Stream.generate(() -> leader.propose(TestCluster.paddedCommand(ENTRY_BYTES)))
            .limit(count)
            .toList();
    return results.stream().mapToLong(result -> result.join().getRevision()).max().orElseThrow();
  }
}
