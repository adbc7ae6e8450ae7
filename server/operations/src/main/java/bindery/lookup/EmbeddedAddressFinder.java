package bindery.lookup;

import bindery.model.Ipv6Address;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds an IPv6 address in text that was pasted from a ticket or a log. */
final class EmbeddedAddressFinder {
  // Abuse reports put brackets around separators, so that mail programs create no link.
  private static final Pattern DEFANGED = Pattern.compile("[\\[({](::?|\\.)[\\])}]");
  private static final Pattern REVERSE_NAME =
      Pattern.compile("(?i)((?:\\p{XDigit}\\.){32})ip6\\.arpa");
  // Starts at a word, so that the end of a label such as "IPv6:" is not taken for a group.
  private static final Pattern CANDIDATE = Pattern.compile("(?<!\\p{Alnum})[\\p{XDigit}:]{3,}+");
  // MAC addresses, DUIDs and port numbers have only short groups.
  private static final Pattern ONLY_IN_ADDRESS = Pattern.compile("::|\\p{XDigit}{3}");
  private static final Pattern PORT = Pattern.compile(":\\d*$");

  private EmbeddedAddressFinder() {}

  /** Returns the first address in the text. */
  static Optional<Ipv6Address> find(String pasted) {
    String text = DEFANGED.matcher(pasted).replaceAll("$1").replaceAll("(?i)%3a", ":");
    Matcher name = REVERSE_NAME.matcher(text);
    if (name.find()) {
      String digits = new StringBuilder(name.group(1).replace(".", "")).reverse().toString();
      return parse(digits.replaceAll("(.{4})(?!$)", "$1:"));
    }
    return CANDIDATE
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(word -> ONLY_IN_ADDRESS.matcher(word).find())
        .map(word -> word.replaceFirst("^:(?!:)", ""))
        .flatMap(word -> parse(word).or(() -> parse(PORT.matcher(word).replaceFirst(""))).stream())
        .findFirst();
  }

  private static Optional<Ipv6Address> parse(String text) {
    try {
      return Optional.of(Ipv6Address.parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
