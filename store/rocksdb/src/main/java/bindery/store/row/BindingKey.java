package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;

/**
 * Identifies a binding by link and client DUID. Sorts in the same order as the keys on disk.
 *
 * @param link unsigned link id; 0 if unknown
 */
public record BindingKey(int link, Duid client) implements Comparable<BindingKey> {
  public static final int LINK_SIZE = 4;

  public static final int SIZE_MAX = LINK_SIZE + Duid.SIZE_MAX;

  /**
   * Parses a link id (4 bytes) and a DUID from {@code offset} to the end of the array.
   *
   * @throws StoreException if the DUID is invalid
   */
  public static BindingKey parse(byte[] bytes, int offset) {
    return parse(bytes, offset, bytes.length);
  }

  static BindingKey parse(byte[] bytes, int offset, int end) {
    int size = end - offset - LINK_SIZE;
    if (!Duid.isValidSize(size)) {
      throw Keys.corrupt("binding key", bytes, "a 4-byte link id and a DUID of 3..130 octets");
    }
    return new BindingKey(
        BigEndian.getInt(bytes, offset), new Duid(Bytes.of(bytes, offset + LINK_SIZE, size)));
  }

  public byte[] toBytes() {
    byte[] bytes = new byte[encodedSize()];
    copyTo(bytes, 0);
    return bytes;
  }

  int encodedSize() {
    return LINK_SIZE + client.octets().size();
  }

  /** Writes the link id (4 bytes) and the DUID, and returns the offset after them. */
  int copyTo(byte[] target, int offset) {
    BigEndian.putInt(target, offset, link);
    return client.octets().copyTo(target, offset + LINK_SIZE);
  }

  @Override
  public int compareTo(BindingKey other) {
    int byLink = Integer.compareUnsigned(link, other.link);
    return byLink != 0 ? byLink : client.compareTo(other.client);
  }

  @Override
  public String toString() {
    return "client " + client + " on link " + Integer.toUnsignedString(link);
  }
}
