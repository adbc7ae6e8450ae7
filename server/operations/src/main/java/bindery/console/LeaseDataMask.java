package bindery.console;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes lease data from status and log messages, for readers who may not see it.
 *
 * <p>Every word is hidden unless it is a name, a number, a time or an IPv4 address, so a new way to
 * print an identifier needs no change here. That includes the IPv6 addresses of servers, which look
 * like those of clients. A client's own text looks like names, so a message must put it in double
 * quotes, which are hidden with their content. Events that repeat rejected input can contain
 * anything, so only their name remains.
 *
 * <p>The mask works on finished text because members report problems as text.
 */
final class LeaseDataMask {
  static final String HIDDEN = "[hidden]";

  private static final Pattern QUOTES_INPUT =
      Pattern.compile(
          "event=(feed_part_ignored|kea_lease_refused|kea_request_refused|row_\\w+|store_fault)\\b");

  // A setting of Kea in a remedy, such as "role": "backup". Its value, or the first one of a list,
  // is checked like any word.
  private static final String SETTING = "(\"[a-z-]+\": (?:\\[ )?)(?:\"([^\"\\\\]*)\")?";

  // A setting, a quotation or a word. A quotation lacks its end if the message was truncated.
  private static final Pattern TOKEN =
      Pattern.compile(SETTING + "|\"(?:\\\\.|[^\"])*+\"?|[^\\s,;()\\[\\]{}='\"]+");

  // Two colons are the end of an IPv6 address.
  private static final Pattern FINAL_PUNCTUATION = Pattern.compile("(?:(?<!:):|[.?!]{1,3})$");

  private static final String PORT = "(?::\\d{1,5})?";
  private static final String NAME_CHARACTER = "[\\p{L}\\d_./#*@+~<>|%-]";

  private static final List<Pattern> NUMBERS =
      List.of(
          // A count or a range. A DUID without letters starts with 0 or is longer.
          Pattern.compile("[-+]?(?:[1-9]\\d{0,10}|\\d{1,3})(?:[-/.]\\d{1,3})?"),
          // A date or a time.
          Pattern.compile("\\d{4}-\\d\\d-\\d\\d(?:T[\\d:.]{5,18}Z)?"),
          // An IPv4 address or a version, or the port after an IPv6 address in brackets.
          Pattern.compile("(?:\\d{1,3}(?:\\.\\d{1,3}){2,3}(?:/\\d\\d?)?)?" + PORT));

  // Also a number with a unit, a path or a URL. A remote-ID has digits before its colon.
  private static final Pattern NAME =
      Pattern.compile(
          NAME_CHARACTER
              + "+|(?:https?://|\\p{L})"
              + NAME_CHARACTER
              + "*"
              + PORT
              + "(?:/[\\w/]*)?");

  // Hex that would pass as a name: four octets within it, or three if it has nothing else.
  private static final Pattern HEX =
      Pattern.compile("\\p{XDigit}{8}|^(?:0x)?[\\p{XDigit}./-]{6,}$");

  // The name of a file can have a date or a serial number, and no identifier begins like it.
  private static final Pattern PATH = Pattern.compile("/\\p{L}[^/]*/");

  private LeaseDataMask() {}

  static String apply(String message) {
    Matcher event = QUOTES_INPUT.matcher(message);
    if (event.lookingAt()) {
      return event.group() + " " + HIDDEN;
    }
    return TOKEN.matcher(message).replaceAll(LeaseDataMask::mask);
  }

  private static String mask(MatchResult match) {
    String text = match.group();
    if (match.group(1) != null) {
      return match.group(2) == null || isPublic(match.group(2)) ? text : match.group(1) + HIDDEN;
    }
    String word = FINAL_PUNCTUATION.matcher(text).replaceFirst("");
    if (isPublic(word)) {
      return text;
    }
    return word.startsWith("\"") ? HIDDEN : HIDDEN + text.substring(word.length());
  }

  private static boolean isPublic(String word) {
    return NUMBERS.stream().anyMatch(number -> number.matcher(word).matches())
        || (NAME.matcher(word).matches()
            && (PATH.matcher(word).lookingAt() || !HEX.matcher(word).find()));
  }
}
