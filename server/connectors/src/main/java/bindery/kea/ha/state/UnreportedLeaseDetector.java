package bindery.kea.ha.state;

import bindery.util.Backoff;
import bindery.util.Plural;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that Kea grants leases without sending updates for them, and then shortens the
 * reconciliation interval. This happens with {@code "send-lease-updates": false}, or if one server
 * of a pair does not list this feeder as a peer. The symptom is a new lease that was granted after
 * the previous reconciliation although there was no gap.
 *
 * <p>The condition ends after a full interval without such a lease, if updates arrive again. A
 * standby server sends none, so it also counts if the cluster gets a lease from another feeder. If
 * that feeder has found the lease only by reconciliation, it reports the condition itself.
 *
 * <p>The interval is also shortened until Kea has sent its first update. Thread-safe.
 */
public final class UnreportedLeaseDetector {
  private static final Logger LOG = LoggerFactory.getLogger(UnreportedLeaseDetector.class);

  /** The reconciliation interval while Kea does not report its leases. */
  static final Duration SHORT_INTERVAL = Duration.ofMinutes(1);

  // Kea may queue an update, so a very recent lease may still be reported.
  private static final long REPORT_DELAY_SECONDS_MAX = 30;

  private final LongSupplier nanoClock;
  private final Duration configuredInterval;
  private final HaMetrics metrics;

  // A lease granted in (after, upTo] should have been reported. Seconds since 1970, by Kea's clock.
  @GuardedBy("this") private long after = Long.MAX_VALUE;

  @GuardedBy("this") private long upTo;

  @GuardedBy("this") private long lastStartSeconds;

  @GuardedBy("this") private long count;

  @GuardedBy("this") private String example = "";

  @GuardedBy("this") private @Nullable Long lastReportNanos;

  @GuardedBy("this") private @Nullable Long lastDetectedNanos; // null while Kea reports all leases

  // The latest CLT that this feeder's reconciliations have brought to the cluster.
  @GuardedBy("this") private long newestFoundCltt;

  @GuardedBy("this") private boolean isFedByOtherFeeder; // since the last detection

  @GuardedBy("this") private Duration startupInterval = SHORT_INTERVAL;

  @GuardedBy("this") private boolean isSuspected;

  public UnreportedLeaseDetector(
      LongSupplier nanoClock, Duration configuredInterval, HaMetrics metrics) {
    this.nanoClock = nanoClock;
    this.configuredInterval = configuredInterval;
    this.metrics = metrics;
  }

  public synchronized void recordReport() {
    lastReportNanos = nanoClock.getAsLong();
  }

  /**
   * Starts a reconciliation.
   *
   * @param now Kea's clock, in seconds since 1970
   * @param isAfterGap whether updates were missed, so that new leases prove nothing
   */
  public synchronized void begin(long now, boolean isAfterGap) {
    long margin = Math.min(REPORT_DELAY_SECONDS_MAX, (now - lastStartSeconds) / 2);
    after = isAfterGap ? Long.MAX_VALUE : lastStartSeconds;
    upTo = now - margin;
    lastStartSeconds = now;
    count = 0;
  }

  /** Records a lease that the reconciliation found to be new to the cluster. */
  public synchronized void recordNewLease(String address, long cltt) {
    newestFoundCltt = Math.max(newestFoundCltt, cltt);
    if (cltt > after && cltt <= upTo) {
      count++;
      example = address;
    }
  }

  /** Records a lease that the cluster already had when the reconciliation sent it. */
  public synchronized void recordKnownLease(long cltt) {
    isFedByOtherFeeder |= cltt > after && cltt > newestFoundCltt;
  }

  /** Evaluates the findings of a complete reconciliation. */
  public synchronized void end() {
    long now = nanoClock.getAsLong();
    metrics.countUnreported(count);
    if (count > 0) {
      boolean isNew = lastDetectedNanos == null;
      lastDetectedNanos = now;
      isFedByOtherFeeder = false;
      if (isNew) {
        LOG.warn(
            "event=kea_unreported Kea granted {} since the last reconciliation without sending an"
                + " update, for example {}; check that the feeder of every Kea server is running"
                + " and is listed as a peer, and that send-lease-updates is not false. Until then,"
                + " only reconciliation finds new leases, at most every {} s",
            Plural.of(count, "lease"),
            example,
            interval().toSeconds());
      }
    } else if (lastDetectedNanos != null
        && (isFedByOtherFeeder
            || (lastReportNanos != null && lastReportNanos - lastDetectedNanos > 0))
        && now - lastDetectedNanos >= configuredInterval.toNanos()) {
      lastDetectedNanos = null;
      LOG.info("event=kea_reported Kea sends updates for all its leases again");
    }
    startupInterval = Backoff.longer(startupInterval, configuredInterval);
  }

  /** Sets whether a check of Kea shows that updates do not arrive, before a lease proves it. */
  public synchronized void setSuspected(boolean suspected) {
    isSuspected = suspected;
  }

  public synchronized boolean hasUnreportedLeases() {
    return lastDetectedNanos != null;
  }

  public synchronized Duration interval() {
    Duration interval =
        lastDetectedNanos != null || isSuspected
            ? SHORT_INTERVAL
            : lastReportNanos == null ? startupInterval : configuredInterval;
    return interval.compareTo(configuredInterval) < 0 ? interval : configuredInterval;
  }
}
