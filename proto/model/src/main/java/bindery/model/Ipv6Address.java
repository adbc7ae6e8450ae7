package bindery.model;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Holds an IPv6 address as two 64-bit halves, ordered as an unsigned 128-bit number.
 *
 * @param high the first 8 octets in network order
 * @param low the last 8 octets in network order
 */
public record Ipv6Address(long high, long low) implements Comparable<Ipv6Address> {
  /** The number of octets of an address. */
  public static final int SIZE = 16;

  /** The unspecified address, {@code ::}. */
  public static final Ipv6Address UNSPECIFIED = new Ipv6Address(0, 0);

  /** Reads 16 octets from {@code offset}. */
  public static Ipv6Address of(byte[] octets, int offset) {
    return new Ipv6Address(readLong(octets, offset), readLong(octets, offset + 8));
  }

  /**
   * Reads 16 octets.
   *
   * @throws IllegalArgumentException if there are not exactly 16
   */
  public static Ipv6Address of(byte[] octets) {
    if (octets.length != SIZE) {
      throw new IllegalArgumentException(
          "invalid IPv6 address length " + octets.length + " (expected 16 octets)");
    }
    return of(octets, 0);
  }

  /**
   * Parses the text form of RFC 4291 2.2, without zone or brackets. Never queries DNS.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Ipv6Address parse(String text) {
    Ipv6Address plain = parseHexGroups(text);
    if (plain != null) {
      return plain;
    }
    boolean isLiteral =
        text.indexOf(':') >= 0
            && text.chars()
                .allMatch(c -> c == ':' || c == '.' || (c < 128 && Character.digit(c, 16) >= 0));
    if (isLiteral) {
      try {
        InetAddress parsed = InetAddress.getByName(text);
        byte[] octets = parsed.getAddress();
        if (parsed instanceof Inet6Address) {
          return of(octets, 0);
        }
        // The JDK turns ::ffff:a.b.c.d into an IPv4 address.
        return new Ipv6Address(0, 0xffff_0000_0000L | readInt(octets, 0));
      } catch (UnknownHostException e) {
        throw notAnAddress(text, e);
      }
    }
    throw notAnAddress(text, null);
  }

  /**
   * Parses groups of one to four hexadecimal digits, several times faster than the JDK. Returns
   * null for any other text, valid or not.
   */
  private static @Nullable Ipv6Address parseHexGroups(String text) {
    byte[] octets = new byte[SIZE];
    int length = text.length();
    int size = 0;
    int gap = text.startsWith("::") ? 0 : -1; // the number of octets before "::"
    int index = gap == 0 ? 2 : 0;
    while (index < length) {
      int start = index;
      int group = 0;
      for (; index < length; index++) {
        int digit = HexDigits.value(text.charAt(index));
        if (digit < 0) {
          break;
        }
        group = group << 4 | digit;
      }
      if (index == start || index - start > 4 || size == SIZE) {
        return null;
      }
      octets[size++] = (byte) (group >> 8);
      octets[size++] = (byte) group;
      if (index < length) {
        if (text.charAt(index++) != ':' || index == length) {
          return null;
        }
        if (gap < 0 && text.charAt(index) == ':') {
          gap = size;
          index++;
        }
      }
    }
    if ((gap < 0) != (size == SIZE)) {
      return null;
    }
    if (gap >= 0) {
      System.arraycopy(octets, gap, octets, gap + SIZE - size, size - gap);
      Arrays.fill(octets, gap, gap + SIZE - size, (byte) 0);
    }
    return of(octets, 0);
  }

  private static IllegalArgumentException notAnAddress(String text, @Nullable Throwable cause) {
    int zone = text.indexOf('%');
    String expected =
        zone > 0 ? text.substring(0, zone) + ", without an interface" : "for example 2001:db8::1";
    return new IllegalArgumentException(
        "not an IPv6 address: \"" + text + "\" (expected " + expected + ")", cause);
  }

  /**
   * Writes the 16 octets to {@code target} at {@code offset}, and returns the offset after them.
   */
  public int copyTo(byte[] target, int offset) {
    writeLong(target, offset, high);
    writeLong(target, offset + 8, low);
    return offset + SIZE;
  }

  /** Returns the 16 octets in a new array. */
  public byte[] toArray() {
    byte[] octets = new byte[SIZE];
    copyTo(octets, 0);
    return octets;
  }

  /** Returns whether this is {@code ::}. */
  public boolean isUnspecified() {
    return (high | low) == 0;
  }

  /** Returns whether this is a link-local unicast address, fe80::/10. */
  public boolean isLinkLocal() {
    return high >>> 54 == 0xfe80 >>> 6;
  }

  /** Returns whether this is a multicast address, ff00::/8. */
  public boolean isMulticast() {
    return high >>> 56 == 0xff;
  }

  /** Returns this address with all but the first {@code length} (0..128) bits cleared. */
  public Ipv6Address masked(int length) {
    long highMask = length >= 64 ? -1L : length == 0 ? 0 : -1L << (64 - length);
    long lowMask = length >= 128 ? -1L : length <= 64 ? 0 : -1L << (128 - length);
    boolean isUnchanged = (high & highMask) == high && (low & lowMask) == low;
    return isUnchanged ? this : new Ipv6Address(high & highMask, low & lowMask);
  }

  private static long readLong(byte[] octets, int offset) {
    return readInt(octets, offset) << 32 | readInt(octets, offset + 4);
  }

  private static long readInt(byte[] octets, int offset) {
    return (octets[offset] & 0xffL) << 24
        | (octets[offset + 1] & 0xffL) << 16
        | (octets[offset + 2] & 0xffL) << 8
        | (octets[offset + 3] & 0xffL);
  }

  private static void writeLong(byte[] target, int offset, long value) {
    for (int i = 0; i < 8; i++) {
      target[offset + i] = (byte) (value >>> (56 - 8 * i));
    }
  }

  @Override
  public int compareTo(Ipv6Address other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof Ipv6Address that && high == that.high && low == that.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }

  /** Returns the canonical text form (RFC 5952). */
  @Override
  public String toString() {
    int[] groups = new int[8];
    for (int i = 0; i < 8; i++) {
      groups[i] = (int) ((i < 4 ? high : low) >>> (48 - 16 * (i % 4))) & 0xffff;
    }
    int runStart = -1;
    int runLength = 1; // a single zero group is not shortened
    for (int i = 0; i < 8; i++) {
      int end = i;
      while (end < 8 && groups[end] == 0) {
        end++;
      }
      if (end - i > runLength) {
        runStart = i;
        runLength = end - i;
      }
    }
    StringBuilder text = new StringBuilder(39);
    for (int i = 0; i < 8; i++) {
      if (i == runStart) {
        text.append("::");
        i += runLength - 1;
      } else {
        if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
          text.append(':');
        }
        text.append(Integer.toHexString(groups[i]));
      }
    }
    return text.toString();
  }
}
