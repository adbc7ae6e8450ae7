package bindery.kea.syntax;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.regex.Pattern;

/** Parses IPv6 prefixes as Kea does, ignoring any bits beyond the prefix length. */
public final class KeaPrefixParser {
  private static final Pattern LENGTH = Pattern.compile("\\+?0*[0-9]{1,3}");

  private KeaPrefixParser() {}

  /** A prefix and its address with the host bits, by which Kea distinguishes subnets. */
  public record Written(Ipv6Prefix prefix, Ipv6Address address) {}

  public static Ipv6Prefix parse(String text) {
    return parseWritten(text).prefix();
  }

  public static Written parseWritten(String text) {
    int slash = text.indexOf('/');
    String length = text.substring(slash + 1);
    if (slash < 0 || !LENGTH.matcher(length).matches()) {
      Ipv6Prefix prefix = Ipv6Prefix.parse(text); // throws with a helpful message
      return new Written(prefix, prefix.address());
    }
    Ipv6Address address = parseAddress(text.substring(0, slash));
    return new Written(of(address, Integer.parseInt(length)), address);
  }

  /** Parses an address, and ignores a zone such as {@code %eth0}. */
  public static Ipv6Address parseAddress(String text) {
    int zone = text.indexOf('%');
    return Ipv6Address.parse(zone < 0 ? text : text.substring(0, zone));
  }

  public static Ipv6Prefix of(Ipv6Address address, int length) {
    return new Ipv6Prefix(address.masked(length), length);
  }
}
