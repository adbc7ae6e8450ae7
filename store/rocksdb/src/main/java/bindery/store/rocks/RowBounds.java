package bindery.store.rocks;

import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.Keys;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks where the expiry and history rows start and which prefix lengths are in use, so that scans
 * can skip deleted rows. An iterator otherwise steps over every deleted row until RocksDB compacts
 * it.
 *
 * <p>In memory only, and never affects stored data. The bounds are conservative: they may enclose
 * no row, but no row lies outside them. The writer updates them before a reader can see the row;
 * any thread may read them.
 */
public final class RowBounds {
  // Sorts after every key: a lease that ends at this time never expires and has no row.
  private static final byte[] NO_EXPIRY = Keys.expiryFrom(Long.MAX_VALUE);
  private static final byte[] NO_HISTORY = HistoryKeys.record(Long.MAX_VALUE, 0);
  private static final int PREFIX_LENGTH_MAX = 128;

  private volatile byte[] expiryStart = new byte[0];
  private volatile byte[] historyStart = HistoryKeys.record(0, 0);
  private volatile List<Integer> prefixLengths =
      longestFirst(IntStream.rangeClosed(1, PREFIX_LENGTH_MAX).boxed());

  private static List<Integer> longestFirst(Stream<Integer> lengths) {
    return lengths.sorted(Comparator.reverseOrder()).toList();
  }

  /** Computes the bounds before the first write. Steps over the deleted rows once. */
  void load(RowReader reader) {
    try (RowIterator range = reader.all(ColumnFamily.EXPIRY)) {
      expiryStart = range.next() ? range.key() : NO_EXPIRY;
    }
    try (RowIterator range =
        reader.range(ColumnFamily.HISTORY, historyStart, HistoryKeys.recordsEnd())) {
      historyStart = range.next() ? range.key() : NO_HISTORY;
    }
    prefixLengths =
        longestFirst(
            IntStream.rangeClosed(1, PREFIX_LENGTH_MAX)
                .filter(length -> hasPrefixes(reader, length))
                .boxed());
  }

  private static boolean hasPrefixes(RowReader reader, int length) {
    try (RowIterator range =
        reader.prefix(ColumnFamily.LEASE, Keys.delegatedPrefixRange(Keys.GLOBAL_SPACE, length))) {
      return range.next();
    }
  }

  void include(ColumnFamily family, byte[] key) {
    if (family == ColumnFamily.EXPIRY && isBefore(key, expiryStart)) {
      expiryStart = key;
    } else if (family == ColumnFamily.HISTORY && isBefore(key, historyStart)) {
      historyStart = key;
    } else if (family == ColumnFamily.LEASE) {
      int length = Keys.prefixLength(key);
      if (length != 0 && !prefixLengths.contains(length)) {
        prefixLengths = longestFirst(Stream.concat(prefixLengths.stream(), Stream.of(length)));
      }
    }
  }

  /** Returns the first expiry key, or a key before it. Do not modify it. */
  public byte[] expiryStart() {
    return expiryStart;
  }

  /** Notes that the next write deletes all expiry rows before that key. */
  public void advanceExpiry(byte[] first) {
    expiryStart = first;
  }

  public void clearExpiry() {
    expiryStart = NO_EXPIRY;
  }

  /** Returns the key of the oldest history record, or a key before it. Do not modify it. */
  public byte[] historyStart() {
    return historyStart;
  }

  /** Notes that the next write deletes all history records before that key; null for all. */
  public void advanceHistory(byte @Nullable [] first) {
    historyStart = first == null ? NO_HISTORY : first;
  }

  /** Returns the lengths of all delegated prefixes, longest first. */
  public List<Integer> prefixLengths() {
    return prefixLengths;
  }

  public static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }
}
