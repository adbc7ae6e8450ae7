package bindery.raft.task;

import bindery.peer.v1.Progress;
import bindery.raft.peer.PeerHeartbeats;
import bindery.util.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a live member, or this node itself, whose applied index is stuck behind the commit index.
 *
 * <p>Ratis has states in which leader and follower exchange the same rejection forever; only a new
 * leader ends them. A follower counts as stalled after ten election timeouts (at least 10 s),
 * unless it is fetching a checkpoint or reports a bad disk. The timeout doubles with each
 * detection, up to ten minutes, since moving leadership does not help a follower with a slow disk.
 * It resets after an hour without a stall.
 *
 * <p>If the entries do not even reach the follower, another leader helps only if it has a better
 * network path. So each node reports such a stall once. Not thread-safe.
 */
public final class ReplicationStallDetector {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationStallDetector.class);
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);
  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);
  private static final Duration LOCAL_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(5);
  private static final Duration TIMEOUT_RESET_AFTER = Duration.ofHours(1);

  private final Function<String, Optional<PeerHeartbeats.Reply>> lastReplies;
  private final Map<String, Position> positions = new HashMap<>();
  private final Predicate<String> hasUndeliveredEntries;
  // The applied index of each member at its last reported stall.
  private final Map<String, Long> reportedIndexes = new HashMap<>();
  private final Duration initialTimeout;
  private Duration timeout;
  private long lastStallNanos;
  private @Nullable Position localPosition;

  private record Position(long applied, long sinceNanos) {}

  public ReplicationStallDetector(
      Function<String, Optional<PeerHeartbeats.Reply>> lastReplies,
      Predicate<String> hasUndeliveredEntries,
      Duration electionTimeout) {
    this.hasUndeliveredEntries = hasUndeliveredEntries;
    this.lastReplies = lastReplies;
    Duration tenTimeouts = electionTimeout.multipliedBy(10);
    initialTimeout = tenTimeouts.compareTo(TIMEOUT_MIN) > 0 ? tenTimeouts : TIMEOUT_MIN;
    timeout = initialTimeout;
  }

  /**
   * Checks the followers once. Call on the leader.
   *
   * @param committed the leader's commit index
   * @return the stalled followers; if there are any, leadership should move to another voter
   */
  public Set<String> findStalled(Iterable<String> others, long committed, long nowNanos) {
    Set<String> stalled = new TreeSet<>();
    for (String other : others) {
      Optional<PeerHeartbeats.Reply> reply = lastReplies.apply(other);
      if (reply.isEmpty() || nowNanos - reply.get().nanos() > HEARTBEAT_AGE_MAX.toNanos()) {
        positions.remove(other);
        continue;
      }
      Progress progress = reply.get().progress();
      long applied = progress.getAppliedIndex();
      Position before = positions.get(other);
      boolean isReportedNetworkFault =
          Objects.equals(reportedIndexes.get(other), applied) && hasUndeliveredEntries.test(other);
      if (before == null || before.applied() != applied || !isBehind(progress, committed)) {
        positions.put(other, new Position(applied, nowNanos));
      } else if (nowNanos - before.sinceNanos() > timeout.toNanos() && !isReportedNetworkFault) {
        LOG.warn(
            "event=member-stands-still the applied index of member {} has been stuck at {}"
                + " for {} s while the commit index is {}; transferring leadership to restart"
                + " replication; check that member",
            other,
            applied,
            timeout.toSeconds(),
            committed);
        stalled.add(other);
        reportedIndexes.put(other, applied);
      }
    }
    if (stalled.isEmpty()) {
      if (nowNanos - lastStallNanos > TIMEOUT_RESET_AFTER.toNanos()) {
        timeout = initialTimeout;
      }
      return stalled;
    }
    lastStallNanos = nowNanos;
    positions.clear();
    timeout = Backoff.longer(timeout, TIMEOUT_MAX);
    return stalled;
  }

  // Another leader does not help a member whose disk stalls, or that has entries to apply.
  private static boolean isBehind(Progress progress, long committed) {
    return !progress.getCatchingUp()
        && !progress.getUnfitToLead()
        && progress.getCommittedIndex() <= progress.getAppliedIndex()
        && progress.getAppliedIndex() < committed;
  }

  /**
   * Returns whether this node has been stuck for two minutes behind another member's commit index.
   * It must then restart: once Ratis fails to append an entry, it appends no later one.
   */
  public boolean isLocalStalled(
      Iterable<String> others, long applied, boolean catchingUp, long nowNanos) {
    boolean behind = false;
    for (String other : others) {
      Optional<PeerHeartbeats.Reply> reply = lastReplies.apply(other);
      behind |=
          reply.isPresent()
              && nowNanos - reply.get().nanos() <= HEARTBEAT_AGE_MAX.toNanos()
              && reply.get().progress().getCommittedIndex() > applied;
    }
    if (!behind || catchingUp || localPosition == null || localPosition.applied() != applied) {
      localPosition = new Position(applied, nowNanos);
    }
    return nowNanos - localPosition.sinceNanos() > LOCAL_TIMEOUT.toNanos();
  }

  public void reset() {
    positions.clear();
  }
}
