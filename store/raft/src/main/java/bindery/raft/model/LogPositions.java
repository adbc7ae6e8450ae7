package bindery.raft.model;

import java.util.Map;
import java.util.TreeMap;

/**
 * Converts Raft indexes to positions in bytes, so that a follower's backlog can be measured in work
 * instead of entries. Position 0 is the index at which this node became the leader.
 *
 * <p>Remembers the newest 16,384 entries and estimates older ones. Not thread-safe.
 */
public final class LogPositions {
  private static final int ENTRIES_MAX = 16_384;
  private static final long UNKNOWN_ENTRY_BYTES = 64 << 10;

  private final TreeMap<Long, Long> positions = new TreeMap<>();
  private long end;

  public LogPositions(long appliedIndex) {
    positions.put(appliedIndex, 0L);
  }

  /** Records that the leader has applied that many more bytes, at or before {@code index}. */
  public void add(long index, long bytes) {
    end += bytes;
    positions.put(Math.max(index, positions.lastKey()), end);
    if (positions.size() > ENTRIES_MAX) {
      positions.pollFirstEntry();
    }
  }

  /** Returns the position up to which the leader has applied the log. */
  public long end() {
    return end;
  }

  /** Returns the position of a member that has applied {@code index}; negative if before 0. */
  public long positionOf(long index) {
    Map.Entry<Long, Long> known = positions.floorEntry(index);
    if (known != null) {
      return known.getValue();
    }
    Map.Entry<Long, Long> oldest = positions.firstEntry();
    return oldest.getValue() - (oldest.getKey() - index) * UNKNOWN_ENTRY_BYTES;
  }
}
