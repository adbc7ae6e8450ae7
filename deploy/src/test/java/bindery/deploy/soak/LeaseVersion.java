package bindery.deploy.soak;

/**
 * Describes a lease after one of Kea's replies. Times are seconds since 1970.
 *
 * @param holder how an observer names the customer, such as a DUID or a next hop
 * @param start when the customer got the reply
 * @param end when the lease expires; 0 if the customer has released it
 */
record LeaseVersion(String holder, long start, long end) {
  /** The state of a lease that Kea has not granted yet. */
  static final LeaseVersion NONE = new LeaseVersion("", 0, 0);
}
