package bindery.raft.fault;

import static bindery.raft.fault.ClusterOperator.result;
import static bindery.raft.fault.SupervisedCluster.eventually;

import bindery.base.Member;
import bindery.log.v1.Link;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.fault.SupervisedCluster.Violation;
import bindery.raft.model.PinnedRevision;
import bindery.store.StoreView;
import bindery.store.tool.StoreDigest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends updates to a {@link SupervisedCluster}, remembers the acknowledged ones, and checks the
 * nodes' answers, members and hashes. A check throws a {@link Violation}.
 */
final class GuaranteeChecker {
  private final SupervisedCluster cluster;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private int updates;

  GuaranteeChecker(SupervisedCluster cluster) {
    this.cluster = cluster;
  }

  /** Sends an update to each running node, also to one that is cut off, and does not wait. */
  void sendUpdates() {
    for (Replica replica : cluster.running()) {
      var unused = update(replica);
    }
  }

  private CompletableFuture<Void> update(Replica replica) {
    String link = "update-" + ++updates;
    return replica
        .propose(TestCluster.link(link))
        .thenAccept(
            result -> {
              if (!result.hasLink()) {
                throw new IllegalStateException("the update was rejected: " + result);
              }
              acknowledged.add(link);
            });
  }

  void checkAcceptsUpdate() {
    eventually("no update is accepted", () -> result(update(cluster.leader())));
  }

  /** Checks that each node answers, and that its first answer has every acknowledged update. */
  void checkAnswers(Set<Integer> nodes) {
    for (int node : nodes) {
      eventually(cluster.name(node) + " does not answer", () -> checkAnswer(node));
    }
  }

  private void checkAnswer(int node) throws Exception {
    Set<String> missing = new TreeSet<>(acknowledged);
    Replica replica = cluster.replica(node);
    result(replica.barrier());
    try (StoreView view = replica.trustedView()) {
      view.topology().links().stream().map(Link::getName).forEach(missing::remove);
    }
    if (!missing.isEmpty()) {
      throw new Violation(cluster.name(node) + " answers without the acknowledged " + missing);
    }
  }

  void checkVoters(Set<Integer> nodes, Set<Integer> voters) {
    List<String> expected = List.copyOf(cluster.names(voters));
    for (int node : nodes) {
      eventually(
          cluster.name(node) + " has a wrong list of members",
          () -> {
            List<String> listed =
                ReplicaParts.of(cluster.replica(node)).ratis.members().stream()
                    .filter(member -> !member.isLearner())
                    .map(Member::name)
                    .toList();
            if (!listed.equals(expected)) {
              throw new AssertionError("its voters are " + listed + ", expected " + expected);
            }
          });
    }
  }

  void checkHashes(Set<Integer> nodes) {
    eventually(
        "the stores cannot be compared",
        () -> {
          PinnedRevision pinned = result(cluster.leader().pinRevision());
          Map<String, Object> hashes = new TreeMap<>();
          for (int node : nodes) {
            Replica replica = cluster.replica(node);
            result(replica.awaitApplied(pinned.revision(), SupervisedCluster.TIMEOUT));
            StoreView view = replica.pinnedView(pinned).orElseThrow();
            hashes.put(cluster.name(node), StoreDigest.read(view, () -> false).hash());
          }
          if (Set.copyOf(hashes.values()).size() != 1) {
            throw new Violation("the stores differ: " + hashes);
          }
        });
  }
}
