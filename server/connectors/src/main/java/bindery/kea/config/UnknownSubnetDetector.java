package bindery.kea.config;

import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects a new lease in a subnet that the last fetched configuration lacks. Each such subnet is
 * reported once. Thread-safe; never blocks for Kea.
 */
final class UnknownSubnetDetector {
  private static final int SUBNETS_MAX = 10_000;

  private final InstantSource clock;
  private final Set<Long> reported = new HashSet<>();
  private final Set<Long> pending = new HashSet<>();
  private long[] knownIds = {};
  private long sinceSecond = Long.MAX_VALUE;

  UnknownSubnetDetector(InstantSource clock) {
    this.clock = clock;
  }

  /** Older leases do not count from now on: their subnets may have been removed. */
  synchronized void beforeFetch() {
    sinceSecond = clock.instant().getEpochSecond();
    if (reported.size() >= SUBNETS_MAX) {
      reported.clear();
    }
    reported.addAll(pending);
    pending.clear();
  }

  void afterFetch(KeaConfig config) {
    long[] ids = config.allSubnets().mapToLong(KeaConfig.Subnet::id).sorted().toArray();
    synchronized (this) {
      knownIds = ids;
      reported.removeIf(this::isKnown);
      pending.removeIf(this::isKnown);
    }
  }

  /** Takes note of a lease with this client last transaction time, in seconds since 1970. */
  synchronized void onLease(long subnetId, long cltt) {
    if (cltt >= sinceSecond
        && !isKnown(subnetId)
        && !reported.contains(subnetId)
        && pending.size() < SUBNETS_MAX) {
      pending.add(subnetId);
    }
  }

  private boolean isKnown(long subnetId) {
    return Arrays.binarySearch(knownIds, subnetId) >= 0;
  }

  synchronized boolean hasUnknownSubnet() {
    return !pending.isEmpty();
  }
}
