package bindery.raft.task;

import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.MemberClocks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when this node's clock deviates from the median of the members' clocks, once per change. Not
 * thread-safe.
 */
public final class ClockSkewMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);
  // Below the skew limit, so that a clock near the limit is not logged every second.
  private static final long CHANGE_MILLIS = 1_000;

  private long loggedOffsetMillis;
  private boolean loggedWaiting;

  public void check(MemberClocks clocks, boolean isLeaderReady) {
    if (clocks.hasRecentMajority()) {
      checkOffset(clocks.offsetMillis());
    }
    logIfWaitingForClocks(isLeaderReady && !clocks.isKnown());
  }

  private void checkOffset(long offsetMillis) {
    if (shouldLog(offsetMillis)) {
      if (loggedOffsetMillis == 0) {
        LOG.info(
            "event=clock-right this node's clock is in sync again; it differs from the median of"
                + " the members' clocks by {} ms",
            offsetMillis);
      } else {
        LOG.warn(
            "event=clock-off offset-millis={} this node's clock is {} the median of the members'"
                + " clocks: check its time synchronization",
            offsetMillis,
            offsetMillis > 0 ? "ahead of" : "behind");
      }
    }
  }

  // A leader proposes nothing until it knows the cluster's time.
  private void logIfWaitingForClocks(boolean isWaiting) {
    if (isWaiting && !loggedWaiting) {
      LOG.warn(
          "event=clock-unknown this node is the leader, but has not received the clock"
              + " readings of a majority of the members yet; writes wait until it has; check the"
              + " network between the members if this continues");
    }
    loggedWaiting = isWaiting;
  }

  /** Returns whether the offset should be logged, and if so remembers it as logged. */
  boolean shouldLog(long offsetMillis) {
    boolean isSkewed = ReplicaStatus.isClockSkewed(offsetMillis);
    boolean isInSync = Math.abs(offsetMillis) < CHANGE_MILLIS;
    boolean changed =
        isSkewed
            ? Math.abs(offsetMillis - loggedOffsetMillis) >= CHANGE_MILLIS
            : isInSync && loggedOffsetMillis != 0;
    if (changed) {
      loggedOffsetMillis = isSkewed ? offsetMillis : 0;
    }
    return changed;
  }
}
