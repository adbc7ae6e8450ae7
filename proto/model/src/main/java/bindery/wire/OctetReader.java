package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Reads DHCPv6 fields from a region of a byte array, and never reads beyond the end of the region.
 *
 * <p>The array is not copied and must not change while it is read. Not thread-safe.
 */
public final class OctetReader {
  private final byte[] octets;
  private final int base;
  private final int end;
  private int position;

  private OctetReader(byte[] octets, int base, int position, int end) {
    this.octets = octets;
    this.base = base;
    this.position = position;
    this.end = end;
  }

  /**
   * Creates a reader for one message.
   *
   * @param offset the start of the message; offsets in errors are relative to it
   * @param length the size of the message in octets
   * @throws IndexOutOfBoundsException if the region is outside the array
   */
  public static OctetReader of(byte[] octets, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, octets.length);
    return new OctetReader(octets, offset, offset, offset + length);
  }

  /** Returns the number of unread octets. */
  public int remaining() {
    return end - position;
  }

  /** Returns the position relative to the start of the message. */
  public int offset() {
    return position - base;
  }

  /** Reads one octet, 0..255. */
  public int uint8(String name) throws MalformedMessageException {
    require(1, name);
    return octets[position++] & 0xff;
  }

  /** Reads 2 octets, 0..65535. */
  public int uint16(String name) throws MalformedMessageException {
    require(2, name);
    int value = (octets[position] & 0xff) << 8 | (octets[position + 1] & 0xff);
    position += 2;
    return value;
  }

  /** Reads 3 octets, 0..16777215. */
  public int uint24(String name) throws MalformedMessageException {
    require(3, name);
    int value =
        (octets[position] & 0xff) << 16
            | (octets[position + 1] & 0xff) << 8
            | (octets[position + 2] & 0xff);
    position += 3;
    return value;
  }

  /** Reads 4 octets, 0..4294967295. */
  public long uint32(String name) throws MalformedMessageException {
    require(4, name);
    long value =
        (octets[position] & 0xffL) << 24
            | (octets[position + 1] & 0xffL) << 16
            | (octets[position + 2] & 0xffL) << 8
            | (octets[position + 3] & 0xffL);
    position += 4;
    return value;
  }

  /** Reads an IPv6 address. */
  public Ipv6Address address(String name) throws MalformedMessageException {
    require(Ipv6Address.SIZE, name);
    Ipv6Address address = Ipv6Address.of(octets, position);
    position += Ipv6Address.SIZE;
    return address;
  }

  /** Reads the remaining octets as a DUID (RFC 8415 11.1). */
  public Duid duid(String name) throws MalformedMessageException {
    if (!Duid.isValidSize(remaining())) {
      throw new MalformedMessageException(
          offset(), "3..130 octets of " + name, formatOctets(remaining()));
    }
    return new Duid(rest());
  }

  /** Reads the remaining octets, if any. */
  public Bytes rest() {
    Bytes rest = Bytes.of(octets, position, remaining());
    position = end;
    return rest;
  }

  /** Reads the remaining octets as UTF-8, replacing invalid input with U+FFFD. */
  public String text() {
    String text = new String(octets, position, remaining(), StandardCharsets.UTF_8);
    position = end;
    return text;
  }

  /** Returns an independent reader for the remaining octets. */
  OctetReader copy() {
    return new OctetReader(octets, base, position, end);
  }

  /** Returns a reader for the next {@code size} octets and skips them. */
  OctetReader slice(int size, String name) throws MalformedMessageException {
    require(size, name);
    OctetReader slice = new OctetReader(octets, base, position, position + size);
    position += size;
    return slice;
  }

  void requireExactly(int size, String name) throws MalformedMessageException {
    if (remaining() != size) {
      throw new MalformedMessageException(
          offset(), formatOctets(size) + " of " + name, formatOctets(remaining()));
    }
  }

  void requireFirst(boolean isFirst, String name) throws MalformedMessageException {
    if (!isFirst) {
      throw new MalformedMessageException(offset(), "at most one " + name, "a second one");
    }
  }

  static String formatOctets(int count) {
    return count + (count == 1 ? " octet" : " octets");
  }

  private void require(int size, String name) throws MalformedMessageException {
    if (end - position < size) {
      throw new MalformedMessageException(
          offset(), formatOctets(size) + " of " + name, formatOctets(remaining()));
    }
  }
}
