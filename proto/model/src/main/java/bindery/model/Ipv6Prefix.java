package bindery.model;

import java.util.regex.Pattern;

/**
 * Holds an IPv6 prefix as an address and a length.
 *
 * @param address has no bit set beyond {@code length}
 * @param length 0..128
 */
public record Ipv6Prefix(Ipv6Address address, int length) implements Comparable<Ipv6Prefix> {
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

  /**
   * Checks length and boundary.
   *
   * @throws IllegalArgumentException if the length is outside 0..128 or a bit beyond it is set
   */
  public Ipv6Prefix {
    if (length < 0 || length > 128) {
      throw new IllegalArgumentException("invalid prefix length " + length + " (expected 0..128)");
    }
    if (!address.masked(length).equals(address)) {
      throw new IllegalArgumentException(
          "prefix "
              + address
              + "/"
              + length
              + " has bits set beyond its length (expected "
              + address.masked(length)
              + "/"
              + length
              + ")");
    }
  }

  /**
   * Parses {@code ADDRESS/LENGTH}.
   *
   * @throws IllegalArgumentException if the text is malformed, or bits beyond the length are set
   */
  public static Ipv6Prefix parse(String text) {
    int slash = text.indexOf('/');
    String length = text.substring(slash + 1);
    if (slash < 0 || !LENGTH.matcher(length).matches()) {
      throw new IllegalArgumentException(
          "not an IPv6 prefix: \"" + text + "\" (expected for example 2001:db8::/56)");
    }
    return new Ipv6Prefix(Ipv6Address.parse(text.substring(0, slash)), Integer.parseInt(length));
  }

  /** Returns whether the address lies within this prefix. */
  public boolean contains(Ipv6Address other) {
    return other.masked(length).equals(address);
  }

  /** Returns whether all of {@code other} lies within this prefix. */
  public boolean contains(Ipv6Prefix other) {
    return other.length >= length && contains(other.address);
  }

  @Override
  public int compareTo(Ipv6Prefix other) {
    int byAddress = address.compareTo(other.address);
    return byAddress != 0 ? byAddress : Integer.compare(length, other.length);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof Ipv6Prefix that
        && length == that.length
        && address.equals(that.address);
  }

  @Override
  public int hashCode() {
    return 31 * address.hashCode() + length;
  }

  @Override
  public String toString() {
    return address + "/" + length;
  }
}
