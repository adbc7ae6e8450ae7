package bindery.logging;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Passes log lines, in order, from any thread to the one thread that writes them. Adding a line
 * never waits for the output. A full queue drops query lines to make room for others.
 *
 * <p>Logback's {@code AsyncAppender} does not fit: it limits events instead of bytes, and cannot
 * evict one.
 */
final class LogQueue {
  // The heap that a queued line needs besides its text.
  static final int LINE_OVERHEAD_BYTES = 56;

  private static final int WRITE_BYTES = 64 << 10;

  // After a write, query lines collect for this long. So a storm needs few system calls.
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final long capacityBytes;

  @GuardedBy("this") private final Deque<Line> queries = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<Line> others = new ArrayDeque<>();

  @GuardedBy("this") private long usedBytes;

  @GuardedBy("this") private long lastAdded;

  @GuardedBy("this") private long lastFinished;

  @GuardedBy("this") private long droppedQueries;

  @GuardedBy("this") private long droppedOthers;

  @GuardedBy("this") private boolean isWriterIdle;

  private static final class Line {
    final long number;
    final byte[] text;
    final boolean isQuery;

    Line(long number, byte[] text, boolean isQuery) {
      this.number = number;
      this.text = text;
      this.isQuery = isQuery;
    }

    int size() {
      return text.length + LINE_OVERHEAD_BYTES;
    }
  }

  LogQueue(long capacityBytes) {
    this.capacityBytes = capacityBytes;
  }

  /** Queues a line or counts it as dropped. Takes ownership of the array. */
  synchronized void add(byte[] text, boolean isQuery) {
    Line line = new Line(lastAdded + 1, text, isQuery);
    while (!isQuery && usedBytes + line.size() > capacityBytes && !queries.isEmpty()) {
      usedBytes -= queries.removeLast().size();
      droppedQueries++;
    }
    if (usedBytes + line.size() > capacityBytes) {
      countDropped(line);
      return;
    }
    (isQuery ? queries : others).add(line);
    usedBytes += line.size();
    lastAdded++;
    if (isWriterIdle || !isQuery) {
      isWriterIdle = false;
      notifyAll();
    }
  }

  private synchronized void countDropped(Line line) {
    if (line.isQuery) {
      droppedQueries++;
    } else {
      droppedOthers++;
    }
  }

  synchronized long droppedQueries() {
    return droppedQueries;
  }

  synchronized long droppedOthers() {
    return droppedOthers;
  }

  /**
   * Waits until the lines added so far are written or dropped, and returns false at the timeout.
   */
  @CanIgnoreReturnValue
  synchronized boolean flush(Duration timeout) {
    long last = lastAdded;
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean wasInterrupted = false;
    while (lastFinished < last && deadline - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return lastFinished >= last;
  }

  /**
   * Writes lines until this thread is interrupted. The lines of a failed write count as dropped.
   *
   * @param onRecovered gets the number of newly dropped lines once the output has caught up
   */
  void writeTo(OutputStream output, LongConsumer onRecovered) {
    ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    long reported = 0;
    try {
      while (true) {
        List<Line> batch = take();
        buffer.reset();
        batch.forEach(line -> buffer.writeBytes(line.text));
        try {
          buffer.writeTo(output);
          long dropped = droppedQueries() + droppedOthers();
          if (dropped > reported && !hasBacklog()) {
            onRecovered.accept(dropped - reported);
            reported = dropped;
          }
        } catch (IOException e) {
          batch.forEach(this::countDropped);
        }
        finish(batch.get(batch.size() - 1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean hasBacklog() {
    return usedBytes >= WRITE_BYTES;
  }

  private synchronized List<Line> take() throws InterruptedException {
    if (others.isEmpty() && !hasBacklog()) {
      TimeUnit.NANOSECONDS.timedWait(this, LINGER_NANOS);
    }
    while (usedBytes == 0) {
      isWriterIdle = true;
      wait();
    }
    List<Line> batch = new ArrayList<>();
    long remainingBytes = Math.max(0, usedBytes - WRITE_BYTES);
    while (usedBytes > remainingBytes) {
      Line line = (firstNumber(queries) < firstNumber(others) ? queries : others).remove();
      usedBytes -= line.size();
      batch.add(line);
    }
    return batch;
  }

  private static long firstNumber(Deque<Line> lines) {
    return lines.isEmpty() ? Long.MAX_VALUE : lines.getFirst().number;
  }

  private synchronized void finish(Line last) {
    // The newest lines may have been evicted.
    lastFinished = usedBytes == 0 ? lastAdded : last.number;
    notifyAll();
  }
}
