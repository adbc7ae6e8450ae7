package bindery.kea.csv;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.LineReader;
import bindery.feeder.tail.FileSignature;
import bindery.feeder.tail.IdentifiedFile;
import bindery.feeder.tail.OverwriteDetector;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import bindery.util.Plural;
import bindery.v1.Exchange;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the rows of one Kea lease file through an open descriptor, so that renames do not affect
 * it. Text after the last line feed is held back until the row is complete. Rows come in file
 * order, except for the {@link SortedRows} at the start. Not thread-safe; the caller closes it.
 */
final class KeaLeaseFile implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(KeaLeaseFile.class);
  private static final String BYTE_ORDER_MARK = FileSignature.BYTE_ORDER_MARK;
  private static final String HEADER_START = "address,duid,";

  private final String name;
  private final FileChannel channel;
  private final FileIdentity identity;
  private final OverwriteDetector overwrites;
  private final long sizeAtOpen;
  private final int sortBufferBytes;
  private final RewrittenRows rewritten = new RewrittenRows();
  private LineReader lines;
  private boolean isScanned; // for sorted rows
  private @Nullable SortedRows sorted; // null unless some of them are unread
  private volatile long bytesRead;
  private long startOffset; // offset at which reading started
  private @Nullable LeaseFileColumns columns; // null until the header is read
  private @Nullable FilePosition position; // null until all rows up to one are read

  private @Nullable LastRowIndex lastRows; // null once the indexed rows are read
  private boolean isOutdated;
  private long rowsBefore; // in earlier files
  private long indexedLines;

  private KeaLeaseFile(Path path, IdentifiedFile opened, int sortBufferBytes) throws IOException {
    name = path.toString();
    channel = opened.channel();
    identity = opened.identity();
    overwrites = new OverwriteDetector(channel);
    sizeAtOpen = channel.size();
    this.sortBufferBytes = sortBufferBytes;
    lines = new LineReader(Channels.newInputStream(channel));
  }

  static KeaLeaseFile open(Path path) throws IOException {
    return open(path, SortedRows.BUFFER_BYTES_MAX);
  }

  static KeaLeaseFile open(Path path, int sortBufferBytes) throws IOException {
    IdentifiedFile opened = IdentifiedFile.open(path);
    try {
      return new KeaLeaseFile(path, opened, sortBufferBytes);
    } catch (IOException e) {
      opened.channel().close();
      throw e;
    }
  }

  String name() {
    return name;
  }

  FileIdentity identity() {
    return identity;
  }

  long size() throws IOException {
    return channel.size();
  }

  /** Returns the number of bytes read so far. Thread-safe. */
  long bytesRead() {
    return bytesRead;
  }

  /** Returns the size of the header and the rows returned so far. */
  long offset() {
    return sorted == null ? lines.offset() : sorted.end().offset() - sorted.unreadBytes();
  }

  /** Returns the position before which all rows have been returned, or empty if there is none. */
  Optional<FilePosition> position() {
    return Optional.ofNullable(position);
  }

  /**
   * Reads the header unless it has been read already.
   *
   * @return false if there is no complete header yet; Kea creates the file before it writes the
   *     header
   * @throws KeaFormatException if this is not a DHCPv6 lease file
   */
  boolean readHeader() throws IOException, KeaFormatException {
    if (columns != null) {
      return true;
    }
    checkSignature(); // first, because a large file of another kind may have no line feed
    if (nextLine()) {
      columns = LeaseFileColumns.parseHeader(name + ":" + lines.lineNumber(), header());
    } else if (lines.hasPartialLine()) {
      String part = header();
      if (lines.isTooLong() || !(HEADER_START.startsWith(part) || part.startsWith(HEADER_START))) {
        throw new KeaFormatException(name + ": no header line (expected address,duid,...)");
      }
    }
    return columns != null;
  }

  private String header() {
    String text = LeaseFileColumns.text(lines.bytes());
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(BYTE_ORDER_MARK.length()) : text;
  }

  private void checkSignature() throws IOException, KeaFormatException {
    ByteBuffer head = ByteBuffer.allocate(FileSignature.HEAD_BYTES);
    int size = Math.max(0, channel.read(head, 0));
    Optional<String> problem = FileSignature.problem(Arrays.copyOf(head.array(), size));
    if (problem.isPresent()) {
      throw new KeaFormatException(name + ": not a Kea lease file: " + problem.get());
    }
  }

  /**
   * Returns the next complete row, or null if there is none yet.
   *
   * @throws KeaFormatException if this is not a DHCPv6 lease file
   */
  @Nullable FeedEntry next(RelayVariables variables) throws IOException, KeaFormatException {
    if (!readHeader()) {
      return null;
    }
    if (!isScanned) {
      scanSortedRows();
    }
    FeedEntry entry = nextSortedRow(variables);
    if (entry == null && nextLine()) {
      position = lines.position(identity);
      LineRange line = LineRange.of(name, lines.lineNumber());
      byte[] text = lineText();
      entry =
          lines.isTooLong() && text.length == 0
              ? new Malformed(
                  line, "the row is longer than " + LineReader.LINE_BYTES_MAX + " bytes")
              : parseRow(withoutTornRow(text, line), line, variables);
    }
    bytesRead = sorted == null ? startOffset + lines.bytesRead() : offset();
    return entry;
  }

  /**
   * Adds the unread rows to the index, so that a row with a later one is not returned as current.
   * With binding variables, it also finds the {@link RewrittenRows}.
   *
   * @param before the number of lines in earlier files
   * @return that number including this file
   */
  long addTo(LastRowIndex index, long before, RelayVariables variables)
      throws IOException, KeaFormatException {
    if (!readHeader()) {
      return before;
    }
    if (!isScanned) {
      scanSortedRows();
    }
    long offset = lines.offset();
    long line = lines.lineNumber();
    if (before == 0 && sorted != null) {
      seek(sorted.end().offset(), sorted.end().line()); // these supersede no row
    }
    long size = channel.size();
    while (lines.offset() < size && nextLine()) {
      byte[] text = lineText();
      byte[] row = Objects.requireNonNullElse(requireColumns().rowAfterTornRow(text), text);
      String address = addressOf(row);
      if (!address.isEmpty()) {
        index.add(address, before + lines.lineNumber());
      }
      if (!variables.isEmpty()) {
        trySplit(row).ifPresent(cells -> rewritten.add(cells, lines.lineNumber()));
      }
    }
    lastRows = index;
    rowsBefore = before;
    indexedLines = lines.lineNumber();
    seek(offset, line);
    return before + indexedLines;
  }

  private Optional<LeaseRowCells> trySplit(byte[] row) {
    try {
      return Optional.of(requireColumns().split(row));
    } catch (MalformedLeaseException e) {
      return Optional.empty(); // reported when the row is read
    }
  }

  private String addressOf(byte[] row) {
    try {
      return requireColumns().splitRequired(row).text("address");
    } catch (MalformedLeaseException e) {
      return ""; // reported when the row is read
    }
  }

  /** Notes that a later file has, or is about to get, the current state of every lease. */
  void markOutdated() {
    isOutdated = true;
  }

  private boolean isCurrent(LeaseRowCells row, long line) {
    if (line > indexedLines) {
      lastRows = null;
    }
    return !isOutdated
        && (lastRows == null || lastRows.isLast(row.text("address"), rowsBefore + line));
  }

  // Rows appended after the file was opened are left out. Otherwise offset() could reach the size
  // at opening, which ends a resync, before all older rows have been returned.
  private void scanSortedRows() throws IOException {
    isScanned = true;
    sorted =
        new SortedRows.Scan(name, channel, identity, requireColumns())
            .run(lines.offset(), lines.lineNumber(), sizeAtOpen, sortBufferBytes);
    seek(lines.offset(), lines.lineNumber());
  }

  private @Nullable FeedEntry nextSortedRow(RelayVariables variables) throws IOException {
    while (sorted != null) {
      SortedRows.Row row = sorted.next();
      FeedEntry entry = isBlank(row.bytes) ? null : parseSortedRow(row, sorted, variables);
      if (sorted.unreadBytes() == 0) {
        FilePosition end = sorted.end();
        sorted = null;
        position = end;
        seek(end.offset(), end.line());
      }
      if (entry != null) {
        return entry;
      }
    }
    return null;
  }

  /** Parses a row, together with the next one if both come from the same exchange. */
  private FeedEntry parseSortedRow(SortedRows.Row row, SortedRows rows, RelayVariables variables)
      throws IOException {
    SortedRows.Row following = rows.peekSameClient(row);
    Exchange joined = following == null ? null : join(row, following, variables);
    if (joined == null) {
      return parseRow(row.bytes, LineRange.of(name, row.line), variables);
    }
    var unused = rows.next();
    return new Update(new LineRange(name, row.line, row.line, 2), joined);
  }

  private @Nullable Exchange join(
      SortedRows.Row first, SortedRows.Row second, RelayVariables variables) {
    if (rewritten.contains(first.line) || rewritten.contains(second.line)) {
      return null;
    }
    try {
      LeaseRowCells one = requireColumns().split(first.bytes);
      LeaseRowCells other = requireColumns().split(second.bytes);
      boolean isCurrent = isCurrent(one, first.line);
      return isCurrent == isCurrent(other, second.line)
          ? LeaseRowParser.of(one, variables)
              .toExchangeWith(LeaseRowParser.of(other, variables), isCurrent)
          : null;
    } catch (MalformedLeaseException e) {
      return null; // parsing the rows one by one reports the error with its line
    }
  }

  // Skips blank lines, as Kea does.
  private boolean nextLine() throws IOException {
    boolean hasLine;
    do {
      hasLine = lines.nextComplete();
    } while (hasLine && lines.lineBytes() <= 2 && isBlank(lines.bytes()));
    return hasLine;
  }

  /**
   * Returns the current line. A power cut can leave more zeros than a line may have. Of such a
   * line, this returns the end, where the next row is. Any other line that is too long is empty.
   */
  private byte[] lineText() throws IOException {
    if (!lines.isTooLong()) {
      return lines.bytes();
    }
    ByteBuffer end = ByteBuffer.allocate(LineReader.LINE_BYTES_MAX);
    long from = lines.offset() - 1 - end.capacity();
    while (end.hasRemaining()) {
      if (channel.read(end, from + end.position()) < 0) {
        return lines.bytes(); // detectModification reports the truncation
      }
    }
    return TornRow.hasZero(end.array()) ? end.array() : lines.bytes();
  }

  private static boolean isBlank(byte[] line) {
    return LeaseFileColumns.lengthWithoutReturn(line) == 0;
  }

  /**
   * Returns an entry for the text after the last line feed. Call it once the file has stopped
   * growing.
   */
  Optional<FeedEntry> partialRow() {
    return lines.hasPartialLine()
        ? Optional.of(new Ignored(LineRange.of(name, lines.lineNumber() + 1), Ignored.UNFINISHED))
        : Optional.empty();
  }

  private byte[] withoutTornRow(byte[] text, LineRange line) {
    byte[] row = requireColumns().rowAfterTornRow(text);
    if (row == null) {
      return text;
    }

    LOG.warn(
        "event=row_warning {}: the line begins with a part of another row or with zeros, as after a full disk"
            + " or a power cut; the whole row after that is fed; Kea drops this line at its next cleanup or start, so the"
            + " lease can be missing from then until the client renews; check the disk, and see"
            + " docs/troubleshoot.md#a-row-cannot-be-fed",
        line);
    return row;
  }

  private FeedEntry parseRow(byte[] row, LineRange line, RelayVariables variables) {
    if (rewritten.contains(line.first())) {
      return new Ignored(line, IgnoreReason.REWRITTEN.label());
    }
    return LeaseRowParser.toEntry(
        requireColumns(), row, line, cells -> isCurrent(cells, line.first()), variables);
  }

  private LeaseFileColumns requireColumns() {
    if (columns == null) {
      throw new IllegalStateException(name + ": a row was parsed before the header was read");
    }
    return columns;
  }

  /**
   * Resumes after a row that was read earlier, possibly by another process.
   *
   * @return false if that row is not at the position
   * @throws KeaFormatException if this is not a DHCPv6 lease file
   */
  boolean resumeFrom(FilePosition from) throws IOException, KeaFormatException {
    if (!readHeader() || !overwrites.contains(OverwriteDetector.Entry.before(from))) {
      return false;
    }
    isScanned = true;
    seek(from.offset(), from.line());
    position = from;
    return true;
  }

  /** Returns the raw lines from the start of the file. Call it only before {@link #readHeader}. */
  LineReader rewind() throws IOException, KeaFormatException {
    checkSignature();
    seek(0, 0);
    return lines;
  }

  private void seek(long offset, long linesBefore) throws IOException {
    channel.position(offset);
    startOffset = offset;
    lines = new LineReader(Channels.newInputStream(channel), offset, linesBefore);
  }

  /** Returns a message if the file was truncated or rewritten, or empty if it has only grown. */
  Optional<String> detectModification() throws IOException {
    long size = channel.size();
    long consumed = sorted == null ? startOffset + lines.bytesRead() : sorted.end().offset();
    if (size < consumed) {
      return Optional.of(
          name
              + " was truncated to "
              + Plural.of(size, "byte")
              + " (expected at least the "
              + consumed
              + " already read)");
    }
    if (position == null) {
      return Optional.empty();
    }
    return overwrites
        .findChanged(OverwriteDetector.Entry.before(position))
        .map(
            row ->
                "%s: line %s has changed since it was read (expected Kea to only append rows)"
                    .formatted(name, row.line()));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
