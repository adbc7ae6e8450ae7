package bindery.kea.csv;

import bindery.feeder.FileIdentity;
import bindery.feeder.LineReader;
import bindery.feeder.tail.IdentifiedFile;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows that Kea appends to its lease file, and follows it across cleanups. Unlike {@link
 * KeaLeaseTail}, it may miss rows, and silently skips damaged ones. In return, it never reads old
 * rows, and leaves the relay data unparsed until the caller needs it. Only {@link #close} is
 * thread-safe.
 */
public final class AppendedLeaseReader implements Closeable {
  /** About 20,000 rows with relay data. Only a command such as lease6-write adds more at once. */
  static final int UNREAD_BYTES_MAX = 8 << 20;

  // A lease keeps its row in memory. Rows with two relays have about a tenth of this size.
  private static final int ROW_BYTES_MAX = 16 << 10;

  private final Path path;
  private volatile IdentifiedFile file;
  private LineReader lines;
  private @Nullable LeaseFileColumns columns; // null until Kea has written the header
  private boolean isInRow; // whether the next line is the rest of a skipped row

  private AppendedLeaseReader(Path path, IdentifiedFile file) {
    this.path = path;
    this.file = file;
    lines = new LineReader(Channels.newInputStream(file.channel()));
  }

  /** Opens the file at its end. Throws if it cannot be read, or is no DHCPv6 lease file. */
  public static AppendedLeaseReader open(Path path) throws IOException {
    AppendedLeaseReader reader = new AppendedLeaseReader(path, IdentifiedFile.open(path));
    try {
      if (reader.readHeader() != null) {
        reader.skipToEnd();
      }
      return reader;
    } catch (IOException e) {
      reader.close();
      throw e;
    }
  }

  public Path path() {
    return path;
  }

  /**
   * Passes the leases of the new rows to the consumer, in the order of the file.
   *
   * @return false if it has skipped rows, because there were too many
   */
  public boolean read(RelayVariables variables, Consumer<KeaLease> consumer) throws IOException {
    // Check first, because Kea writes the old file until it has created the new one.
    boolean isReplaced = !FileIdentity.find(path).orElse(file.identity()).equals(file.identity());
    boolean isComplete = readOpenFile(variables, consumer);
    if (isReplaced) {
      file.close();
      file = IdentifiedFile.open(path);
      lines = new LineReader(Channels.newInputStream(file.channel()));
      columns = null;
      isInRow = false;
      isComplete &= readOpenFile(variables, consumer);
    }
    return isComplete;
  }

  private boolean readOpenFile(RelayVariables variables, Consumer<KeaLease> consumer)
      throws IOException {
    LeaseFileColumns header = readHeader();
    if (header == null) {
      return true;
    }
    long size = file.channel().size();
    if (size < file.channel().position()) {
      throw new IOException(path + " was truncated (expected Kea to only append rows)");
    }
    if (size - lines.offset() > UNREAD_BYTES_MAX) {
      skipToEnd();
      return false;
    }
    while (lines.offset() < size && lines.nextComplete()) {
      if (!isInRow && lines.lineBytes() <= ROW_BYTES_MAX) {
        parseRow(header, variables, consumer);
      }
      isInRow = false;
    }
    return true;
  }

  private void parseRow(
      LeaseFileColumns header, RelayVariables variables, Consumer<KeaLease> consumer) {
    try {
      LeaseRowParser row = LeaseRowParser.of(header.split(lines.bytes()), variables);
      if (row.ignoreReason().isEmpty()) {
        consumer.accept(row.toLease());
      }
    } catch (MalformedLeaseException e) {
      // A reconciliation reports the lease if Kea really has an invalid one.
    }
  }

  private @Nullable LeaseFileColumns readHeader() throws IOException {
    if (columns == null && lines.nextComplete()) {
      try {
        columns = LeaseFileColumns.parseHeader(path + ":1", LeaseFileColumns.text(lines.bytes()));
      } catch (KeaFormatException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    return columns;
  }

  // Starts at the last byte, because only that shows whether Kea is in the middle of a row.
  private void skipToEnd() throws IOException {
    long offset = Math.max(0, file.channel().size() - 1);
    lines = new LineReader(Channels.newInputStream(file.channel().position(offset)), offset, 0);
    isInRow = true;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
