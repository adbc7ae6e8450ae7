package bindery.store.row;

import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.model.StoreException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds, for 64 consecutive addresses or prefixes, the sync generation in which one source last
 * reported each. Not thread-safe.
 *
 * <pre>
 * row = format(1)=01 *( generation(varint) leases(8) )    ; ascending; one bit for each lease
 * </pre>
 *
 * <p>Example: {@code 01 07 0000000000000005} marks the first and third lease with generation 7.
 */
public final class MarkPage {
  private static final int FORMAT = 1;
  private static final int KEY_TYPE = 0;
  private static final int INDEX_BITS = 6;

  private final Map<Long, Long> leasesByGeneration = new TreeMap<>();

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
  }

  /** Returns the start of the keys of all pages. */
  public static byte[] keyPrefix() {
    return new byte[] {KEY_TYPE};
  }

  /** Returns the start of the keys of one source's pages. */
  public static byte[] keyPrefix(int source) {
    return new RowEncoder(5).u8(KEY_TYPE).u32(source).toArray();
  }

  /**
   * Decodes a row.
   *
   * @throws StoreException if it is corrupt or has a newer format
   */
  public static MarkPage decode(byte[] row) {
    RowDecoder in = new RowDecoder("row of resync marks", row);
    in.expectFormat(FORMAT);
    MarkPage page = new MarkPage();
    while (in.remaining() > 0) {
      page.leasesByGeneration.put(in.varint(), in.i64());
    }
    return page;
  }

  public byte[] encode() {
    RowEncoder out = new RowEncoder(32).u8(FORMAT);
    leasesByGeneration.forEach((generation, leases) -> out.varint(generation).u64(leases));
    return out.toArray();
  }

  /** Returns the generation of a lease of this page; 0 if it has no mark. */
  public long generation(LeaseKey lease) {
    long bit = bit(lease);
    for (Map.Entry<Long, Long> entry : leasesByGeneration.entrySet()) {
      if ((entry.getValue() & bit) != 0) {
        return entry.getKey();
      }
    }
    return 0;
  }

  /** Replaces the mark of a lease of this page. */
  public void mark(LeaseKey lease, long generation) {
    long bit = bit(lease);
    leasesByGeneration.computeIfPresent(
        generation(lease), (former, leases) -> leases == bit ? null : leases & ~bit);
    leasesByGeneration.merge(generation, bit, (leases, added) -> leases | added);
  }

  // The last six bits of the prefix select the bit. A shift uses only the last six of its distance.
  private static long bit(LeaseKey lease) {
    Ipv6Address address = lease.prefix().address();
    int unused = 2 * Long.SIZE - lease.prefix().length();
    long number;
    if (unused >= Long.SIZE) {
      number = address.high() >>> (unused - Long.SIZE);
    } else if (unused > 0) {
      number = (address.high() << (Long.SIZE - unused)) | (address.low() >>> unused);
    } else {
      number = address.low();
    }
    return 1L << (int) number;
  }
}
