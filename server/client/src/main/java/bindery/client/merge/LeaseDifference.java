package bindery.client.merge;

import bindery.model.LeaseKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Describes a lease on which the answers of two servers disagree.
 *
 * @param key the lease
 * @param first the first server's version; empty if it does not know the lease
 * @param second the second server's version; empty if it does not know the lease
 */
public record LeaseDifference(LeaseKey key, Optional<ToldLease> first, Optional<ToldLease> second) {

  /** The kinds of disagreement. */
  public enum Kind {
    /** Only the first server reports the lease. */
    ONLY_FIRST,
    /** Only the second server reports the lease. */
    ONLY_SECOND,
    /** The servers report different clients. */
    CLIENT,
    /** The servers report the same client, but expiry times that are too far apart. */
    END
  }

  /**
   * Compares the versions of one lease from servers 0 and 1.
   *
   * @param versions a non-empty result of {@link LeaseGroups#next}
   * @param slack the tolerated difference between expiry times, since each server and message has
   *     its own reference time
   * @return empty if the servers agree
   */
  public static Optional<LeaseDifference> of(List<ToldLease> versions, Duration slack) {
    LeaseDifference difference =
        new LeaseDifference(
            versions.get(0).lease().key(), fromServer(0, versions), fromServer(1, versions));
    boolean isSame =
        difference.first.isPresent()
            && difference.second.isPresent()
            && difference.first.get().client().equals(difference.second.get().client())
            && isNear(
                difference.first.get().validUntil(), difference.second.get().validUntil(), slack);
    return isSame ? Optional.empty() : Optional.of(difference);
  }

  private static Optional<ToldLease> fromServer(int server, List<ToldLease> versions) {
    return versions.stream().filter(lease -> lease.server() == server).findFirst();
  }

  // An infinite expiry is never near a finite one. The subtraction cannot overflow: negative times
  // fit in 32 bits.
  private static boolean isNear(long one, long other, Duration slack) {
    return one == other
        || (one != Long.MAX_VALUE
            && other != Long.MAX_VALUE
            && Math.abs(one - other) <= slack.toSeconds());
  }

  /** Returns how the servers disagree. */
  public Kind kind() {
    if (second.isEmpty()) {
      return Kind.ONLY_FIRST;
    }
    if (first.isEmpty()) {
      return Kind.ONLY_SECOND;
    }
    return first.get().client().equals(second.get().client()) ? Kind.END : Kind.CLIENT;
  }
}
