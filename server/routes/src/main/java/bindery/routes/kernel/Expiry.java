package bindery.routes.kernel;

import bindery.model.DhcpTime;

/** Converts between a valid lifetime and the second at which it ends, on a monotonic clock. */
public final class Expiry {
  public static final long NEVER = Long.MAX_VALUE;

  private Expiry() {}

  public static long of(long lifetime, long now) {
    return lifetime >= DhcpTime.INFINITY ? NEVER : now + lifetime;
  }

  /** Returns the remaining lifetime; 0 after the expiry. */
  public static long lifetime(long expiry, long now) {
    return expiry == NEVER ? DhcpTime.INFINITY : Math.max(0, expiry - now);
  }
}
