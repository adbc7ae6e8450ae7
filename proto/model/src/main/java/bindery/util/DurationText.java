package bindery.util;

import bindery.model.DhcpTime;
import java.time.Duration;

/** Formats durations for messages, tables and settings. */
public final class DurationText {
  private static final String[] UNITS = {"d", "h", "m", "s"};
  private static final String[] UNIT_NAMES = {"day", "hour", "minute", "second"};
  private static final long[] SECONDS = {86_400, 3_600, 60, 1};

  private DurationText() {}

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

  /** Formats a setting in the largest exact unit up to hours; a day is 24h. */
  public static String ofSeconds(long seconds) {
    if (seconds % 3_600 == 0) {
      return seconds / 3_600 + "h";
    }
    return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
  }

  /** Formats a timeout as a command's option takes it: {@code 5s} or {@code 1500ms}. */
  public static String ofTimeoutOption(Duration timeout) {
    return ofTimeout(timeout).replace(" ", "");
  }

  /** Formats a timeout exactly: {@code 5 s} or {@code 1500 ms}. */
  public static String ofTimeout(Duration timeout) {
    long millis = timeout.toMillis();
    return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
  }
}
