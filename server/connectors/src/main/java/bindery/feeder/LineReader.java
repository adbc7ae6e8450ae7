package bindery.feeder;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;

/**
 * Reads LF-terminated lines from a byte stream in bounded memory. It supports growing files by
 * reading again after end of stream. Closing it closes the stream. Not thread-safe.
 */
public final class LineReader implements Closeable {
  /**
   * Longer lines are discarded. A row with the largest DHCPv6 relay data, 64 KiB in hexadecimal,
   * needs a fifth of this.
   */
  public static final int LINE_BYTES_MAX = 1 << 20;

  private static final int BUFFER_BYTES = 64 << 10;

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private final CRC32 crc = new CRC32();
  private int position;
  private int limit;
  private long lineNumber;
  private final AtomicLong bytesRead = new AtomicLong(); // read by any thread
  private long offset;
  private long lineBytes;
  private boolean hasPartialLine;
  private boolean tooLong;

  public LineReader(InputStream in) {
    this(in, 0, 0);
  }

  /** Starts in the middle of a file, after {@code offset} bytes and {@code lineNumber} lines. */
  public LineReader(InputStream in, long offset, long lineNumber) {
    this.in = in;
    this.offset = offset;
    this.lineNumber = lineNumber;
  }

  /**
   * Advances to the next line, which at the end of the stream may lack its line feed. Blocks until
   * it is available.
   *
   * @return false at the end of the stream
   */
  public boolean next() throws IOException {
    if (nextComplete()) {
      return true;
    }
    if (!hasPartialLine) {
      return false;
    }
    hasPartialLine = false;
    lineNumber++;
    return true;
  }

  /** Advances to the next line if it is complete. A partial line is kept for the next call. */
  public boolean nextComplete() throws IOException {
    return advance(/* mayBlock= */ true);
  }

  /** Like {@link #nextComplete}, but returns false instead of waiting for input. */
  public boolean nextAvailable() throws IOException {
    return advance(/* mayBlock= */ false);
  }

  private boolean advance(boolean mayBlock) throws IOException {
    if (!hasPartialLine) {
      line.reset();
      crc.reset();
      lineBytes = 0;
      tooLong = false;
    }
    boolean complete = false;
    while (!complete) {
      if (position == limit && !fill(mayBlock)) {
        return false;
      }
      hasPartialLine = true;
      int from = position;
      int end = from;
      while (end < limit && buffer[end] != '\n') {
        end++;
      }
      position = end;
      append(from, position - from);
      if (position < limit) {
        position++;
        complete = true;
      }
      crc.update(buffer, from, position - from);
      lineBytes += position - from;
    }
    hasPartialLine = false;
    offset += lineBytes;
    lineNumber++;
    return true;
  }

  private boolean fill(boolean mayBlock) throws IOException {
    position = 0;
    limit = mayBlock || in.available() > 0 ? Math.max(0, in.read(buffer)) : 0;
    bytesRead.addAndGet(limit);
    return limit > 0;
  }

  private void append(int from, int length) {
    if (line.size() + length > LINE_BYTES_MAX) {
      tooLong = true;
      line.reset();
    }
    if (!tooLong) {
      line.write(buffer, from, length);
    }
  }

  /** Returns the line number, from 1. */
  public long lineNumber() {
    return lineNumber;
  }

  /** Returns the line without its line feed; empty if it is too long. */
  public byte[] bytes() {
    return line.toByteArray();
  }

  public boolean isTooLong() {
    return tooLong;
  }

  public long offset() {
    return offset;
  }

  /** Returns the length of the last complete line, including its line feed. */
  public long lineBytes() {
    return lineBytes;
  }

  /** Returns the position after the last complete line. */
  public FilePosition position(FileIdentity file) {
    return new FilePosition(file, offset, lineNumber, lineBytes, (int) crc.getValue());
  }

  public boolean hasPartialLine() {
    return hasPartialLine;
  }

  public long bytesRead() {
    return bytesRead.get();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
