package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Command;
import bindery.log.v1.SetCluster;
import bindery.peer.v1.Progress;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.peer.PeerHeartbeats;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests level upgrades in a cluster whose members support different levels. */
@Tag("slow")
class LevelUpgradeTest {
  private static final int OLD = 11;
  private static final int NEW = 12;

  /** The nodes that run the older version. */
  private final Set<String> older = ConcurrentHashMap.newKeySet();

  private TestCluster cluster(Path directory) throws IOException {
    return new TestCluster(directory, 3).with(this::withVersion);
  }

  private ReplicaOptions withVersion(ReplicaOptions options) {
    StoreOptions store = options.store();
    int level = older.contains(options.identity().node()) ? OLD : NEW;
    return TestReplicaOptions.with(
        options, new StoreOptions(store.cacheBytes(), store.memtableBytes(), level));
  }

  /** Bootstraps a cluster on the older version, then upgrades all nodes but n3. */
  private TestCluster bootstrapAtOldLevel(Path directory) throws IOException {
    older.addAll(List.of("n1", "n2", "n3"));
    TestCluster cluster = cluster(directory).startAll();
    awaitBootstrapped(cluster);
    for (String newer : List.of("n1", "n2")) {
      cluster.stop(newer);
      older.remove(newer);
      cluster.start(newer);
    }
    return cluster;
  }

  private static LevelUpgrade attempt(Replica replica) throws Exception {
    return replica.upgradeLevel().get(60, TimeUnit.SECONDS);
  }

  private static int level(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.level();
    }
  }

  private static void awaitBootstrapped(TestCluster cluster) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.running().values().stream().allMatch(r -> level(r) == OLD));
  }

  private static void awaitObstacles(Replica replica, String... obstacles) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(attempt(replica).obstacles()).containsExactly(obstacles));
  }

  @Test
  void upgradeLevel_oneOlderMember_isBlockedUntilItIsUpgraded(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = bootstrapAtOldLevel(directory)) {
      awaitObstacles(cluster.get("n1"), "member n3 supports level 11 (expected 12 or above)");
      assertThat(attempt(cluster.get("n3")))
          .isEqualTo(new LevelUpgrade(OLD, OLD, false, List.of()));
      assertThat(level(cluster.get("n1"))).isEqualTo(OLD);

      cluster.stop("n3");
      older.clear();
      cluster.start("n3");
      await().atMost(TestCluster.TIMEOUT).until(() -> attempt(cluster.get("n2")).isRaised());
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.running().values().stream().allMatch(r -> level(r) == NEW));
      assertThat(attempt(cluster.get("n1")))
          .isEqualTo(new LevelUpgrade(NEW, NEW, false, List.of()));
      assertThat(cluster.failures()).isEmpty();

      cluster.stop("n3");
      older.add("n3");
      assertThatThrownBy(() -> cluster.start("n3"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(
              "requires cluster level 12, but this version of Bindery supports only levels up to 11")
          .hasMessageContaining("install the version that the cluster was upgraded to");
    }
  }

  @Test
  void apply_levelRaiseOnOlderVersion_stopsWithReason(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = bootstrapAtOldLevel(directory)) {
      cluster.stop("n3");
      TestCluster.propose(
          cluster.get("n1"),
          Command.newBuilder()
              .setLevel(NEW)
              .setSetCluster(SetCluster.newBuilder().setLevel(NEW))
              .build());

      cluster.start("n3");

      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.failures().containsKey("n3"));
      assertThat(cluster.failures().get("n3"))
          .contains(
              "requires cluster level 12, but this version of Bindery supports only levels up to 11")
          .contains("install the version that the cluster was upgraded to");
      assertThat(cluster.failures()).containsOnlyKeys("n3");
      assertThat(level(cluster.get("n3"))).isEqualTo(OLD);
    }
  }

  @Test
  void obstacle_silentOrOlderMember_isNamed() {
    long now = TimeUnit.SECONDS.toNanos(100);
    Progress newer = Progress.newBuilder().setLevelSupported(NEW).build();
    assertThat(LevelUpgrade.obstacle("n2", Optional.empty(), NEW, now))
        .hasValue("member n2 has not answered any peer heartbeat");
    assertThat(LevelUpgrade.obstacle("n2", replyAt(88, newer), NEW, now))
        .hasValue("member n2 last answered a peer heartbeat 12 s ago");
    assertThat(LevelUpgrade.obstacle("n2", replyAt(90, newer), NEW, now)).isEmpty();
    assertThat(LevelUpgrade.obstacle("n2", replyAt(99, newer), NEW + 1, now))
        .hasValue("member n2 supports level 12 (expected 13 or above)");
  }

  private static Optional<PeerHeartbeats.Reply> replyAt(long second, Progress progress) {
    return Optional.of(new PeerHeartbeats.Reply(TimeUnit.SECONDS.toNanos(second), progress));
  }
}
