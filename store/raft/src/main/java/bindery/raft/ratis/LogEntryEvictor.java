package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.field;
import static bindery.raft.ratis.RatisInternals.incompatible;
import static bindery.raft.ratis.RatisInternals.method;
import static bindery.raft.ratis.RatisInternals.type;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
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
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogCache;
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
 * <p>Neither has a public API, so this class uses reflection. If a Ratis version lacks one of the
 * members, the class fails to load and no node starts.
 *
 * <p>With eviction, a follower holds about five segments, whatever its lag, and an index of a few
 * hundred bytes per entry. A lagging follower reads each segment once more.
 */
final class LogEntryEvictor {
  // The closed segments that stay cached, in addition to the open one. Followers that keep up read
  // only these.
  private static final int NEWEST_SEGMENTS = 2;
  private static final long SWEEP_EVERY_BYTES = RatisProperties.SEGMENT_BYTES_MAX / 2;

  private static final Field TRANSACTIONS =
      field(type("server.impl.RaftServerImpl"), "transactionManager");
  private static final Method REMOVE = method(TRANSACTIONS.getType(), "remove", TermIndex.class);
  private static final Field CACHE = field(SegmentedRaftLog.class, "cache");
  private static final Field EVICTION = field(SegmentedRaftLog.class, "cacheEviction");
  private static final Field CLOSED = field(SegmentedRaftLogCache.class, "closedSegments");
  private static final Field SEGMENTS = field(CLOSED.getType(), "segments");
  private static final Method HAS_CACHE = method(LogSegment.class, "hasCache");
  private static final Method CONTAINS = method(LogSegment.class, "containsIndex", long.class);
  private static final Method FILE = method(LogSegment.class, "getFile");
  private static final Method EVICT = method(LogSegment.class, "evictCache");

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
    try {
      ((AwaitToRun) EVICTION.get(log)).close();
    } catch (ReflectiveOperationException e) {
      throw incompatible(e);
    }
  }

  /** Unregisters the entry's transaction. Ratis creates a new one when it applies the entry. */
  void dropTransaction(LogEntryProto entry) {
    try {
      REMOVE.invoke(TRANSACTIONS.get(division), TermIndex.valueOf(entry));
    } catch (ReflectiveOperationException e) {
      throw incompatible(e);
    }
  }

  /** Counts an entry that is appended or applied, and evicts idle segments every few MiB. */
  void count(LogEntryProto entry) {
    if (bytesSinceSweep.addAndGet(entry.getSerializedSize()) >= SWEEP_EVERY_BYTES) {
      bytesSinceSweep.set(0);
      try {
        evictIdleSegments();
      } catch (ReflectiveOperationException e) {
        throw incompatible(e);
      }
    }
  }

  private void evictIdleSegments() throws ReflectiveOperationException {
    long[] readers = nextReads();
    SegmentedRaftLog log = (SegmentedRaftLog) division.getRaftLog();
    // The lock keeps a truncation from renaming a segment between the check and the eviction.
    try (AutoCloseableLock lock = log.readLock()) {
      Objects.requireNonNull(lock, "the read lock of the Raft log is disabled");
      List<?> closed = (List<?>) SEGMENTS.get(CLOSED.get(CACHE.get(log)));
      for (Object segment : closed.subList(0, Math.max(0, closed.size() - NEWEST_SEGMENTS))) {
        // A segment's file gets its final name only after all its entries are written.
        if ((boolean) HAS_CACHE.invoke(segment)
            && !containsAny(segment, readers)
            && ((File) FILE.invoke(segment)).exists()) {
          EVICT.invoke(segment);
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

  private static boolean containsAny(Object segment, long[] indexes)
      throws ReflectiveOperationException {
    for (long index : indexes) {
      if ((boolean) CONTAINS.invoke(segment, index)) {
        return true;
      }
    }
    return false;
  }
}
