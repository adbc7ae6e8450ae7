package bindery.store.model;

import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the diagnostics that this node has collected about one source since it opened the store.
 * Stale updates count too, because they also show how the source behaves.
 *
 * @param puts exchanges that put a lease
 * @param relayedPuts those that came through a relay
 * @param relayed the relayed share of the last 1,000 to 2,000 puts
 * @param withRelayId the share of the last 1,000 to 2,000 relayed puts that carried a relay-ID
 * @param unlinkedPuts leases that matched no link
 * @param unlinked up to eight hints of the last day that still match no link, newest first
 * @param misplaced up to eight leases of the last day whose subnet id still maps to a different
 *     link, newest first
 * @param takeovers leases that another source held live for a different client
 * @param skewMillis the source's clock minus cluster time, from the least delayed of its last eight
 *     batches; empty if never reported
 * @param missingSince since when a feeder may have missed updates, in seconds since 1970; empty if
 *     none has
 * @param isUnreported true if its server grants leases without reporting them
 * @param renewalAges the slowest common timer with which its clients renew, by valid lifetime, in
 *     seconds; a lifetime is absent until that is clear
 * @param refusedFeeders the ids of the feeders whose server has granted a lease that is still
 *     valid, but which the cluster keeps for another client
 */
public record SourceObservation(
    long puts,
    long relayedPuts,
    Ratio relayed,
    Ratio withRelayId,
    long unlinkedPuts,
    List<Unlinked> unlinked,
    List<Misplaced> misplaced,
    long takeovers,
    OptionalLong skewMillis,
    OptionalLong missingSince,
    boolean isUnreported,
    Map<Long, Long> renewalAges,
    Set<Integer> refusedFeeders) {
  public SourceObservation {
    unlinked = List.copyOf(unlinked);
    misplaced = List.copyOf(misplaced);
    renewalAges = Map.copyOf(renewalAges);
    refusedFeeders = Set.copyOf(refusedFeeders);
  }

  /**
   * Describes a link hint that matches no link: the source's subnet id and the innermost
   * link-address, where given, and the last lease with this hint.
   */
  public record Unlinked(
      OptionalLong subnetId, @Nullable Ipv6Address linkAddress, LeaseKey lease) {}

  /**
   * Describes a lease whose subnet id maps to a different link, which means that the source and the
   * links disagree on subnet numbers.
   *
   * @param subnetLink the name of the link that has the subnet id
   * @param link the name of the lease's link
   */
  public record Misplaced(long subnetId, String subnetLink, LeaseKey lease, String link) {}

  public record Ratio(long matched, long total) {
    private static final long TOTAL_MIN = 50;

    /** Returns true if there are at least 50 events and fewer than 1% matched. */
    public boolean isRare() {
      return total >= TOTAL_MIN && matched * 100 < total;
    }
  }
}
