package bindery.kea.ha.options;

/**
 * Limits the memory of the HA connector. Exceeding either limit opens a gap.
 *
 * @param conflicts leases that wait for a lookup in Kea, about 300 bytes each
 * @param queued updates that are not yet committed, about 1.5 KiB each
 */
public record TrackingLimits(int conflicts, int queued) {
  public static final TrackingLimits DEFAULT = new TrackingLimits(50_000, 65_536);
}
