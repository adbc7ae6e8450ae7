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
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the times of a history request. It never guesses a zone, because an error of one hour can
 * name the wrong subscriber.
 */
final class TimeParser {
  static final String CLOCK = "\\d\\d?:\\d\\d(?::\\d\\d)?";
  private static final String TIME =
      "(?<time>" + CLOCK + ")(?:(?<=:\\d\\d:\\d\\d)[.,]\\d+)?(?:\\h*(?<half>[ap]m)\\b)?";
  private static final String ZONE_AND_COMMENT = "\\h*(?<zone>[^\\h(]{0,64})(?:\\h*\\([^()]*\\))?";
  private static final String ZONE_AND_YEAR = "\\h+(?<zone>\\H{1,64})\\h+(?<year>\\d{4})";
  private static final String MONTH_AND_DAY = "(?<month>[a-z]{3})\\h+(?<day>\\d\\d?)\\h+";
  private static final String DAY_AND_MONTH = "(?<day>\\d\\d?)\\h+(?<month>[a-z]{3})\\h+";
  static final String WEEKDAY = "(?:(?:mon|tue|wed|thu|fri|sat|sun),?\\h*)?";
  private static final List<Pattern> FORMATS =
      Stream.of(
              // ISO 8601, and nginx's error log
              "(?<year>\\d{4})[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)(?:T|\\h+)"
                  + TIME
                  + ZONE_AND_COMMENT,
              // E-mail (RFC 5322 3.3)
              "(?:date:\\h*)?"
                  + WEEKDAY
                  + DAY_AND_MONTH
                  + "(?<year>\\d{4})\\h+"
                  + TIME
                  + ZONE_AND_COMMENT,
              // The Common Log Format
              "(?<day>\\d\\d?)/(?<month>[a-z]{3})/(?<year>\\d{4})[:\\h]" + TIME + ZONE_AND_COMMENT,
              // Apache's error log
              WEEKDAY + MONTH_AND_DAY + TIME + "\\h+(?<year>\\d{4})" + ZONE_AND_COMMENT,
              // date(1), in the C and English locales
              WEEKDAY + MONTH_AND_DAY + TIME + ZONE_AND_YEAR,
              WEEKDAY + DAY_AND_MONTH + TIME + ZONE_AND_YEAR)
          .map(format -> Pattern.compile("(?i)" + format))
          .toList();
  private static final Pattern WITHOUT_YEAR =
      Pattern.compile(
          "(?i)" + WEEKDAY + "(?:[a-z]{3}\\h+\\d+|\\d+\\h+[a-z]{3})\\h+" + TIME + ZONE_AND_COMMENT);
  private static final Pattern RANGE =
      Pattern.compile(
          "(?i)(?<date>.+?[T\\h])(?<start>"
              + CLOCK
              + ")(?<dash>\\h*(?:[-\u2013]|to)\\h*)(?<end>"
              + CLOCK
              + ")"
              + ZONE_AND_COMMENT);
  private static final List<String> MONTHS =
      List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
  private static final Pattern AMOUNT =
      Pattern.compile("(\\d{1,9})\\h*((?:second|sec|minute|min|hour|hr|day|week)s?|[smhdw])\\h*");
  static final Pattern AGO = Pattern.compile("(?:" + AMOUNT + "){1,5}ago");
  private static final int LENGTH_MAX = 200;
  private static final Pattern UNIX_SECONDS = Pattern.compile("@\\d{1,11}");

  // These have one meaning in the output of date(1), unlike CST, IST or PST. In other formats they
  // are refused, because people also write CET or EST when they mean summer time.
  private static final Map<Integer, List<String>> ABBREVIATIONS_BY_HOURS =
      Map.ofEntries(
          Map.entry(-7, List.of("MST", "PDT")),
          Map.entry(-6, List.of("MDT")),
          Map.entry(-5, List.of("EST")),
          Map.entry(-4, List.of("EDT")),
          Map.entry(0, List.of("WET")),
          Map.entry(1, List.of("BST", "CET", "WEST")),
          Map.entry(2, List.of("CEST", "EET", "SAST")),
          Map.entry(3, List.of("EEST", "MSK")),
          Map.entry(8, List.of("AWST", "HKT")),
          Map.entry(9, List.of("JST", "KST")),
          Map.entry(10, List.of("AEST")),
          Map.entry(11, List.of("AEDT")),
          Map.entry(12, List.of("NZST")),
          Map.entry(13, List.of("NZDT")));
  private static final int OFFSET_SECONDS_MIN = -12 * 3_600;
  private static final int OFFSET_SECONDS_MAX = 14 * 3_600;
  private static final Pattern ZONE =
      Pattern.compile("(?i)Z|(UTC|GMT)?[+-]\\d\\d?(:?\\d\\d)?|UTC?|GMT|(?<region>\\w+/.+)");

  private static final String EXAMPLES =
      "for example 2026-03-17T14:00Z, \"2026-03-17 14:00 +01:00\", \"2026-03-17 14:00"
          + " Europe/Berlin\", \"2 hours ago\", @1773756000, now, or the date of an e-mail or a web server's log";

  /** The seconds that a typed time covers, counted from 1970. Both ends are inclusive. */
  record Span(long first, long last) {
    static Span ofSecond(long second) {
      return new Span(second, second);
    }
  }

  private TimeParser() {}

