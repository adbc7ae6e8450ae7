package bindery.client.merge;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of binary rows by key, spilling sorted runs to temporary files when memory is
 * full.
 *
 * <pre>{@code Row := key-length(2) key payload }</pre>
 *
 * <p>Keys are compared as unsigned bytes; the order of rows with equal keys is undefined. Not
 * thread-safe. The files stay open and are unlinked, so they disappear on {@link #close} or however
 * the process exits.
 */
final class ExternalSorter implements Closeable {
  /** The maximum number of files. When it is reached, they are merged into one. */
  static final int FILES_MAX = 64;

  private static final int BUFFER_SIZE = 64 * 1_024;
  private static final int ROW_OVERHEAD = 32; // the array header and its list slot

  private final Path directory;
  private final long bytesMax;
  private final List<byte[]> rows = new ArrayList<>();
  private final List<FileChannel> files = new ArrayList<>();
  private final List<Cursor> cursors = new ArrayList<>();
  // The size of the rows in memory.
  private long bytes;

  /**
   * Creates an empty sorter.
   *
   * @param directory the directory for temporary files; it must exist before rows are added
   * @param bytesMax the bytes of rows to keep in memory
   */
  ExternalSorter(Path directory, long bytesMax) {
    this.directory = directory;
    this.bytesMax = bytesMax;
  }

  interface Cursor extends Closeable {
    /** Returns the next row, or null at the end. */
    byte @Nullable [] next() throws IOException;
  }

  static int compareKeys(byte[] one, byte[] other) {
    return java.util.Arrays.compareUnsigned(
        one, 2, 2 + keyLength(one), other, 2, 2 + keyLength(other));
  }

  private static int keyLength(byte[] row) {
    return (row[0] & 0xff) << 8 | (row[1] & 0xff);
  }

  /** Adds a row, which the caller must not modify afterwards. */
  void put(byte[] row) throws IOException {
    rows.add(row);
    bytes += row.length + ROW_OVERHEAD;
    if (bytes >= bytesMax) {
      spill();
    }
  }

  private void spill() throws IOException {
    if (files.size() == FILES_MAX) {
      FileChannel merged = newFile();
      try {
        write(merged, new MergingCursor(open(files)));
      } catch (IOException | RuntimeException e) {
        merged.close();
        throw e;
      }
      closeFiles();
      files.add(merged);
    }
    rows.sort(ExternalSorter::compareKeys);
    FileChannel file = newFile();
    files.add(file);
    write(file, new MemoryCursor(rows));
    rows.clear();
    bytes = 0;
  }

  // Files.createTempFile makes the file readable only by its owner. On Linux, DELETE_ON_CLOSE
  // unlinks it as soon as it is open.
  private FileChannel newFile() throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "leases", ".rows"),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  private static void write(FileChannel file, Cursor sorted) throws IOException {
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_SIZE));
    for (byte[] row = sorted.next(); row != null; row = sorted.next()) {
      out.writeInt(row.length);
      out.write(row);
    }
    out.flush();
  }

  private static List<Cursor> open(List<FileChannel> files) throws IOException {
    List<Cursor> opened = new ArrayList<>();
    for (FileChannel file : files) {
      opened.add(new FileCursor(file));
    }
    return opened;
  }

  /**
   * Returns all rows in order. Call it once, after the last {@link #put}.
   *
   * @return a cursor that is valid until {@link #close}
   * @throws IOException if a file cannot be read
   */
  Cursor sorted() throws IOException {
    rows.sort(ExternalSorter::compareKeys);
    List<Cursor> all = open(files);
    all.add(new MemoryCursor(rows));
    Cursor cursor = new MergingCursor(all);
    cursors.add(cursor);
    return cursor;
  }

  @Override
  public void close() throws IOException {
    for (Cursor cursor : cursors) {
      cursor.close();
    }
    closeFiles();
    rows.clear();
  }

  private void closeFiles() throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
    files.clear();
  }

  static final class MergingCursor implements Cursor {
    private final PriorityQueue<Head> heads = new PriorityQueue<>();
    private final List<Cursor> cursors;

    private static final class Head implements Comparable<Head> {
      private final byte[] row;
      private final Cursor cursor;

      private Head(byte[] row, Cursor cursor) {
        this.row = row;
        this.cursor = cursor;
      }

      @Override
      public int compareTo(Head other) {
        return ExternalSorter.compareKeys(row, other.row);
      }
    }

    MergingCursor(List<Cursor> cursors) throws IOException {
      this.cursors = cursors;
      for (Cursor cursor : cursors) {
        advance(cursor);
      }
    }

    private void advance(Cursor cursor) throws IOException {
      byte[] row = cursor.next();
      if (row != null) {
        heads.add(new Head(row, cursor));
      }
    }

    @Override
    public byte @Nullable [] next() throws IOException {
      Head smallest = heads.poll();
      if (smallest == null) {
        return null;
      }
      advance(smallest.cursor);
      return smallest.row;
    }

    @Override
    public void close() throws IOException {
      for (Cursor cursor : cursors) {
        cursor.close();
      }
    }
  }

  private static final class FileCursor implements Cursor {
    private final DataInputStream in;

    FileCursor(FileChannel file) throws IOException {
      in =
          new DataInputStream(
              new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_SIZE));
    }

    @Override
    public byte @Nullable [] next() throws IOException {
      int length;
      try {
        length = in.readInt();
      } catch (EOFException e) {
        return null;
      }
      byte[] row = new byte[length];
      in.readFully(row);
      return row;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  private static final class MemoryCursor implements Cursor {
    private final List<byte[]> rows;
    private int position;

    MemoryCursor(List<byte[]> rows) {
      this.rows = rows;
    }

    @Override
    public byte @Nullable [] next() {
      return position == rows.size() ? null : rows.get(position++);
    }

    @Override
    public void close() {
      // nothing is open
    }
  }
}
