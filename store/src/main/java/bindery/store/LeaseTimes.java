package bindery.store;

/**
 * The instants of a lease on their way into its {@link LeaseRecord}, each set by its name, since
 * four numbers in a row are soon mixed up. Seconds since 2000; {@link Long#MAX_VALUE} never comes.
 *
 * <p>One serves many leases, one after the other, so that nothing is made for each. One thread.
 */
final class LeaseTimes {
  /** The instant the lifetimes run from. */
  long granted;

  /** The lease is preferred before it. */
  long preferredEnd;

  /** The lease is live before it. */
  long validEnd;

  /** The client's exchange that told of the lease last. */
  long cltt;

  /** The start of the current period; see {@link LeaseRecord#since}. */
  long since;
}
