package bindery.kea;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Fault;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedEntry.Lines;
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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * One open lease file, row by row, through one descriptor, whatever becomes of its name. What
 * follows its last line feed is still being written: it waits. Memory: one row. One thread; closed
 * by who opened it.
 */
final class LeaseFile implements Closeable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int LEASE_MAX = 45; // characters of an IPv6 address

  private static final String MARK = FileSignature.BYTE_ORDER_MARK;
  private static final String HEADER_START = "address,duid,";

  private final String name;
  private final FileChannel channel;
  private final FileIdentity identity;
  private LineReader lines;
  private long readBefore; // where the reading began
  private long sizeChecked;
  private @Nullable Columns columns; // from the header on
  private @Nullable FilePosition position; // from the first row on

  private LeaseFile(Path path, FileChannel channel, FileIdentity identity) {
    name = path.toString();
    this.channel = channel;
    this.identity = identity;
    lines = new LineReader(Channels.newInputStream(channel));
  }

  /**
   * Opens the file that has that name.
   *
   * @throws NoSuchFileException if there is none
   * @throws IOException if it cannot be opened, or was renamed at every try
   */
  static LeaseFile open(Path path) throws IOException {
    IdentifiedFile opened = IdentifiedFile.open(path);
    return new LeaseFile(path, opened.channel(), opened.identity());
  }

  /** The name under which it was opened. */
  String name() {
    return name;
  }

  /** Which file it is. */
  FileIdentity identity() {
    return identity;
  }

  /** How many octets it has now. */
  long size() throws IOException {
    return channel.size();
  }

  /** How many octets were taken from it so far. */
  long bytesRead() {
    return lines.bytesRead();
  }

  /** How many octets lie before what follows the last row that was read. */
  long offset() {
    return lines.offset();
  }

  /** Where the last row that was read ends; empty if there was none. */
  Optional<FilePosition> position() {
    return Optional.ofNullable(position);
  }

  /**
   * Reads the header, if it is there and was not read yet.
   *
   * @return whether it was read; not so in a file that is still empty, since Kea makes a new one
   *     before it writes the header
   * @throws KeaFormatException if it is none of a DHCPv6 lease file
   */
  boolean readHeader() throws IOException, KeaFormatException {
    if (columns != null) {
      return true;
    }
    if (nextLine()) {
      checkSignature();
      columns = Columns.ofHeader(name + ":" + lines.number(), header());
    } else if (lines.hasPart()) {
      checkSignature();
      String part = header();
      if (lines.isTooLong() || !(HEADER_START.startsWith(part) || part.startsWith(HEADER_START))) {
        throw new KeaFormatException(name + ": no header line (expected address,duid,...)");
      }
    }
    return columns != null;
  }

  private String header() {
    String text = text();
    return text.startsWith(MARK) ? text.substring(MARK.length()) : text;
  }

  private void checkSignature() throws IOException, KeaFormatException {
    ByteBuffer head = ByteBuffer.allocate(FileSignature.HEAD_BYTES);
    int size = Math.max(0, channel.read(head, 0));
    Optional<String> problem = FileSignature.problem(Arrays.copyOf(head.array(), size));
    if (problem.isPresent()) {
      throw new KeaFormatException(name + ": not a lease file of Kea: " + problem.get());
    }
  }

  /**
   * The next whole row.
   *
   * @return null if there is none now
   * @throws KeaFormatException if the file has no header of a DHCPv6 lease file
   */
  @Nullable FeedEntry next() throws IOException, KeaFormatException {
    if (!readHeader() || !nextLine()) {
      return null;
    }
    position =
        new FilePosition(
            identity, lines.offset(), lines.number(), lines.lineBytes(), lines.lineCrc());
    return row();
  }

  // Blank lines are passed over, as by Kea.
  private boolean nextLine() throws IOException {
    boolean isLine;
    do {
      isLine = lines.nextWhole();
    } while (isLine && lines.lineBytes() <= 2 && text().isEmpty());
    return isLine;
  }

  // Kea writes a carriage return of its own as an escape: one at the end is an editor's.
  private String text() {
    String text = new String(lines.octets(), StandardCharsets.ISO_8859_1);
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  /** What stands behind the last line feed, if nothing will be added to it any more. */
  Optional<FeedEntry> unfinished() {
    return lines.hasPart()
        ? Optional.of(new LeftOut(Lines.of(name, lines.number() + 1), LeftOut.UNFINISHED))
        : Optional.empty();
  }

  private FeedEntry row() {
    Lines line = Lines.of(name, lines.number());
    if (lines.isTooLong()) {
      return new Fault(line, "more than " + LineReader.LINE_BYTES_MAX + " octets in one row");
    }
    String text = text();
    try {
      RowMeaning meaning = RowMeaning.of(known().split(text));
      Optional<LeftOutReason> leftOut = meaning.leftOut();
      return leftOut.isPresent()
          ? new LeftOut(line, leftOut.get().text())
          : new Update(line, meaning.exchange());
    } catch (InvalidClientException e) {
      return new Skipped(line, String.valueOf(e.getMessage()));
    } catch (MalformedRowException e) {
      String lease = text.substring(0, Math.max(0, Math.min(text.indexOf(','), LEASE_MAX)));
      return new Fault(line, lease, String.valueOf(e.getMessage()));
    }
  }

  private Columns known() {
    if (columns == null) {
      throw new IllegalStateException(name + ": a row before the header");
    }
    return columns;
  }

  /**
   * Goes on behind a row that was read before, perhaps by another process.
   *
   * @return false if there is no such row at that place
   * @throws KeaFormatException if the file has no header of a DHCPv6 lease file
   */
  boolean goOnFrom(FilePosition from) throws IOException, KeaFormatException {
    if (!readHeader() || !holds(from)) {
      return false;
    }
    channel.position(from.offset());
    readBefore = from.offset();
    lines = new LineReader(Channels.newInputStream(channel), from.offset(), from.line());
    position = from;
    return true;
  }

  /** Whether the row that ends there is the one that was read. */
  private boolean holds(FilePosition place) throws IOException {
    CRC32 crc = new CRC32();
    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    long at = place.offset() - place.rowBytes();
    while (at < place.offset()) {
      chunk.clear().limit((int) Math.min(CHUNK_BYTES, place.offset() - at));
      if (channel.read(chunk, at) <= 0) {
        return false;
      }
      at += chunk.position();
      crc.update(chunk.flip());
    }
    return (int) crc.getValue() == place.rowCrc();
  }

  /**
   * What speaks against its being the file that was read so far, and only longer; empty if nothing
   * does.
   */
  Optional<String> fault() throws IOException {
    long size = channel.size();
    long read = readBefore + lines.bytesRead();
    if (size < read) {
      return Optional.of(
          name + " has " + size + " octets (expected at least the " + read + " that were read)");
    }
    FilePosition last = position;
    if (size != sizeChecked && last != null) {
      if (!holds(last)) {
        return Optional.of(
            name + ": line " + last.line() + " is another than was read (expected rows to stay)");
      }
      sizeChecked = size;
    }
    return Optional.empty();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
