package bindery.raft.member;

import bindery.base.FutureFailure;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.ratis.RatisServer;
import bindery.util.NetworkErrors;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives up leadership on a disk problem, stalled follower or partition, and logs the outcome. */
public final class LeaderStepDown {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderStepDown.class);
  private static final Duration DISK_RETRY_INTERVAL = Duration.ofMinutes(1);

  private final LeadershipTransfer leadershipTransfer;
  private final RatisServer ratis;
  // The last attempt for a disk problem. Also written by the transfer's callback.
  private volatile @Nullable Long lastDiskAttemptNanos;

  public LeaderStepDown(LeadershipTransfer leadershipTransfer, RatisServer ratis) {
    this.leadershipTransfer = leadershipTransfer;
    this.ratis = ratis;
  }

  /**
   * Transfers leadership because of a disk problem, at most once a minute.
   *
   * @param fitMin how many other voters must be fit to lead
   */
  public void forDisk(int fitMin, String problem) {
    long now = System.nanoTime();
    Long last = lastDiskAttemptNanos;
    if (last == null || now - last > DISK_RETRY_INTERVAL.toNanos()) {
      lastDiskAttemptNanos = now;
      transfer(Set.of(), fitMin, problem);
    }
  }

  public void forStalledFollowers(Set<String> stalled) {
    transfer(stalled, 1, "replication to " + stalled + " has stalled");
  }

  public void forPartition(Set<String> excluded) {
    transfer(excluded, 1, "another voter is connected to more voters than this node");
  }

  private void transfer(Set<String> excluded, int fitMin, String reason) {
    var unused =
        leadershipTransfer
            .transferToBest(excluded, fitMin)
            .whenComplete(
                (successor, failure) -> {
                  if (failure == null) {
                    LOG.warn(
                        "event=leader-leaves this node transferred leadership to {}; reason: {}",
                        successor,
                        reason);
                  } else if (FutureFailure.cause(failure)
                      instanceof MemberChangeRefusedException e) {
                    lastDiskAttemptNanos = null; // a voter may be fit a second later
                    LOG.debug(
                        "event=leader-alone cannot transfer leadership: {}; this node"
                            + " remains the leader; reason for the attempt: {}",
                        e.getMessage(),
                        reason);
                  } else if (!ratis.isLeader()) {
                    // The transfer may have succeeded: if the new leader cannot connect to this
                    // node, this node does not learn of it.
                    LOG.warn(
                        "event=leader-leaves this node gave up leadership, and no new leader has"
                            + " contacted it yet; reason: {}",
                        reason);
                  } else {
                    LOG.warn(
                        "event=leader-stays the leadership transfer failed, so this node"
                            + " remains the leader: {}; reason for the attempt: {}; check the"
                            + " other members",
                        NetworkErrors.describe(failure),
                        reason);
                  }
                });
  }
}