  /**
   * Parses a second, a whole minute, or a range within one day.
   *
   * @throws LookupException if the text is invalid or ambiguous
   */
  static Span parse(String typed, long now) {
    String text = IdentifierText.strip(typed).replaceFirst("^\\[(.*)]$", "$1");
    if (text.length() > LENGTH_MAX) {
      throw invalid(text, "is too long (expected " + EXAMPLES + ")");
    }
    if (AGO.matcher(text).matches()) {
      return Span.ofSecond(
          now - AMOUNT.matcher(text).results().mapToLong(TimeParser::seconds).sum());
    }
    if (text.equalsIgnoreCase("now")) {
      return Span.ofSecond(now);
    }
    if (UNIX_SECONDS.matcher(text).matches()) {
      return Span.ofSecond(Long.parseLong(text.substring(1)));
    }
    Matcher range = RANGE.matcher(text);
    return range.matches() && !endsWithOffset(text, range)
        ? parseRange(text, range)
        : parseDateTime(text);
  }

  /** Returns whether the second half of "04:00-05:00" can only be meant as an offset from UTC. */
  private static boolean endsWithOffset(String text, Matcher range) {
    String start = range.group("start");
    String end = range.group("end");
    String dash = range.group("dash");
    if (!range.group("zone").isEmpty() || !dash.endsWith("-") || hasSeconds(end)) {
      return false;
    }
    if (dash.length() > 1) {
      return true;
    }
    // Programs print seconds (RFC 3339) or a T (ISO 8601), but people also type ranges after a T.
    boolean isIso = range.group("date").toUpperCase(Locale.ROOT).endsWith("T");
    return -clock(text, end).toSecondOfDay() >= OFFSET_SECONDS_MIN
        && (hasSeconds(start) || (isIso && !clock(text, end).isAfter(clock(text, start))));
  }

  private static Span parseRange(String text, Matcher range) {
    String start = range.group("date") + range.group("start");
    String end = range.group("end");
    String zone = range.group("zone");
    if (zone.isEmpty()) {
      throw invalid(
          text,
          "could be a range without a zone (write \"%s-%s UTC\" for a range, or \"%s -%s\" for an offset from UTC)"
              .formatted(start, end, start, end));
    }
    if (range.group("dash").matches("\\h+-")) {
      throw invalid(
          text,
          "has both an offset and a zone (remove the zone, or for a range the space before the hyphen)");
    }
    Span span =
        new Span(
            parseDateTime(start + " " + zone).first(),
            parseDateTime(range.group("date") + end + " " + zone).last());
    if (span.first() > span.last()) {
      throw invalid(
          text,
          "ends before it starts (for a range past midnight, give its start and end separately)");
    }
    return span;
  }

  private static Span parseDateTime(String text) {
    Matcher parts =
        FORMATS.stream()
            .map(format -> format.matcher(text))
            .filter(Matcher::matches)
            .findFirst()
            .orElse(null);
    if (parts == null) {
      throw invalid(
          text,
          WITHOUT_YEAR.matcher(text).matches()
              ? "has no year (expected a year and a zone, for example \"Mar 17 14:00:00 2026 UTC\")"
              : "is not a date with a time and a zone (expected " + EXAMPLES + ")");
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
    List<ZoneOffset> offsets = zone(text, zoneName(parts)).getValidOffsets(local);
    if (offsets.size() != 1) {
      throw invalid(
          text,
          (offsets.isEmpty() ? "does not exist" : "occurs twice")
              + " because the clocks changed (use an offset such as +01:00 instead of the zone)");
    }
    int offset = offsets.get(0).getTotalSeconds();
    if (offset < OFFSET_SECONDS_MIN || offset > OFFSET_SECONDS_MAX) {
      throw invalid(
          text,
          "has an offset that no zone has (expected -12:00 to +14:00, or a range such as 14:00-15:00 UTC)");
    }
    long first = local.toEpochSecond(offsets.get(0));
    return new Span(first, hasSeconds(parts.group("time")) ? first : first + 59);
  }

  private static boolean hasSeconds(String clock) {
    return clock.indexOf(':') != clock.lastIndexOf(':');
  }

  private static LocalTime clock(String text, String clock) {
    try {
      return LocalTime.parse(clock.indexOf(':') == 1 ? "0" + clock : clock);
    } catch (DateTimeException e) {
      throw invalid(text, "does not exist (expected a time from 00:00 to 23:59:59)");
    }
  }

  private static LocalTime timeOfDay(String text, Matcher parts) {
    LocalTime time = clock(text, parts.group("time"));
    String half = parts.group("half");
    if (half == null) {
      return time;
    }
    if (time.getHour() < 1 || time.getHour() > 12) {
      throw invalid(text, "does not exist (expected an hour from 1 to 12 before AM or PM)");
    }
    return time.withHour(time.getHour() % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0));
  }

  private static String zoneName(Matcher parts) {
    String name = parts.group("zone");
    boolean isDateOutput = parts.start("zone") < parts.start("year");
    return ABBREVIATIONS_BY_HOURS.entrySet().stream()
        .filter(names -> isDateOutput && names.getValue().contains(name))
        .map(names -> ZoneOffset.ofHours(names.getKey()).getId())
        .findFirst()
        .orElse(name);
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
          .atTime(timeOfDay(text, parts));
    } catch (DateTimeException e) {
      throw invalid(text, "does not exist (expected a valid date)");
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
