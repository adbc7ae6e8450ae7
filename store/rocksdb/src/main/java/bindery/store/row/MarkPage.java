package bindery.store.row;

import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.model.StoreException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds, for 1,024 consecutive addresses or prefixes, the sync generation in which one source last
 * reported each. Not thread-safe.
 *
 * <pre>
 * row    = format(1)=01 *( generation(varint) bitmap )    ; ascending
 * bitmap = present(2) *word(8)       ; one bit for each word that is not 0, and one for each lease
 * </pre>
 *
 * <p>Example: {@code 01 07 0001 0000000000000005} marks the first and third lease with generation
 * 7.
 *
 * <p>Marks are apart from the bindings because a resync mostly repeats what is stored. One range
 * deletion removes them when no sweep needs them; a resync that never ends keeps them. With a
 * random allocator, each lease has its own small row.
 */
public final class MarkPage {
  private static final int FORMAT = 1;
  private static final int KEY_TYPE = 0;

  // With 64 leases a page, reading and writing pages took a quarter of a follower's time in a
  // resync.
  private static final int INDEX_BITS = 10;
  private static final int WORDS = (1 << INDEX_BITS) / Long.SIZE;

  private final Map<Long, long[]> bitmaps = new TreeMap<>();

  /** Identifies a page by its source and its first lease. */
  public record Id(int source, LeaseKey.Kind kind, int length, Ipv6Address first) {

    public static Id of(int source, LeaseKey lease) {
      int length = lease.prefix().length();
      return new Id(
          source,
          lease.kind(),
          length,
          lease.prefix().address().masked(Math.max(0, length - INDEX_BITS)));
    }

    public byte[] toKey() {
      return new RowEncoder(32)
          .bytes(keyPrefix(source))
          .bytes(Keys.lease(Keys.GLOBAL_SPACE, kind, length, first))
          .toArray();
    }

    // The generated equals and hashCode are slow without the C2 compiler.
    @Override
    public boolean equals(Object other) {
      return other instanceof Id that
          && source == that.source
          && kind == that.kind
          && length == that.length
          && first.equals(that.first);
    }

    @Override
    public int hashCode() {
      return (first.hashCode() * 31 + length) * 31 + source;
    }
  }

  /** Returns the start of the keys of all pages. */
  public static byte[] keyPrefix() {
    return new byte[] {KEY_TYPE};
  }

  /** Returns the start of the keys of one source's pages. */
  public static byte[] keyPrefix(int source) {
    return new RowEncoder(5).u8(KEY_TYPE).u32(source).toArray();
  }

  /** Decodes a row, or throws {@link StoreException} if it is corrupt or has a newer format. */
  public static MarkPage decode(byte[] row) {
    RowDecoder in = new RowDecoder("row of resync marks", row);
    in.expectFormat(FORMAT);
    MarkPage page = new MarkPage();
    while (in.remaining() > 0) {
      long[] bitmap = new long[WORDS];
      page.bitmaps.put(in.varint(), bitmap);
      int present = in.u16();
      for (int word = 0; word < WORDS; word++) {
        bitmap[word] = (present >> word & 1) == 0 ? 0 : in.i64();
      }
    }
    return page;
  }

  public byte[] encode() {
    RowEncoder out = new RowEncoder(160).u8(FORMAT);
    bitmaps.forEach((generation, bitmap) -> encode(generation, bitmap, out));
    return out.toArray();
  }

  private static void encode(long generation, long[] bitmap, RowEncoder out) {
    int present = 0;
    for (int word = 0; word < WORDS; word++) {
      present |= bitmap[word] == 0 ? 0 : 1 << word;
    }
    if (present != 0) {
      out.varint(generation).u16(present);
    }
    for (long word : bitmap) {
      if (word != 0) {
        out.u64(word);
      }
    }
  }

  /** Returns the generation of a lease of this page; 0 if it has no mark. */
  public long generation(LeaseKey lease) {
    int index = index(lease);
    for (Map.Entry<Long, long[]> entry : bitmaps.entrySet()) {
      if ((entry.getValue()[index / Long.SIZE] & bit(index)) != 0) {
        return entry.getKey();
      }
    }
    return 0;
  }

  /** Replaces the mark of a lease of this page. */
  public void mark(LeaseKey lease, long generation) {
    int index = index(lease);
    for (long[] bitmap : bitmaps.values()) {
      bitmap[index / Long.SIZE] &= ~bit(index);
    }
    long[] bitmap = bitmaps.computeIfAbsent(generation, unused -> new long[WORDS]);
    bitmap[index / Long.SIZE] |= bit(index);
  }

  private static long bit(int index) {
    return 1L << (index % Long.SIZE);
  }

  /** Returns the last {@value #INDEX_BITS} bits of the lease's prefix. */
  private static int index(LeaseKey lease) {
    Ipv6Address address = lease.prefix().address();
    int hostBits = 2 * Long.SIZE - lease.prefix().length();
    long number;
    if (hostBits >= Long.SIZE) {
      number = address.high() >>> (hostBits - Long.SIZE);
    } else if (hostBits > 0) {
      number = (address.high() << (Long.SIZE - hostBits)) | (address.low() >>> hostBits);
    } else {
      number = address.low();
    }
    return (int) (number & ((1 << INDEX_BITS) - 1));
  }
}
