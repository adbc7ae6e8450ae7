package bindery.kea.csv;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds the rows of one lease file that Kea wrote again with only another user context. It does so
 * when binding variables change, and the first row still has the old values. Both rows have one
 * CLT, so replaying the first would move the lease back to its old line for a moment. Not
 * thread-safe.
 */
final class RewrittenRows {
  // Only the rows of Kea's other threads, and of the client's other leases, come between the two.
  private static final int RECENT_ROWS_MAX = 4_096;

  private record Row(int line, String lease) {}

  private final Map<String, Row> recentByAddress = new LinkedHashMap<>();
  private final BitSet lines = new BitSet();

  /** Adds the file's next row. */
  void add(LeaseRowCells cells, long line) {
    String address = cells.text("address");
    Row row = new Row(Math.toIntExact(line), cells.textWithout("user_context"));
    Row previous = recentByAddress.remove(address);
    if (previous != null && previous.lease().equals(row.lease())) {
      lines.set(previous.line());
    }
    recentByAddress.put(address, row);
    if (recentByAddress.size() > RECENT_ROWS_MAX) {
      recentByAddress.remove(recentByAddress.keySet().iterator().next());
    }
  }

  boolean contains(long line) {
    return line < lines.length() && lines.get((int) line);
  }
}
