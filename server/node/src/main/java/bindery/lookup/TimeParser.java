package bindery.lookup;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the times of a history request. It never guesses a zone, because an error of one hour can
 * name the wrong subscriber.
 */
final class TimeParser {
  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[Tt]|\\h+)(\\d\\d:\\d\\d(?::\\d\\d)?)(?:(?<=:\\d\\d:\\d\\d)[.,]\\d+)?"
              + "\\h*(\\S{0,64})");
  private static final Pattern UNIX_SECONDS = Pattern.compile("@\\d{1,11}");

  // Abbreviations are ambiguous, and Java's "CET" includes summer time.
  private static final Pattern ZONE =
      Pattern.compile("(?i)Z|(UTC|GMT)?[+-]\\d\\d?(:?\\d\\d)?|UTC|GMT|(?<region>\\w+/.+)");

  private static final String EXAMPLES =
      "for example 2026-03-17T14:00Z, \"2026-03-17 14:00 +01:00\", \"2026-03-17 14:00"
          + " Europe/Berlin\", @1773756000 or now";

  private TimeParser() {}

  /**
   * Returns the time in seconds since 1970.
   *
   * @throws LookupException if the text is not a time with a zone
   */
  static long parse(String typed, long now) {
    String text = IdentifierText.strip(typed);
    if (text.equalsIgnoreCase("now")) {
      return now;
    }
    if (UNIX_SECONDS.matcher(text).matches()) {
      return Long.parseLong(text.substring(1));
    }
    Matcher parts = DATE_TIME.matcher(text);
    if (!parts.matches()) {
      throw invalid(text, "is not a date with a time and a zone (expected " + EXAMPLES + ")");
    }
    if (parts.group(3).isEmpty()) {
      throw invalid(
          text,
          "has no zone (append Z for UTC, an offset such as +01:00, or a zone such as Europe/Berlin)");
    }
    LocalDateTime local;
    try {
      local = LocalDateTime.parse(parts.group(1) + "T" + parts.group(2));
    } catch (DateTimeException e) {
      throw invalid(text, "does not exist (expected year-month-day and a 24-hour time)");
    }
    List<ZoneOffset> offsets = zone(text, parts.group(3)).getValidOffsets(local);
    if (offsets.size() != 1) {
      throw invalid(
          text,
          (offsets.isEmpty() ? "does not exist" : "occurs twice")
              + " because the clocks changed (use an offset such as +01:00 instead of the zone)");
    }
    return local.toEpochSecond(offsets.get(0));
  }

  private static ZoneRules zone(String text, String name) {
    Matcher zone = ZONE.matcher(name);
    String problem =
        "has an unknown or ambiguous zone (expected Z, UTC, an offset such as +01:00, or a zone such"
            + " as Europe/Berlin)";
    if (!zone.matches()) {
      throw invalid(text, problem);
    }
    try {
      return ZoneId.of(zone.group("region") == null ? name.toUpperCase(Locale.ROOT) : region(name))
          .getRules();
    } catch (DateTimeException e) {
      throw invalid(text, problem);
    }
  }

  // Java knows each region in one letter case only.
  private static String region(String typed) {
    return ZoneId.getAvailableZoneIds().stream()
        .filter(typed::equalsIgnoreCase)
        .findFirst()
        .orElse(typed);
  }

  private static LookupException invalid(String text, String problem) {
    return LookupException.invalid("the time \"" + IdentifierText.shorten(text) + "\" " + problem);
  }
}
