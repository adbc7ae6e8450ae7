package bindery.store.rocks;

import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import bindery.store.row.RowEncoder;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.MessageLite;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects puts and deletes for one atomic RocksDB write. Not thread-safe; reusable after {@link
 * #clear}.
 *
 * <p>Encodes RocksDB's own WriteBatch format, so that one native call passes the whole batch:
 *
 * <pre>
 * batch  = sequence(8)=0 count(4, little-endian) change*
 * change = 05 family(varint) key value      ; put
 *        / 04 family(varint) key            ; delete
 *        / 0e family(varint) key key        ; delete from the first key to before the second
 * key    = size(varint) bytes ; value likewise
 * </pre>
 *
 * <p>Example: {@code 0000000000000000 01000000 04 07 04 00000007} deletes link 7 from column family
 * 7.
 */
public final class RowBatch {
  private static final int DELETE = 0x04;
  private static final int PUT = 0x05;
  private static final int DELETE_RANGE = 0x0e;

  private static final int RETAINED_BYTES_MAX = 4 << 20;

  private final Map<ColumnFamily, Integer> familyIds;
  private final RowBounds bounds;
  private final RowEncoder out = new RowEncoder(64 << 10);
  private final Set<ColumnFamily> touched = EnumSet.noneOf(ColumnFamily.class);
  private int count;

  /**
   * Creates an empty batch.
   *
   * @param familyIds RocksDB's id of each column family
   * @param bounds notified of every put
   */
  public RowBatch(Map<ColumnFamily, Integer> familyIds, RowBounds bounds) {
    this.bounds = bounds;
    this.familyIds = new EnumMap<>(familyIds);
    clear();
  }

  /** Discards all changes, and shrinks an unusually large buffer. */
  public void clear() {
    out.clear(RETAINED_BYTES_MAX);
    out.u64(0).u32(0);
    count = 0;
    touched.clear();
  }

  @CanIgnoreReturnValue
  public RowBatch put(ColumnFamily family, byte[] key, byte[] value) {
    beginPut(family, key).lengthPrefixed(value);
    return this;
  }

  @CanIgnoreReturnValue
  public RowBatch put(ColumnFamily family, byte[] key, RowEncoder value, int valueSize) {
    beginPut(family, key).varint(valueSize).bytes(value.array(), valueSize);
    return this;
  }

  @CanIgnoreReturnValue
  public RowBatch put(ColumnFamily family, byte[] key) {
    beginPut(family, key).varint(0);
    return this;
  }

  public void put(MetaKey key, long number) {
    put(ColumnFamily.META, key.toBytes(), MetaRowCodec.encodeNumber(number));
  }

  public void put(MetaKey key, List<Long> numbers) {
    put(ColumnFamily.META, key.toBytes(), MetaRowCodec.encodeNumbers(numbers));
  }

  public void put(MetaKey key, MessageLite message) {
    put(ColumnFamily.META, key.toBytes(), MetaRowCodec.encodeMessage(message));
  }

  public void delete(MetaKey key) {
    delete(ColumnFamily.META, key.toBytes());
  }

  @CanIgnoreReturnValue
  public RowBatch delete(ColumnFamily family, byte[] key) {
    begin(DELETE, family).lengthPrefixed(key);
    return this;
  }

  /** Deletes all rows from {@code from} to before {@code to}, at a constant cost. */
  @CanIgnoreReturnValue
  public RowBatch deleteRange(ColumnFamily family, byte[] from, byte[] to) {
    begin(DELETE_RANGE, family).lengthPrefixed(from).lengthPrefixed(to);
    return this;
  }

  private RowEncoder beginPut(ColumnFamily family, byte[] key) {
    bounds.include(family, key);
    return begin(PUT, family).lengthPrefixed(key);
  }

  private RowEncoder begin(int change, ColumnFamily family) {
    Integer id = familyIds.get(family);
    if (id == null) {
      throw new IllegalArgumentException("unknown column family " + family.label());
    }
    count++;
    touched.add(family);
    return out.u8(change).varint(id);
  }

  public boolean touches(ColumnFamily family) {
    return touched.contains(family);
  }

  public byte[] serialized() {
    byte[] batch = Arrays.copyOf(out.array(), out.size());
    for (int i = 0; i < 4; i++) {
      batch[8 + i] = (byte) (count >>> (8 * i));
    }
    return batch;
  }
}
