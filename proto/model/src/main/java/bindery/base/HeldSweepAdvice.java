package bindery.base;

/**
 * Provides the advice that every message about a held sweep gives. Stopping Kea comes first,
 * because it is urgent, and because {@code accept-sweep} removes the leases that Kea needs back.
 */
public final class HeldSweepAdvice {
  /** Two sentences, without the final period. */
  public static final String STOP_KEA =
      "If Kea has lost its leases, stop Kea now, because it gives prefixes that are in use to other"
          + " clients. Then give Kea its leases back (docs/recover.md#give-kea-its-leases-back)";

  private HeldSweepAdvice() {}

  /** Returns the whole advice for a source. It ends with a command, so it has no final period. */
  public static String forSource(String source) {
    return STOP_KEA
        + ". Otherwise, when no client uses the leases on hold"
        + " (docs/troubleshoot.md#when-to-accept-a-sweep), remove them with: bindery source"
        + " accept-sweep "
        + source;
  }
}
