package bindery.lookup;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the times in text that was pasted from a ticket or a log.
 *
 * <p>It also finds incomplete times, and includes whatever looks like their zone. {@link
 * TimeParser} then refuses them, where a shorter match could be valid but mean another time.
 */
final class TimeFinder {
  private static final String MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)";
  private static final String SIGN = "[-+\u2013\u2212]";
  private static final String WORD_END = "(?!\\w|[:./]\\w|::|" + SIGN + "\\d)";
  private static final String CLOCK_OR_RANGE =
      TimeParser.CLOCK
          + "(?:[.,]\\d+)?(?:\\h*[ap]m\\b)?(?:\\h*(?:[-\u2013]|to)\\h*"
          + TimeParser.CLOCK
          + "(?!\\d))?";
  // The rest of "UTC +2h" or "GMT Daylight Time", which are not UTC.
  private static final String AFTER_UTC =
      anyOf(
          "\\h*" + SIGN + "\\h*\\d\\d?(?:[:.]?\\d+)?(?:[h/][a-z]*)?",
          "\\h+(?:daylight|standard|summer)");
  private static final String ZONE =
      // In a sentence, "z" is the Polish or Czech word for "from".
      "(?!\\h+(?-i:z|ut)\\h)\\h*"
          + anyOf(
              "Z",
              "(?:UTC?|GMT)" + optional(AFTER_UTC),
              // Within a log line, a number such as -1 is another field.
              SIGN + "(?:\\d\\d+(?:[:.]\\d+)?|\\d$)",
              "(?:Africa|America|Antarctica|Asia|Atlantic|Australia|Etc|Europe|Indian|Pacific)/[\\w/+-]+",
              "[a-z]+/[\\w/+-]+$",
              "(?-i:(?!GET|PUT|POST)[A-Z]{1,3}[KTZ])")
          + WORD_END;
  private static final String YEAR = "\\h+20\\d\\d" + WORD_END;
  private static final String DATE_WITH_YEAR =
      anyOf(
          "\\d{4}[-/]\\d\\d[-/]\\d\\d(?:T|\\h+)",
          TimeParser.WEEKDAY + "\\d\\d?[\\h/]+" + MONTH + "[\\h/]+\\d{4}[:\\h]+");
  private static final String DATE_WITHOUT_YEAR =
      TimeParser.WEEKDAY + anyOf(MONTH + "\\h+\\d\\d?", "\\d\\d?\\h+" + MONTH) + "\\h+";

  private static final Pattern TIME =
      Pattern.compile(
          "(?i)"
              + anyOf(
                  "\\b" + DATE_WITH_YEAR + CLOCK_OR_RANGE + optional(ZONE),
                  "\\b" + DATE_WITHOUT_YEAR + CLOCK_OR_RANGE + optional(YEAR, ZONE, YEAR),
                  "(?<![^\\h\"=(\\[,])" + CLOCK_OR_RANGE + anyOf(ZONE, WORD_END),
                  "(?<!\\S)@\\d{9,11}\\b",
                  // Unix seconds, as Squid and JSON logs have them
                  "(?<=^|\":\\h?)1\\d{9}\\.\\d+(?=[\\h,}])",
                  "(?<!\\S)" + TimeParser.AGO + "$",
                  // After more than one word, it may be a part of a sentence.
                  "(?<=^\\S{1,100}\\h{1,9}(?:at\\h)?)now$"));
  private static final Pattern DATE = Pattern.compile("(?<!\\S)\\d{4}-\\d\\d-\\d\\d(?!\\S)");
  private static final Pattern FRAGMENT =
      Pattern.compile("(?i)now|[\\d-]+|\\d\\d?:.*(?<!UTC|GMT|Z)");

  private TimeFinder() {}

  private static String anyOf(String... patterns) {
    return "(?:" + String.join("|", patterns) + ")";
  }

  private static String optional(String... patterns) {
    return "(?:" + String.join(")?(?:", patterns) + ")?";
  }

  /** Returns the times in their order. A date alone counts only if there is no other time. */
  static List<MatchResult> find(String text) {
    List<MatchResult> times = TIME.matcher(text).results().toList();
    return times.isEmpty() ? DATE.matcher(text).results().toList() : times;
  }

  /** Returns a found time in the notation of {@link TimeParser}. */
  static String text(MatchResult time) {
    return time.group().replaceFirst("^(\\d{10})\\.\\d+$", "@$1");
  }

  /** Returns true for a match such as "10:20", which can also be a part of a line's name. */
  static boolean isFragment(MatchResult time) {
    return FRAGMENT.matcher(time.group()).matches();
  }
}
