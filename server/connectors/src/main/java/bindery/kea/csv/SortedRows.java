package bindery.kea.csv;

import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.LineReader;
import bindery.kea.lease.MalformedLeaseException;
import bindery.model.Ipv6Address;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Returns the rows at the start of a Kea lease file that are sorted by address, reordered by subnet
 * and then by client.
 *
 * <p>Lease file cleanup (LFC) writes its output by address, so a client's address and prefix are
 * far apart, and clients come in random order. The store is keyed by link and client. In that
 * order, a node writes each binding once and reads its files sequentially. Reordering is safe
 * because strictly ascending rows name each lease once. The rows of one client in a subnet keep
 * their order.
 *
 * <p>A first pass finds each subnet's sections of the file. The second reads one subnet at a time,
 * in parts of at most {@value #BUFFER_BYTES_MAX} bytes. Both move the channel's position. Not
 * thread-safe.
 *
 * <p>The feeder then joins two rows of one exchange, unless a node might reject only one of them. A
 * message about the pair names the first line.
 */
public final class SortedRows {
  /** Fewer rows than this are not worth reordering. */
  public static final int ROWS_MIN = 2_000;

  /** Enough for a subnet of 64,000 clients, each with an address, a prefix and relay data. */
  static final int BUFFER_BYTES_MAX = 64 << 20;

  /** Rows after this many sections stay in file order. A subnet usually has two. */
  static final int SECTIONS_MAX = 200_000;

  // The heap that a buffered row takes besides its own bytes.
  private static final int ROW_OVERHEAD_BYTES = 72;

  private final String name;
  private final FileChannel channel;
  private final LeaseFileColumns columns;
  private final int bufferBytesMax;
  private final Deque<Section> sections;
  private final FilePosition end;
  private final Deque<Row> buffer = new ArrayDeque<>();
  private long unreadBytes;

  /** A row as read from the file, with its sort key. */
  static final class Row {
    final byte[] bytes; // without the line feed
    final long line;

    // The DUID's first 16 octets, and a hash that keeps longer ones apart. Sorting by a key in
    // another object is much slower, because of cache misses.
    private long high;
    private long low;
    private int hash;

    private Row(byte[] bytes, long line, String duid) {
      this.bytes = bytes;
      this.line = line;
      int digits = 0;
      for (int i = 0; i < duid.length(); i++) {
        char c = duid.charAt(i);
        if (c == ':') {
          continue;
        }
        long value = (c > '9' ? c + 9 : c) & 0xf;
        if (digits < 16) {
          high |= value << (60 - 4 * digits);
        } else if (digits < 32) {
          low |= value << (124 - 4 * digits);
        } else {
          hash = hash * 31 + (int) value;
        }
        digits++;
      }
    }

    private static int compareDuids(Row a, Row b) {
      if (a.high != b.high) {
        return Long.compareUnsigned(a.high, b.high);
      }
      return a.low != b.low ? Long.compareUnsigned(a.low, b.low) : Integer.compare(a.hash, b.hash);
    }
  }

  /** Consecutive rows of one subnet. The first pass advances its end, and the second its start. */
  private static final class Section {
    final long subnetId;
    long from;
    long linesBefore;
    long to;

    Section(long subnetId, long from, long linesBefore) {
      this.subnetId = subnetId;
      this.from = from;
      this.linesBefore = linesBefore;
    }
  }

  private SortedRows(Scan scan, FilePosition end, int bufferBytesMax) {
    name = scan.name;
    channel = scan.channel;
    columns = scan.columns;
    this.end = end;
    this.bufferBytesMax = bufferBytesMax;
    sections = new ArrayDeque<>();
    scan.sectionsBySubnet.values().forEach(sections::addAll);
    unreadBytes = sections.stream().mapToLong(section -> section.to - section.from).sum();
  }

  /** Runs the first pass. */
  static final class Scan {
    private final String name;
    private final FileChannel channel;
    private final FileIdentity identity;
    private final LeaseFileColumns columns;
    private final Map<Long, List<Section>> sectionsBySubnet = new LinkedHashMap<>();
    private int sectionCount;
    private @Nullable Section section;
    private @Nullable Ipv6Address previous;

    Scan(String name, FileChannel channel, FileIdentity identity, LeaseFileColumns columns) {
      this.name = name;
      this.channel = channel;
      this.identity = identity;
      this.columns = columns;
    }

    /**
     * Finds the sorted rows that follow the header.
     *
     * @param from the offset after the header
     * @param headerLine the line number of the header
     * @param to the offset beyond which no row may end
     * @return null if there are fewer than {@value #ROWS_MIN}
     */
    @Nullable SortedRows run(long from, long headerLine, long to, int bufferBytesMax)
        throws IOException {
      LineReader lines = readerAt(channel, from, headerLine);
      FilePosition end = null;
      while (lines.nextComplete() && lines.offset() <= to && !lines.isTooLong() && add(lines)) {
        end = lines.position(identity);
      }
      return end == null || end.line() - headerLine < ROWS_MIN
          ? null
          : new SortedRows(this, end, bufferBytesMax);
    }

    // Returns false if the row ends the sorted part.
    private boolean add(LineReader lines) {
      if (columns.rowAfterTornRow(lines.bytes()) != null) {
        return false; // the line does not begin with the address of its row
      }
      long subnetId;
      try {
        LeaseRowCells cells = columns.splitRequired(lines.bytes());
        Ipv6Address address = LeaseRowParser.key(cells).prefix().address();
        if (previous != null && previous.compareTo(address) >= 0) {
          return false;
        }
        previous = address;
        subnetId = LeaseRowParser.subnetId(cells);
      } catch (MalformedLeaseException e) {
        subnetId = section == null ? 0 : section.subnetId; // it is not fed, so any place will do
      }
      if (section == null || section.subnetId != subnetId) {
        if (sectionCount++ == SECTIONS_MAX) {
          return false;
        }
        section = new Section(subnetId, lines.offset() - lines.lineBytes(), lines.lineNumber() - 1);
        sectionsBySubnet.computeIfAbsent(subnetId, id -> new ArrayList<>(2)).add(section);
      }
      section.to = lines.offset();
      return true;
    }
  }

  private static LineReader readerAt(FileChannel channel, long offset, long linesBefore)
      throws IOException {
    return new LineReader(Channels.newInputStream(channel.position(offset)), offset, linesBefore);
  }

  /** Returns the position after the last of these rows in the file. */
  FilePosition end() {
    return end;
  }

  /** Returns the size of the rows not yet returned, including their line feeds. */
  long unreadBytes() {
    return unreadBytes;
  }

  /**
   * Returns the next row, which may be blank. Call it only while {@link #unreadBytes} is positive.
   *
   * @throws IOException if the file has changed since the first pass
   */
  Row next() throws IOException {
    if (buffer.isEmpty()) {
      fillBuffer();
    }
    Row row = buffer.remove();
    unreadBytes -= row.bytes.length + 1;
    return row;
  }

  /** Returns the row that {@link #next} returns next, if it is buffered and has this row's DUID. */
  @Nullable Row peekSameClient(Row row) {
    Row following = buffer.peek();
    return following != null && Row.compareDuids(row, following) == 0 ? following : null;
  }

  private void fillBuffer() throws IOException {
    List<Row> rows = new ArrayList<>();
    long subnetId = sections.element().subnetId;
    long free = bufferBytesMax;
    while (free > 0 && !sections.isEmpty() && sections.element().subnetId == subnetId) {
      Section section = sections.element();
      LineReader lines = readerAt(channel, section.from, section.linesBefore);
      while (free > 0 && lines.offset() < section.to) {
        if (!lines.nextComplete() || lines.isTooLong() || lines.offset() > section.to) {
          throw new IOException(
              name + " changed while it was being read (expected Kea to only append rows)");
        }
        byte[] bytes = lines.bytes();
        rows.add(new Row(bytes, lines.lineNumber(), duid(bytes)));
        free -= bytes.length + ROW_OVERHEAD_BYTES;
      }
      section.from = lines.offset();
      section.linesBefore = lines.lineNumber();
      if (section.from == section.to) {
        sections.remove();
      }
    }
    rows.sort(Row::compareDuids); // stable
    buffer.addAll(rows);
  }

  private String duid(byte[] row) {
    try {
      return columns.splitRequired(row).text("duid");
    } catch (MalformedLeaseException e) {
      return "";
    }
  }
}
