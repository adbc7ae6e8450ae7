package bindery.model;

/**
 * Converts DHCPv6 absolute times, which are unsigned seconds since 2000-01-01 00:00 UTC (RFC 7653
 * 2, RFC 8415 11.2), and computes lifetimes.
 *
 * <p>Times are held in a {@code long}, so that adding a lifetime never overflows.
 */
public final class DhcpTime {
  /** 2000-01-01 00:00 UTC, in seconds since 1970. */
  public static final long EPOCH_UNIX_SECONDS = 946_684_800L;

  /** The infinite lifetime (RFC 8415 7.7), and the end time of such a lease. */
  public static final long INFINITY = 0xffff_ffffL;

  private DhcpTime() {}

  /** Converts Unix seconds to seconds since 2000; negative before 2000. */
  public static long ofUnixSeconds(long unixSeconds) {
    return unixSeconds - EPOCH_UNIX_SECONDS;
  }

  /** Converts Unix milliseconds to seconds since 2000, rounding down. */
  public static long ofUnixMillis(long unixMillis) {
    return Math.floorDiv(unixMillis, 1_000L) - EPOCH_UNIX_SECONDS;
  }

  /** Converts seconds since 2000 to Unix seconds. */
  public static long toUnixSeconds(long dhcpSeconds) {
    return dhcpSeconds + EPOCH_UNIX_SECONDS;
  }

  /**
   * Returns the end of a lifetime that begins at {@code start}.
   *
   * @param lifetime seconds, 0..4294967295, or {@link #INFINITY}
   * @return {@link Long#MAX_VALUE} for an infinite lifetime
   */
  public static long end(long start, long lifetime) {
    return lifetime == INFINITY ? Long.MAX_VALUE : start + lifetime;
  }

  /**
   * Returns the seconds from {@code now} to {@code end} as an unsigned 32-bit lifetime (RFC 8415
   * 7.7). The result is infinity for {@link Long#MAX_VALUE}, 0 if expired, and otherwise at most
   * the longest finite lifetime.
   */
  public static int remaining(long end, long now) {
    if (end == Long.MAX_VALUE) {
      return (int) INFINITY;
    }
    if (end <= now) {
      return 0;
    }
    long distance = end - now;
    // A distance that overflows is capped too.
    return (int) (distance < 0 ? INFINITY - 1 : Math.min(distance, INFINITY - 1));
  }
}
