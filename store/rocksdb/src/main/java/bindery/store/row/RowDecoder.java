package bindery.store.row;

import bindery.model.Bytes;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.util.Plural;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;

/**
 * Reads the values that {@link RowEncoder} wrote from a byte array, with bounds checks. Every error
 * is a {@link StoreException} that names the row, the offset, and the found and expected values.
 */
public final class RowDecoder {
  private static final int IDS_MAX = 0xffff;

  private final String rowName;
  private final byte[] buffer;
  private final int end;
  private int position;

  RowDecoder(String rowName, byte[] buffer, int from, int end) {
    this.rowName = rowName;
    this.buffer = buffer;
    this.position = from;
    this.end = end;
  }

  public RowDecoder(String rowName, byte[] buffer) {
    this(rowName, buffer, 0, buffer.length);
  }

  StoreException corrupt(String found, String expected) {
    return new StoreDamagedException(
        "corrupt %s at byte %s of %s: found %s (expected %s)"
            .formatted(rowName, position, end, found, expected));
  }

  private int advance(long count) {
    if (count < 0 || count > end - position) {
      throw corrupt(Plural.of(end - position, "remaining byte"), "at least " + count);
    }
    int from = position;
    position += (int) count;
    return from;
  }

  public int position() {
    return position;
  }

  public int remaining() {
    return end - position;
  }

  public void expectFormat(int known) {
    if (formatUpTo(known) != known) {
      throw corrupt("format " + buffer[position - 1], String.valueOf(known));
    }
  }

  /**
   * Reads the format byte of a row that has several formats.
   *
   * @return 1..{@code known}
   * @throws StoreException if the format is too new or invalid
   */
  int formatUpTo(int known) {
    int format = u8();
    if (format > known) {
      throw new StoreException(
          String.format(
              "%s has format %s, but this version of Bindery reads only formats up to %s; install"
                  + " the newer version that wrote it",
              rowName, format, known));
    }
    if (format == 0) {
      throw corrupt("format 0", "1.." + known);
    }
    return format;
  }

  int u8() {
    return buffer[advance(1)] & 0xff;
  }

  int u16() {
    return BigEndian.getUnsignedShort(buffer, advance(2));
  }

  public int i32() {
    return BigEndian.getInt(buffer, advance(4));
  }

  public long i64() {
    return BigEndian.getLong(buffer, advance(8));
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = u8();
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
    throw corrupt("a varint of more than 10 bytes", "at most 10");
  }

  int count(int max) {
    long value = varint();
    if (value < 0 || value > max) {
      throw corrupt("a count of " + Long.toUnsignedString(value), "at most " + max);
    }
    return (int) value;
  }

  long zigzag() {
    long value = varint();
    return value >>> 1 ^ -(value & 1);
  }

  Bytes bytes(int count) {
    return Bytes.of(buffer, advance(count), count);
  }

  Bytes lengthPrefixed(int max) {
    return bytes(count(max));
  }

  /** Reads one of the two lists that {@link RowEncoder#ids} wrote. */
  <T> List<T> ids(int sizeMax, Function<Bytes, T> toId) {
    return IdCollections.list(count(IDS_MAX), index -> toId.apply(lengthPrefixed(sizeMax)));
  }

  void skipLengthPrefixed() {
    var unused = advance(varint());
  }

  void skipVarints(int count) {
    for (int i = 0; i < count; i++) {
      var unused = varint();
    }
  }

  /** Skips the relay-IDs and remote-IDs that {@link RowEncoder#ids} wrote. */
  void skipIds() {
    for (int list = 0; list < 2; list++) {
      for (int count = count(IDS_MAX); count > 0; count--) {
        skipLengthPrefixed();
      }
    }
  }

  String text(int max) {
    int count = count(max);
    return new String(buffer, advance(count), count, StandardCharsets.UTF_8);
  }

  public void expectEnd() {
    if (position != end) {
      throw corrupt(Plural.of(end - position, "extra byte"), "the end of the row");
    }
  }
}
