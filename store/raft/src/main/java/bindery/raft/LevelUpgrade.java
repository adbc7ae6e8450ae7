package bindery.raft;

import bindery.log.v1.Command;
import bindery.log.v1.SetCluster;
import bindery.raft.peer.PeerHeartbeats.Reply;
import bindery.store.StoreView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Raises the cluster level by one if all members support it, and describes the result.
 *
 * @param level the cluster's level after the attempt
 * @param levelSupported the highest level that this node supports
 * @param isRaised whether the attempt raised the level
 * @param obstacles one phrase for each member that prevents the upgrade; also empty if this node
 *     supports no higher level
 */
public record LevelUpgrade(
    int level, int levelSupported, boolean isRaised, List<String> obstacles) {
  private static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(10);

  public LevelUpgrade {
    obstacles = List.copyOf(obstacles);
  }

  /**
   * Attempts the upgrade. The caller must have passed a read barrier, since the local store is
   * read.
   */
  static CompletableFuture<LevelUpgrade> attempt(ReplicaAssembly parts) {
    int supported = parts.store.levelSupported();
    int current;
    try (StoreView view = parts.store.view()) {
      current = view.level();
    }
    if (current >= supported) {
      return CompletableFuture.completedFuture(
          new LevelUpgrade(current, supported, false, List.of()));
    }
    int target = current + 1;
    List<String> obstacles = new ArrayList<>();
    for (String other : parts.peers.others()) {
      obstacle(other, parts.heartbeats.lastReply(other), target, System.nanoTime())
          .ifPresent(obstacles::add);
    }
    if (!obstacles.isEmpty()) {
      return CompletableFuture.completedFuture(
          new LevelUpgrade(current, supported, false, obstacles));
    }
    // The command itself requires the new level, so a node that does not support it exits when it
    // applies this entry, instead of failing at its next start.
    Command raise =
        Command.newBuilder()
            .setLevel(target)
            .setSetCluster(SetCluster.newBuilder().setLevel(target))
            .build();
    return parts
        .proposer
        .propose(raise)
        .thenApply(unused -> new LevelUpgrade(target, supported, true, List.of()));
  }

  static Optional<String> obstacle(
      String member, Optional<Reply> lastReply, int target, long nowNanos) {
    if (lastReply.isEmpty()) {
      return Optional.of("member " + member + " has not answered any peer heartbeat");
    }
    long ageNanos = nowNanos - lastReply.get().nanos();
    if (ageNanos > HEARTBEAT_AGE_MAX.toNanos()) {
      return Optional.of(
          "member %s last answered a peer heartbeat %s s ago"
              .formatted(member, TimeUnit.NANOSECONDS.toSeconds(ageNanos)));
    }
    int supported = lastReply.get().progress().getLevelSupported();
    return supported >= target
        ? Optional.empty()
        : Optional.of(
            "member %s supports level %s (expected %s or above)"
                .formatted(member, supported, target));
  }
}
