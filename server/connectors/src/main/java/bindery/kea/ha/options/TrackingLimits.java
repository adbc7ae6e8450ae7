package bindery.kea.ha.options;

import java.time.Duration;

/**
 * Limits the HA feeder's memory, and how long a change of Kea's status can go unnoticed. Exceeding
 * either queue opens a gap.
 *
 * @param conflicts leases that wait for a lookup in Kea, about 300 bytes each
 * @param queued updates that are not yet committed, about 1.5 KiB each
 * @param pollInterval the time between two polls of the servers
 */
public record TrackingLimits(int conflicts, int queued, Duration pollInterval) {
  /** Allows 50,000 leases to wait for a lookup, and 65,536 updates for their commit. */
  public static final TrackingLimits DEFAULT = new TrackingLimits(50_000, 65_536);

  public TrackingLimits(int conflicts, int queued) {
    this(conflicts, queued, Duration.ofSeconds(10));
  }
}
