package bindery.store.apply.story;

import bindery.store.apply.ApplyFixture;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/** Converts the times and durations of a story to the seconds of {@link ApplyFixture}, and back. */
final class StoryTimes {
  private static final long MIDNIGHT = ApplyFixture.NOW;
  private static final long DAY_SECONDS = 86_400;

  private StoryTimes() {}

  static long parseTime(String text) {
    try {
      return MIDNIGHT + LocalTime.parse(text).toSecondOfDay();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is no time (expected one such as 09:30 or 09:30:15)", e);
    }
  }

  static long parseDuration(String text) {
    try {
      return Duration.parse(text.replaceFirst("^[+-]?", "$0PT").toUpperCase(Locale.ROOT))
          .toSeconds();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is no duration (expected one such as 10s, 5m or 1h30m)", e);
    }
  }

  /** Formats a time of a row, which is in seconds since 2000. */
  static String formatStored(long stored) {
    long seconds = stored - ApplyFixture.storeTime(MIDNIGHT);
    long days = Math.floorDiv(seconds, DAY_SECONDS);
    return LocalTime.ofSecondOfDay(Math.floorMod(seconds, DAY_SECONDS))
        + (days == 0 ? "" : " %+dd".formatted(days));
  }
}
