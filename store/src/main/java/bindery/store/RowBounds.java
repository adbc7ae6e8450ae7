package bindery.store;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where an open store has rows, so that nobody walks over deleted ones to find that out: an
 * iterator passes each of them, at every walk, until the engine has compacted it.
 *
 * <p>In memory alone, and decides no row: there may be no row within the bounds, but there is none
 * outside. Changed by who writes, before a reader can see the row; read by any thread.
 */
final class RowBounds {
  // Behind every key: what ends at that instant never ends, and has no row.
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

  /** Finds them, before anything is written; walks once over what was deleted. */
  void find(RowReader rows) {
    try (RowRange range = rows.all(Family.EXPIRY)) {
      expiryStart = range.next() ? range.key() : NO_EXPIRY;
    }
    try (RowRange range = rows.range(Family.HISTORY, historyStart, HistoryKeys.recordsEnd())) {
      historyStart = range.next() ? range.key() : NO_HISTORY;
    }
    prefixLengths =
        longestFirst(
            IntStream.rangeClosed(1, PREFIX_LENGTH_MAX)
                .filter(length -> hasPrefixes(rows, length))
                .boxed());
  }

  private static boolean hasPrefixes(RowReader rows, int length) {
    try (RowRange range = rows.prefix(Family.LEASE, Keys.prefixesOf(Keys.GLOBAL_SPACE, length))) {
      return range.next();
    }
  }

  /** Notes that a row is put. */
  void put(Family family, byte[] key) {
    if (family == Family.EXPIRY && isBefore(key, expiryStart)) {
      expiryStart = key;
    } else if (family == Family.HISTORY && isBefore(key, historyStart)) {
      historyStart = key;
    } else if (family == Family.LEASE) {
      int length = Keys.prefixLength(key);
      if (length != 0 && !prefixLengths.contains(length)) {
        prefixLengths = longestFirst(Stream.concat(prefixLengths.stream(), Stream.of(length)));
      }
    }
  }

  /** The first row of {@code expiry}, or a key before it; not to be changed. */
  byte[] expiryStart() {
    return expiryStart;
  }

  /** Notes that all rows of {@code expiry} before that one are gone with what is written next. */
  void advanceExpiry(byte[] first) {
    expiryStart = first;
  }

  /** Notes that all rows of {@code expiry} are gone with what is written next. */
  void emptyExpiry() {
    expiryStart = NO_EXPIRY;
  }

  /** Returns the key of the oldest history record, or a key before it. Do not modify it. */
  byte[] historyStart() {
    return historyStart;
  }

  /** Notes that the next write deletes all history records before that key; null for all. */
  void advanceHistory(byte @Nullable [] first) {
    historyStart = first == null ? NO_HISTORY : first;
  }

  /** The lengths of all delegated prefixes in {@code lease}, the longest first. */
  List<Integer> prefixLengths() {
    return prefixLengths;
  }

  /** Whether one key lies before another. */
  static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }
}
