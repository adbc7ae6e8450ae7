package bindery.store.model;

/**
 * Passes a lease's timestamps to {@code LeaseRecord} by name, because consecutive numeric arguments
 * are easy to swap. Times are seconds since 2000; {@link Long#MAX_VALUE} means never.
 *
 * <p>Reused across leases to avoid allocation. Not thread-safe.
 */
public final class LeaseTimes {
  public long granted;

  public long preferredEnd;

  public long validEnd;

  public long cltt;

  public long since;
}
