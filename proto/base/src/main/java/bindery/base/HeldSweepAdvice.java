package bindery.base;

/**
 * Provides the advice that every message about a held sweep gives. It depends on the size of the
 * loss. After a large one, stopping Kea is urgent, and {@code accept-sweep} would remove the leases
 * that Kea needs back. After a small one, stopping Kea would harm more clients than it protects.
 * dhcpd cannot get leases back, so stopping it never helps.
 */
public final class HeldSweepAdvice {
  private static final String STOP_KEA =
      "If Kea has lost its leases, stop Kea now, because it gives prefixes that are in use to other"
          + " clients. Then give Kea its leases back (docs/recover.md#give-kea-its-leases-back)."
          + " Otherwise, and with ISC dhcpd, leave the server running";

  private static final String LEAVE_KEA_RUNNING =
      "Leave the DHCP server running. The hold ends by itself when these leases have been renewed or"
          + " have expired. Until then, the server can give one of them to another client, and the"
          + " first client has no route until it renews";

  private HeldSweepAdvice() {}

  /**
   * Returns what to do with the server, without the final period.
   *
   * @param isWithinLimits whether so few leases are on hold that a sweep could remove them unasked
   */
  public static String forServer(boolean isWithinLimits) {
    return isWithinLimits ? LEAVE_KEA_RUNNING : STOP_KEA;
  }

  /** Returns the whole advice for a source. It ends with a command, so it has no final period. */
  public static String forSource(String source, boolean isWithinLimits) {
    return forServer(isWithinLimits)
        + (isWithinLimits ? ". If" : ". When")
        + " no client uses the leases on hold"
        + " (docs/troubleshoot.md#when-to-accept-a-sweep), remove them with: bindery source"
        + " accept-sweep "
        + source;
  }
}
