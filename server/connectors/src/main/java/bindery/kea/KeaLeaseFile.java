package bindery.kea;

import bindery.base.Plural;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.FileSignature;
import bindery.feeder.IdentifiedFile;
import bindery.feeder.LineReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one Kea lease file through an open descriptor, so that renames do not affect
 * it. Text after the last line feed is held back until the row is complete. Buffers one row. Not
 * thread-safe; the caller closes it.
 */
final class KeaLeaseFile implements Closeable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int ADDRESS_CHARS_MAX = 45; // characters of an IPv6 address

  private static final String BYTE_ORDER_MARK = FileSignature.BYTE_ORDER_MARK;
  private static final String HEADER_START = "address,duid,";

  private final String name;
  private final FileChannel channel;
  private final FileIdentity identity;
  private LineReader lines;
  private long startOffset; // offset at which reading started
  private long verifiedSize;
  private @Nullable LeaseFileColumns columns; // null until the header is read
  private @Nullable FilePosition position; // null until the first row is read

  private KeaLeaseFile(Path path, FileChannel channel, FileIdentity identity) {
    name = path.toString();
    this.channel = channel;
    this.identity = identity;
    lines = new LineReader(Channels.newInputStream(channel));
  }

  static KeaLeaseFile open(Path path) throws IOException {
    IdentifiedFile opened = IdentifiedFile.open(path);
    return new KeaLeaseFile(path, opened.channel(), opened.identity());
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

  long bytesRead() {
    return lines.bytesRead();
  }

  long offset() {
    return lines.offset();
  }

  /** Returns the position after the last row read, or empty if there was none. */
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
    if (nextLine()) {
      checkSignature();
      columns = LeaseFileColumns.parseHeader(name + ":" + lines.lineNumber(), header());
    } else if (lines.hasPartialLine()) {
      checkSignature();
      String part = header();
      if (lines.isTooLong() || !(HEADER_START.startsWith(part) || part.startsWith(HEADER_START))) {
        throw new KeaFormatException(name + ": no header line (expected address,duid,...)");
      }
    }
    return columns != null;
  }

  private String header() {
    String text = lineText();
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
  @Nullable FeedEntry next() throws IOException, KeaFormatException {
    if (!readHeader() || !nextLine()) {
      return null;
    }
    position =
        new FilePosition(
            identity, lines.offset(), lines.lineNumber(), lines.lineBytes(), lines.lineCrc());
    return parseRow();
  }

  // Skips blank lines, as Kea does.
  private boolean nextLine() throws IOException {
    boolean hasLine;
    do {
      hasLine = lines.nextComplete();
    } while (hasLine && lines.lineBytes() <= 2 && lineText().isEmpty());
    return hasLine;
  }

  // Kea escapes carriage returns, so a trailing one comes from an editor.
  private String lineText() {
    String text = new String(lines.bytes(), StandardCharsets.ISO_8859_1);
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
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

  private FeedEntry parseRow() {
    LineRange line = LineRange.of(name, lines.lineNumber());
    if (lines.isTooLong()) {
      return new Malformed(line, "the row is longer than " + LineReader.LINE_BYTES_MAX + " bytes");
    }
    String text = lineText();
    try {
      LeaseRowParser parser = LeaseRowParser.of(requireColumns().split(text));
      Optional<IgnoreReason> ignoreReason = parser.ignoreReason();
      return ignoreReason.isPresent()
          ? new Ignored(line, ignoreReason.get().label())
          : new Update(line, parser.toExchange());
    } catch (InvalidClientException e) {
      return new Skipped(line, String.valueOf(e.getMessage()));
    } catch (MalformedLeaseException e) {
      String lease = text.substring(0, Math.max(0, Math.min(text.indexOf(','), ADDRESS_CHARS_MAX)));
      return new Malformed(line, lease, String.valueOf(e.getMessage()));
    }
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
    if (!readHeader() || !hasRowAt(from)) {
      return false;
    }
    channel.position(from.offset());
    startOffset = from.offset();
    lines = new LineReader(Channels.newInputStream(channel), from.offset(), from.line());
    position = from;
    return true;
  }

  private boolean hasRowAt(FilePosition rowEnd) throws IOException {
    CRC32 crc = new CRC32();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    long readOffset = rowEnd.offset() - rowEnd.rowBytes();
    while (readOffset < rowEnd.offset()) {
      chunk.clear().limit((int) Math.min(CHUNK_BYTES, rowEnd.offset() - readOffset));
      if (channel.read(chunk, readOffset) <= 0) {
        return false;
      }
      readOffset += chunk.position();
      crc.update(chunk.flip());
    }
    return (int) crc.getValue() == rowEnd.rowCrc();
  }

  /** Returns a message if the file was truncated or rewritten, or empty if it has only grown. */
  Optional<String> detectModification() throws IOException {
    long size = channel.size();
    long consumed = startOffset + lines.bytesRead();
    if (size < consumed) {
      return Optional.of(
          name
              + " was truncated to "
              + Plural.of(size, "byte")
              + " (expected at least the "
              + consumed
              + " already read)");
    }
    FilePosition last = position;
    if (size != verifiedSize && last != null) {
      if (!hasRowAt(last)) {
        return Optional.of(
            name
                + ": line "
                + last.line()
                + " has changed since it was read (expected Kea to only append rows)");
      }
      verifiedSize = size;
    }
    return Optional.empty();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
