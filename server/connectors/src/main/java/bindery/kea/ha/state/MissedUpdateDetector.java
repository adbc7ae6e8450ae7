package bindery.kea.ha.state;

import bindery.kea.config.KeaRequirement;
import bindery.model.LeaseKey;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Detects that clients' grants keep reaching the cluster only through Kea's lease file, and reports
 * that as a failed check.
 *
 * <p>It keeps a score, which each such grant raises, and each delivered update lowers. The score
 * grows while more than a quarter of the updates are missed. So one broken half of a load-balancing
 * pair counts, and single late updates do not. The check fails once grants have been missed for a
 * minute, which is longer than the restart of a feeder. Thread-safe.
 */
public final class MissedUpdateDetector {
  private static final int MISS_POINTS = 3;
  private static final int POINTS_TO_FAIL = 3 * MISS_POINTS;
  private static final int POINTS_MAX = 10 * MISS_POINTS;
  private static final Duration TIME_TO_FAIL = Duration.ofMinutes(1);

  // A quiet server sends too few updates to lower the score soon after a repair.
  private static final Duration RECOVERY = Duration.ofMinutes(3);

  private final LongSupplier nanoClock;

  @GuardedBy("this") private long points;

  @GuardedBy("this") private long firstMissNanos;

  @GuardedBy("this") private long lastMissNanos;

  @GuardedBy("this") private boolean hasDeliverySinceMiss;

  @GuardedBy("this") private String example = ""; // empty while the check passes

  @GuardedBy("this") private long lastOverloadNanos;

  @GuardedBy("this") private boolean isOverloadRepeated;

  public MissedUpdateDetector(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    lastOverloadNanos = nanoClock.getAsLong() - RECOVERY.toNanos();
  }

  /** Counts leases whose update has reached this feeder or its partner. */
  public synchronized void onDelivered(long leases) {
    hasDeliverySinceMiss |= leases > 0;
    points = Math.max(0, points - leases);
    if (points == 0 || (hasDeliverySinceMiss && hasPassed(RECOVERY, lastMissNanos))) {
      points = 0;
      example = "";
    }
  }

  /**
   * Counts a client's grant that Kea has confirmed, and that the cluster lacked.
   *
   * @param isOverload whether there were too many others to look each one up
   */
  public synchronized void onMissed(LeaseKey lease, boolean isOverload) {
    long now = nanoClock.getAsLong();
    if (points == 0) {
      firstMissNanos = now;
    }
    lastMissNanos = now;
    hasDeliverySinceMiss = false;
    points = Math.min(POINTS_MAX, points + MISS_POINTS);
    if (example.isEmpty() && points >= POINTS_TO_FAIL && hasPassed(TIME_TO_FAIL, firstMissNanos)) {
      example = lease.toString();
    }
    if (isOverload && hasPassed(TIME_TO_FAIL, lastOverloadNanos)) {
      isOverloadRepeated = !hasPassed(RECOVERY, lastOverloadNanos);
      lastOverloadNanos = now;
    }
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return nanoClock.getAsLong() - sinceNanos >= time.toNanos();
  }

  /** Returns the failed check with its problem, if there is one. */
  public synchronized Map<KeaRequirement, String> problems() {
    if (isOverloadRepeated && !hasPassed(RECOVERY, lastOverloadNanos)) {
      return Map.of(
          KeaRequirement.MISSED_GRANTS,
          "Kea's lease file has more grants without an update than the feeder can look up");
    }
    return example.isEmpty()
        ? Map.of()
        : Map.of(
            KeaRequirement.UPDATE_PATH,
            "Kea keeps granting leases whose updates reach no feeder, such as " + example);
  }
}
