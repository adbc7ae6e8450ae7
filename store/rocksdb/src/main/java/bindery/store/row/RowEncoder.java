package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Arrays;
import java.util.Collection;

/**
 * Writes big-endian numbers, varints and bytes to a growing buffer. Not thread-safe; {@link #clear}
 * keeps the buffer for reuse.
 */
public final class RowEncoder {
  private byte[] buffer;
  private int size;

  public RowEncoder(int capacity) {
    buffer = new byte[capacity];
  }

  public void clear() {
    size = 0;
  }

  public void clear(int retainedMax) {
    size = 0;
    if (buffer.length > retainedMax) {
      buffer = new byte[retainedMax];
    }
  }

  public int size() {
    return size;
  }

  public byte[] toArray() {
    return Arrays.copyOf(buffer, size);
  }

  /** Returns the backing array, which is valid until the next write. */
  public byte[] array() {
    return buffer;
  }

  // Reserves space and returns its offset. May replace the array, so call it before reading that
  // field.
  private int grow(int count) {
    int offset = size;
    if (buffer.length - size < count) {
      buffer = Arrays.copyOf(buffer, Math.max(Math.addExact(size, count), buffer.length * 2));
    }
    size += count;
    return offset;
  }

  @CanIgnoreReturnValue
  public RowEncoder u8(int value) {
    int offset = grow(1);
    buffer[offset] = (byte) value;
    return this;
  }

  @CanIgnoreReturnValue
  public RowEncoder u16(int value) {
    int offset = grow(2);
    buffer[offset] = (byte) (value >>> 8);
    buffer[offset + 1] = (byte) value;
    return this;
  }

  /** Writes the low four bytes. */
  @CanIgnoreReturnValue
  public RowEncoder u32(long value) {
    int offset = grow(4);
    BigEndian.putInt(buffer, offset, (int) value);
    return this;
  }

  @CanIgnoreReturnValue
  public RowEncoder u64(long value) {
    int offset = grow(8);
    BigEndian.putLong(buffer, offset, value);
    return this;
  }

  @CanIgnoreReturnValue
  public RowEncoder address(Ipv6Address value) {
    return u64(value.high()).u64(value.low());
  }

  /** Writes an unsigned number in 7-bit groups, least significant first, in 1..10 bytes. */
  @CanIgnoreReturnValue
  public RowEncoder varint(long value) {
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      u8(((int) rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    return u8((int) rest);
  }

  /** Writes a signed number as a {@link #varint} that is short for values near 0. */
  @CanIgnoreReturnValue
  RowEncoder zigzag(long value) {
    return varint(value << 1 ^ value >> 63);
  }

  @CanIgnoreReturnValue
  public RowEncoder bytes(byte[] value) {
    return bytes(value, value.length);
  }

  @CanIgnoreReturnValue
  public RowEncoder bytes(byte[] value, int count) {
    int offset = grow(count);
    System.arraycopy(value, 0, buffer, offset, count);
    return this;
  }

  @CanIgnoreReturnValue
  RowEncoder bytes(Bytes value) {
    int offset = grow(value.size());
    value.copyTo(buffer, offset);
    return this;
  }

  @CanIgnoreReturnValue
  public RowEncoder lengthPrefixed(byte[] value) {
    return varint(value.length).bytes(value);
  }

  @CanIgnoreReturnValue
  public RowEncoder lengthPrefixed(Bytes value) {
    return varint(value.size()).bytes(value);
  }

  /** Writes each list of ids with its count. */
  public void ids(Collection<Duid> relayIds, Collection<RemoteId> remoteIds) {
    varint(relayIds.size());
    for (Duid relay : relayIds) {
      lengthPrefixed(relay.octets());
    }
    varint(remoteIds.size());
    for (RemoteId remote : remoteIds) {
      lengthPrefixed(remote.octets());
    }
  }
}
