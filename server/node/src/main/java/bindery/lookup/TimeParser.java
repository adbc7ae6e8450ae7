package bindery.lookup;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the times of a history request. It never guesses a zone, because an error of one hour can
 * name the wrong subscriber.
 */
final class TimeParser {
  private static final String TIME =
      "(?<time>\\d\\d:\\d\\d(?::\\d\\d)?)(?:(?<=:\\d\\d:\\d\\d)[.,]\\d+)?";
  private static final String ZONE_AND_COMMENT = "\\h*(?<zone>[^\\h(]{0,64})(?:\\h*\\([^()]*\\))?";
  private static final String WEEKDAY = "(?:(?:mon|tue|wed|thu|fri|sat|sun),?\\h*)?";
  // ISO 8601 and nginx's error log; e-mail (RFC 5322 3.3); the Common Log Format; Apache's error
  // log.
  private static final List<Pattern> FORMATS =
      Stream.of(
              "(?<year>\\d{4})[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)(?:T|\\h+)" + TIME,
              "(?:date:\\h*)?"
                  + WEEKDAY
                  + "(?<day>\\d\\d?)\\h+(?<month>[a-z]{3})\\h+(?<year>\\d{4})\\h+"
                  + TIME,
              "(?<day>\\d\\d?)/(?<month>[a-z]{3})/(?<year>\\d{4})[:\\h]" + TIME,
              WEEKDAY + "(?<month>[a-z]{3})\\h+(?<day>\\d\\d?)\\h+" + TIME + "\\h+(?<year>\\d{4})")
          .map(format -> Pattern.compile("(?i)" + format + ZONE_AND_COMMENT))
          .toList();
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final Pattern AMOUNT =
      Pattern.compile("(\\d{1,9})\\h*((?:second|sec|minute|min|hour|hr|day|week)s?|[smhdw])\\h*");
  private static final Pattern AGO = Pattern.compile("(?:" + AMOUNT + "){1,5}ago");
  private static final int LENGTH_MAX = 200;
  private static final Pattern UNIX_SECONDS = Pattern.compile("@\\d{1,11}");

  // Abbreviations are ambiguous, and Java's "CET" includes summer time.
  private static final Pattern ZONE =
      Pattern.compile("(?i)Z|(UTC|GMT)?[+-]\\d\\d?(:?\\d\\d)?|UTC?|GMT|(?<region>\\w+/.+)");

  private static final String EXAMPLES =
      "for example 2026-03-17T14:00Z, \"2026-03-17 14:00 +01:00\", \"2026-03-17 14:00"
          + " Europe/Berlin\", \"2 hours ago\", @1773756000, now, or the date of an e-mail or a web server's log";

  private TimeParser() {}

  /** Parses a time with a zone into seconds since 1970, or throws {@link LookupException}. */
  static long parse(String typed, long now) {
    String text = IdentifierText.strip(typed).replaceFirst("^\\[(.*)]$", "$1");
    if (text.length() > LENGTH_MAX) {
      throw invalid(text, "is too long (expected " + EXAMPLES + ")");
    }
    if (AGO.matcher(text).matches()) {
      return now - AMOUNT.matcher(text).results().mapToLong(TimeParser::seconds).sum();
    }
    if (text.equalsIgnoreCase("now")) {
      return now;
    }
    if (UNIX_SECONDS.matcher(text).matches()) {
      return Long.parseLong(text.substring(1));
    }
    Matcher parts =
        FORMATS.stream()
            .map(format -> format.matcher(text))
            .filter(Matcher::matches)
            .findFirst()
            .orElse(null);
    if (parts == null) {
      throw invalid(text, "is not a date with a time and a zone (expected " + EXAMPLES + ")");
    }
    LocalDateTime local = localTime(text, parts);
    if (parts.group("zone").isEmpty()) {
      String start = "\"" + text.substring(0, parts.start("zone")).strip();
      throw invalid(
          text,
          "has no zone (expected for example "
              + start
              + " UTC\", "
              + start
              + " +01:00\" or "
              + start
              + " Europe/Berlin\")");
    }
    List<ZoneOffset> offsets = zone(text, parts.group("zone")).getValidOffsets(local);
    if (offsets.size() != 1) {
      throw invalid(
          text,
          (offsets.isEmpty() ? "does not exist" : "occurs twice")
              + " because the clocks changed (use an offset such as +01:00 instead of the zone)");
    }
    return local.toEpochSecond(offsets.get(0));
  }

  private static long seconds(MatchResult amount) {
    ChronoUnit unit =
        switch (amount.group(2).charAt(0)) {
          case 'w' -> ChronoUnit.WEEKS;
          case 'd' -> ChronoUnit.DAYS;
          case 'h' -> ChronoUnit.HOURS;
          case 'm' -> ChronoUnit.MINUTES;
          default -> ChronoUnit.SECONDS;
        };
    return Long.parseLong(amount.group(1)) * unit.getDuration().toSeconds();
  }

  private static LocalDateTime localTime(String text, Matcher parts) {
    String month = parts.group("month").toLowerCase(Locale.ROOT);
    try {
      return LocalDate.of(
              Integer.parseInt(parts.group("year")),
              Character.isDigit(month.charAt(0))
                  ? Integer.parseInt(month)
                  : MONTHS.indexOf(month) + 1,
              Integer.parseInt(parts.group("day")))
          .atTime(LocalTime.parse(parts.group("time")));
    } catch (DateTimeException e) {
      throw invalid(text, "does not exist (expected a valid date and a 24-hour time)");
    }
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
