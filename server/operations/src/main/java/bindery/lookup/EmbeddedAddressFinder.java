package bindery.lookup;

import bindery.model.Ipv6Prefix;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the distinct addresses in text that was pasted from a ticket or a log. */
final class EmbeddedAddressFinder {
  // Abuse reports put brackets around separators, so that mail programs create no link.
  private static final Pattern DEFANGED = Pattern.compile("[\\[({](::?|\\.)[\\])}]");
  private static final Pattern REVERSE_NAME =
      Pattern.compile("(?i)((?:\\p{XDigit}\\.){32})ip6\\.arpa");
  // A whole word that starts like a unicast address, unlike a MAC address or a name in C++.
  // A masked address, such as 2001:db8::****, is not the address 2001:db8::.
  private static final Pattern IPV6 =
      Pattern.compile(
          "(?i)(?<!\\p{Alnum})(?:[23f]\\p{XDigit}{3}:[\\p{XDigit}:]++|::1)"
              + "(?!\\p{Alnum}|\\.\\d+\\.\\d|(?<=::)\\*)(?:/(?:12[0-8]|1[01]\\d|\\d\\d?)\\b)?");
  private static final Pattern PORT = Pattern.compile(":\\d*$");
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
  // Skips version numbers, such as Chrome/120.0.0.0, libssh-0.9.6.1 and rv:1.9.2.13.
  private static final Pattern IPV4 =
      Pattern.compile(
          "(?i)(?<![\\w.]|\\w/|[a-z]-|rv:|version\\W{1,4})(?:"
              + OCTET
              + "(?:\\."
              + OCTET
              + "){3}"
              + "|::ffff(?::\\p{XDigit}{1,4}){2})(?!\\.?\\w)");

  private EmbeddedAddressFinder() {}

  /** Returns the IPv6 addresses and prefixes, except for IPv4-mapped ones. */
  static List<String> ipv6(String pasted) {
    return IPV6.matcher(decode(pasted))
        .results()
        .flatMap(word -> parse(word.group()).stream())
        .map(found -> found.length() == 128 ? found.address().toString() : found.toString())
        .distinct()
        .toList();
  }

  static List<String> ipv4(String pasted) {
    return IPV4.matcher(decode(pasted)).results().map(MatchResult::group).distinct().toList();
  }

  private static String decode(String pasted) {
    return REVERSE_NAME
        .matcher(DEFANGED.matcher(pasted).replaceAll("$1").replaceAll("(?i)%3a", ":"))
        .replaceAll(
            name ->
                new StringBuilder(name.group(1).replace(".", ""))
                    .reverse()
                    .toString()
                    .replaceAll("(.{4})(?!$)", "$1:"));
  }

  private static Optional<Ipv6Prefix> parse(String word) {
    return SearchKeyParser.findPrefix(word)
        .or(() -> SearchKeyParser.findPrefix(PORT.matcher(word).replaceFirst("")));
  }
}
