package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.CACHE_CLOSED_SEGMENTS;
import static bindery.raft.ratis.RatisInternals.LOG_CACHE;
import static bindery.raft.ratis.RatisInternals.LOG_EVICTION;
import static bindery.raft.ratis.RatisInternals.SEGMENT_CONTAINS;
import static bindery.raft.ratis.RatisInternals.SEGMENT_EVICT;
import static bindery.raft.ratis.RatisInternals.SEGMENT_FILE;
import static bindery.raft.ratis.RatisInternals.SEGMENT_HAS_CACHE;
import static bindery.raft.ratis.RatisInternals.SEGMENT_LIST;
import static bindery.raft.ratis.RatisInternals.SERVER_TRANSACTIONS;
import static bindery.raft.ratis.RatisInternals.TRANSACTIONS_REMOVE;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.AwaitToRun;

/**
 * Removes log entries from the heap, so that a node's memory does not grow with its lag. Ratis
 * reads an evicted entry from disk when it needs it again. Thread-safe.
 *
 * <p>Ratis 3.3.0 retains entries in two places, and no setting limits either:
 *
 * <ul>
 *   <li>A follower registers a transaction for each entry that it appends, until it applies it. A
 *       transaction without payload does not help: the supplier that created it stays registered
 *       too, and references the entry.
 *   <li>The segment cache evicts one unapplied segment per signal, and loses signals. After a start
 *       it evicts no replayed segment until a new segment is closed.
 * </ul>
 *
 * <p>Neither has a public API, so this class uses {@link RatisInternals}.
 *
 * <p>With eviction, a follower holds about five segments, whatever its lag, and an index of a few
 * hundred bytes per entry. A lagging follower reads each segment once more.
 */
final class LogEntryEvictor {
  // The closed segments that stay cached, in addition to the open one. Followers that keep up read
  // only these.
  private static final int NEWEST_SEGMENTS = 2;
  private static final long SWEEP_EVERY_BYTES = RatisProperties.SEGMENT_BYTES_MAX / 2;

  private final RaftServer.Division division;
  private final AtomicLong bytesSinceSweep = new AtomicLong();

  LogEntryEvictor(RaftServer.Division division) {
    this.division = division;
  }

  /**
   * Stops Ratis's own eviction thread. A log that closes waits for that thread while it holds the
   * lock that the thread needs (RATIS-2719).
   */
  static void stopRatisEviction(RaftLog log) {
    ((AwaitToRun) LOG_EVICTION.read(log)).close();
  }

  /** Unregisters the entry's transaction. Ratis creates a new one when it applies the entry. */
  void dropTransaction(LogEntryProto entry) {
    TRANSACTIONS_REMOVE.run(SERVER_TRANSACTIONS.read(division), TermIndex.valueOf(entry));
  }

  /** Counts an entry that is appended or applied, and evicts idle segments every few MiB. */
  void count(LogEntryProto entry) {
    if (bytesSinceSweep.addAndGet(entry.getSerializedSize()) >= SWEEP_EVERY_BYTES) {
      bytesSinceSweep.set(0);
      evictIdleSegments();
    }
  }

  private void evictIdleSegments() {
    long[] readers = nextReads();
    SegmentedRaftLog log = (SegmentedRaftLog) division.getRaftLog();
    // The lock keeps a truncation from renaming a segment between the check and the eviction.
    try (AutoCloseableLock lock = log.readLock()) {
      Objects.requireNonNull(lock, "the read lock of the Raft log is disabled");
      List<?> closed = (List<?>) SEGMENT_LIST.read(CACHE_CLOSED_SEGMENTS.read(LOG_CACHE.read(log)));
      for (Object segment : closed.subList(0, Math.max(0, closed.size() - NEWEST_SEGMENTS))) {
        // A segment's file gets its final name only after all its entries are written.
        if ((boolean) SEGMENT_HAS_CACHE.call(segment)
            && !containsAny(segment, readers)
            && ((File) SEGMENT_FILE.call(segment)).exists()) {
          SEGMENT_EVICT.run(segment);
        }
      }
    }
  }

  // The next entry to apply and, on a leader, the next entry to send to each follower.
  private long[] nextReads() {
    DivisionInfo info = division.getInfo();
    long[] followers = Objects.requireNonNullElse(info.getFollowerNextIndices(), new long[0]);
    return LongStream.concat(
            LongStream.of(info.getLastAppliedIndex() + 1), Arrays.stream(followers))
        .toArray();
  }

  private static boolean containsAny(Object segment, long[] indexes) {
    for (long index : indexes) {
      if ((boolean) SEGMENT_CONTAINS.call(segment, index)) {
        return true;
      }
    }
    return false;
  }
}
