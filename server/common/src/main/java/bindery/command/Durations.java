package bindery.command;

import bindery.base.Plural;
import bindery.model.DhcpTime;

/** Formats durations in a short, human-readable form. */
public final class Durations {
  private static final String[] UNITS = {"d", "h", "m", "s"};
  private static final String[] UNIT_NAMES = {"day", "hour", "minute", "second"};
  private static final long[] SECONDS = {86_400, 3_600, 60, 1};

  private Durations() {}

  /** Formats seconds with the two largest units, such as {@code 2h 5m}. */
  public static String format(long seconds) {
    for (int i = 0; i < UNITS.length; i++) {
      if (seconds >= SECONDS[i]) {
        long rest = i + 1 < UNITS.length ? seconds % SECONDS[i] / SECONDS[i + 1] : 0;
        String first = seconds / SECONDS[i] + UNITS[i];
        return rest == 0 ? first : first + " " + rest + UNITS[i + 1];
      }
    }
    return "0s";
  }

  /** Formats seconds in the largest exact unit, with its full name, such as {@code 6 minutes}. */
  public static String spellOut(long seconds) {
    int unit = 0;
    while (seconds % SECONDS[unit] != 0) {
      unit++;
    }
    return Plural.of(seconds / SECONDS[unit], UNIT_NAMES[unit]);
  }

  /** Formats a lifetime; 4294967295 is infinite (RFC 8415 7.7). */
  public static String formatLifetime(long seconds) {
    return seconds == DhcpTime.INFINITY ? "infinite" : format(seconds);
  }
}
