package bindery.console;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes lease data from status and log messages, for readers who may not see it.
 *
 * <p>It hides every IPv6 address and prefix, and every hex string of four or more octets, which
 * covers DUIDs, MAC addresses and remote-IDs. It cannot distinguish a client's address from a
 * server's, so it hides both. Events that quote rejected input can contain anything, so only their
 * name remains.
 */
final class LeaseDataMask {
  static final String HIDDEN = "[hidden]";

  private static final Pattern QUOTES_INPUT =
      Pattern.compile(
          "event=(feed_part_ignored|kea_lease_refused|kea_request_refused|row_\\w+|store_fault)\\b");

  // The key of a query, as the audit log prints it. A remote-ID can be as short as one octet.
  private static final Pattern QUERY_KEY = Pattern.compile("\\b(client|remote)=\\S+");

  // A word that could be an address or an identifier, with an optional prefix length.
  private static final Pattern CANDIDATE = Pattern.compile("[0-9A-Za-z:]{3,}+(?:/\\d{1,3})?");

  private static final Pattern HEX =
      Pattern.compile("\\p{XDigit}{2}(?::\\p{XDigit}{2}){3}|\\p{XDigit}{8}");

  // Counts and revisions stay readable. A DUID without letters starts with 0 or is longer.
  private static final Pattern NUMBER = Pattern.compile("[1-9]\\d{0,10}");

  private LeaseDataMask() {}

  static String apply(String message) {
    Matcher event = QUOTES_INPUT.matcher(message);
    if (event.lookingAt()) {
      return event.group() + " " + HIDDEN;
    }
    String withoutKeys = QUERY_KEY.matcher(message).replaceAll("$1=" + HIDDEN);
    return CANDIDATE.matcher(withoutKeys).replaceAll(LeaseDataMask::mask);
  }

  private static String mask(MatchResult match) {
    String word = match.group();
    String value = word.split("/", 2)[0];
    boolean isSensitive =
        value.contains("::") // an abbreviated IPv6 address
            || value.chars().filter(c -> c == ':').count() >= 7 // a full one
            || (HEX.matcher(value).find() && !NUMBER.matcher(value).matches());
    return isSensitive ? HIDDEN : word;
  }
}
