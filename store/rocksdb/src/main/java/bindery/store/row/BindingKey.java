package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import java.util.Arrays;

/**
 * Identifies a binding by link and client DUID. Sorts in the same order as the keys on disk.
 *
 * <p>A client usually has one binding on a link, its primary one. It has another for each further
 * line, and for its registered addresses. Their keys pad the DUID to its maximum size, so that the
 * length of a key shows its form and a client's bindings stay together:
 *
 * <pre>
 * binding-key = link(4) client
 *             / link(4) client padding size(1) part(8)      ; 143 bytes
 * </pre>
 *
 * @param link unsigned link id; 0 if unknown
 * @param part 0 for the primary binding, negative for registered addresses, otherwise positive
 */
public record BindingKey(int link, Duid client, long part) implements Comparable<BindingKey> {
  public static final int LINK_SIZE = 4;
  private static final int CLIENT_SIZE_OFFSET = LINK_SIZE + Duid.SIZE_MAX;
  private static final int PART_OFFSET = CLIENT_SIZE_OFFSET + 1;
  public static final int SIZE_MAX = PART_OFFSET + Long.BYTES;

  /** Creates the key of a primary binding. */
  public BindingKey(int link, Duid client) {
    this(link, client, 0);
  }

  /** Returns the key of the same client's binding for the line with this hash. */
  public BindingKey forLine(long lineHash, boolean isRegistered) {
    return new BindingKey(link, client, (lineHash >>> 1) | 1 | (isRegistered ? Long.MIN_VALUE : 0));
  }

  public BindingKey primary() {
    return isPrimary() ? this : new BindingKey(link, client);
  }

  public boolean isPrimary() {
    return part == 0;
  }

  /** Returns true if the binding holds registered addresses, which leasequery omits. */
  public boolean isRegistered() {
    return part < 0;
  }

  /**
   * Parses a key from {@code offset} to the end of the array.
   *
   * @throws StoreException if the DUID is invalid
   */
  public static BindingKey parse(byte[] bytes, int offset) {
    return parse(bytes, offset, bytes.length);
  }

  static BindingKey parse(byte[] bytes, int offset, int end) {
    boolean hasPart = end - offset == SIZE_MAX;
    int size = hasPart ? bytes[offset + CLIENT_SIZE_OFFSET] & 0xff : end - offset - LINK_SIZE;
    long part = hasPart ? BigEndian.getLong(bytes, offset + PART_OFFSET) : 0;
    if (!Duid.isValidSize(size) || (hasPart && part == 0)) {
      throw Keys.corrupt("binding key", bytes, "a 4-byte link id and a DUID of 3..130 octets");
    }
    return new BindingKey(
        BigEndian.getInt(bytes, offset), new Duid(Bytes.of(bytes, offset + LINK_SIZE, size)), part);
  }

  public byte[] toBytes() {
    byte[] bytes = new byte[encodedSize()];
    copyTo(bytes, 0);
    return bytes;
  }

  int encodedSize() {
    return isPrimary() ? LINK_SIZE + client.octets().size() : SIZE_MAX;
  }

  /** Writes the key over zero bytes, and returns the offset after it. */
  int copyTo(byte[] target, int offset) {
    BigEndian.putInt(target, offset, link);
    int end = client.octets().copyTo(target, offset + LINK_SIZE);
    if (isPrimary()) {
      return end;
    }
    target[offset + CLIENT_SIZE_OFFSET] = (byte) client.octets().size();
    BigEndian.putLong(target, offset + PART_OFFSET, part);
    return offset + SIZE_MAX;
  }

  @Override
  public int compareTo(BindingKey other) {
    if (!isPrimary() || !other.isPrimary()) {
      return Arrays.compareUnsigned(toBytes(), other.toBytes());
    }
    int byLink = Integer.compareUnsigned(link, other.link);
    return byLink != 0 ? byLink : client.compareTo(other.client);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof BindingKey that
        && link == that.link
        && part == that.part
        && client.equals(that.client);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * link + client.hashCode()) + Long.hashCode(part);
  }

  @Override
  public String toString() {
    return "client " + client + " on link " + Integer.toUnsignedString(link);
  }
}
