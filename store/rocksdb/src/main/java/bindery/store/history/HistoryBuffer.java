package bindery.store.history;

import bindery.store.rocks.RocksDbHandle;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps the newest history records in memory while the cluster is below level 4.
 *
 * <p>A requestor subscribes with the base-time of its bulk answer. Without these records that would
 * always give DataMissing until the upgrade is finalized, and the requestor would repeat its bulk
 * query forever. Times are seconds since 2000. Thread-safe.
 */
public final class HistoryBuffer {
  /** The memory limit, which holds about 35,000 typical records. */
  static final long BYTES_MAX = 8 << 20;

  private static final int OVERHEAD_BYTES = 48;
  private static final long NOT_STARTED = Long.MAX_VALUE;

  private static final class Row {
    final long time;
    final byte[] value;

    Row(long time, byte[] value) {
      this.time = time;
      this.value = value;
    }
  }

  @GuardedBy("this") private final Deque<Row> rows = new ArrayDeque<>();

  @GuardedBy("this") private long bytes;

  @GuardedBy("this") private long completeFrom = NOT_STARTED;

  /** Notes that no record is missing from this time on, unless an earlier call already did. */
  public synchronized void start(LongSupplier time) {
    if (completeFrom == NOT_STARTED) {
      completeFrom = time.getAsLong();
    }
  }

  synchronized void add(long time, byte[] value) {
    rows.add(new Row(time, value));
    bytes += value.length + OVERHEAD_BYTES;
    while (bytes > BYTES_MAX) {
      Row oldest = rows.remove();
      bytes -= oldest.value.length + OVERHEAD_BYTES;
      completeFrom = Math.max(completeFrom, oldest.time + 1);
    }
  }

  /** Returns the records from that time on, oldest first; empty if some may be missing. */
  synchronized Optional<List<byte[]>> since(long time) {
    return time < completeFrom
        ? Optional.empty()
        : Optional.of(rows.stream().filter(row -> row.time >= time).map(row -> row.value).toList());
  }

  /** Frees the memory once the store keeps the history. */
  synchronized void close() {
    rows.clear();
    bytes = 0;
    completeFrom = NOT_STARTED - 1;
  }

  public static HistoryBuffer attachedTo(RocksDbHandle database) {
    return database.attachment(HistoryBuffer.class, HistoryBuffer::new);
  }
}
