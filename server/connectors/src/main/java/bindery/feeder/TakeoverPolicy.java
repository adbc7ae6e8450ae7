package bindery.feeder;

import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a long-running feeder may replace the previous session of its name.
 *
 * <p>That session may be the feeder's own, from before a crash, so it is replaced as soon as it is
 * not active. It belongs to a rival only if it still answers after this feeder has begun to wait. A
 * rival must then stay away for longer than it needs to fail over to another node.
 *
 * <p>A rival also loses the name if this feeder's server has taken over the clients ({@link
 * UnfedGrants}), and the rival has left or sends no grants.
 *
 * <p>An instance serves one wait. Times are by {@link System#nanoTime}. Not thread-safe.
 */
final class TakeoverPolicy {
  /**
   * After this overlap, a rival's absence is not enough, so that a copy cannot win during a reboot.
   */
  static final Duration OVERLAP_MAX = Duration.ofMinutes(1);

  private static final Duration IDLE_TIME = Duration.ofMinutes(1);
  private static final Duration REPORT_DELAY_MAX = Duration.ofSeconds(2);
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(5);
  // A feeder needs 15 s to notice that its node is frozen.
  private static final Duration FAILOVER_TIME = Duration.ofSeconds(25);

  private final boolean wasDisplaced;
  private final UnfedGrants unfedGrants = new UnfedGrants();
  private @Nullable CheckFeederResponse last;
  private boolean hasRival;
  private boolean needsReload;
  private boolean wasReloaded;
  private long startNanos;
  private long absentSinceNanos;
  private long idleSinceNanos;
  private boolean hasTakenOverClients;

  /**
   * Begins a wait.
   *
   * @param wasDisplaced whether another program has just fenced this feeder's session
   */
  TakeoverPolicy(boolean wasDisplaced) {
    this.wasDisplaced = wasDisplaced;
  }

  /** Takes the result of a check, and returns whether the feeder may open a session. */
  boolean mayTakeOver(CheckFeederResponse other, long nowNanos) {
    if (last == null) {
      startNanos = nowNanos;
      absentSinceNanos = nowNanos;
      idleSinceNanos = nowNanos;
    }
    observeGrants(other, nowNanos);
    // Unlike the state, this is also known if the other session's node is out of reach.
    boolean hasWritten =
        last != null
            && (last.getSession() != other.getSession()
                || last.getLastSequence() != other.getLastSequence());
    last = other;
    boolean isActive = other.getState() == SessionState.ACTIVE;
    long overlapNanos =
        nowNanos - TimeUnit.MILLISECONDS.toNanos(other.getSilentMillis()) - startNanos;
    hasRival |= wasDisplaced || (isActive && overlapNanos > REPORT_DELAY_MAX.toNanos());
    if (!hasRival) {
      return !isActive;
    }
    // This feeder's leases are outdated, so it must not get the name while the other restarts.
    needsReload |= wasDisplaced && other.getTookOver() && !wasReloaded;
    if (isActive || other.getState() == SessionState.SILENT || hasWritten) {
      absentSinceNanos = nowNanos;
      needsReload |= overlapNanos > OVERLAP_MAX.toNanos() && mayBeTheOriginal(other);
    }
    Duration absence = other.getState() == SessionState.CLOSED ? RECONNECT_TIME : FAILOVER_TIME;
    boolean hasLeft = nowNanos - absentSinceNanos >= absence.toNanos();
    boolean isIdle = other.getLongRunning() && nowNanos - idleSinceNanos >= IDLE_TIME.toNanos();
    hasTakenOverClients = (hasLeft || isIdle) && unfedGrants.servesAlone();
    return hasTakenOverClients || (hasLeft && !needsReload);
  }

  private void observeGrants(CheckFeederResponse other, long nowNanos) {
    long countBefore =
        last != null && last.getSession() == other.getSession() ? last.getGrants().getCount() : 0;
    if (!other.hasGrants() || other.getGrants().getCount() != countBefore) {
      idleSinceNanos = nowNanos;
    }
    if (other.hasGrants()) {
      unfedGrants.onOtherGrants(other.getGrants());
    }
  }

  // An import is not, and neither is a program that took the name from this feeder without asking.
  private boolean mayBeTheOriginal(CheckFeederResponse other) {
    return wasDisplaced
        ? other.getInstance() != 0
        : other.getLongRunning() || other.getState() == SessionState.SESSION_STATE_UNSPECIFIED;
  }

  /**
   * Notes a failed check. The rival may be unable to connect too, so its absence proves nothing.
   */
  void onCheckFailed(long nowNanos) {
    idleSinceNanos = nowNanos;
    absentSinceNanos = nowNanos;
  }

  /** Allows a takeover for another {@link #OVERLAP_MAX}. */
  void onReload(long nowNanos) {
    needsReload = false;
    wasReloaded = true;
    unfedGrants.onReload();
    startNanos = nowNanos;
  }

  UnfedGrants unfedGrants() {
    return unfedGrants;
  }

  /** Returns whether the last check allowed a takeover because of this server's grants. */
  boolean hasTakenOverClients() {
    return hasTakenOverClients;
  }

  boolean hasRival() {
    return hasRival;
  }

  boolean needsReload() {
    return needsReload;
  }
}
