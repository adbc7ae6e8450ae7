package bindery.kea;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.regex.Pattern;

/** Parses IPv6 prefixes as Kea does, ignoring any bits beyond the prefix length. */
final class KeaPrefixParser {
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

  private KeaPrefixParser() {}

  static Ipv6Prefix parse(String text) {
    int slash = text.indexOf('/');
    String length = text.substring(slash + 1);
    return slash >= 0 && LENGTH.matcher(length).matches()
        ? of(Ipv6Address.parse(text.substring(0, slash)), Integer.parseInt(length))
        : Ipv6Prefix.parse(text); // throws with a helpful message
  }

  static Ipv6Prefix of(Ipv6Address address, int length) {
    return new Ipv6Prefix(address.masked(length), length);
  }
}
