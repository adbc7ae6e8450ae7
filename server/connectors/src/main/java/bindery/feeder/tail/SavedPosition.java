package bindery.feeder.tail;

import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;

/**
 * Holds and serializes the position up to which a tailer's entries are acknowledged.
 *
 * <pre>{@code
 * Text   := "bindery-position 1" LF (name " " value LF)* "crc32 " hex LF      in this order, UTF-8
 *
 * source, feeder, file     the owner: its names and the absolute path of the lease file
 * epoch, sequence          the last acknowledged item
 * incarnation              the cluster's incarnation, hexadecimal
 * swept                    whether the last full resync and every row since could be fed
 * device, inode            the file that was read last
 * offset, line             the position in that file
 * row-bytes, row-crc32     the last row, including its line feed
 * session                  the last session; files up to 0.5.0 lack it, which reads as 0
 * crc32                    checksum of all preceding lines
 * }</pre>
 *
 * <p>If the cluster remembers less, the tailer resyncs. Otherwise it harmlessly resends the later
 * rows, up to a second of them, with new sequence numbers. A position always follows a row, because
 * the next file may have the same header and inode.
 */
record SavedPosition(
    Owner owner,
    long epoch,
    long session,
    long sequence,
    ByteString incarnation,
    boolean isSwept,
    FilePosition position) {
  private static final String FIRST_LINE = "bindery-position 1";
  private static final List<String> NAMES =
      List.of(
          "source",
          "feeder",
          "file",
          "epoch",
          "sequence",
          "incarnation",
          "swept",
          "device",
          "inode",
          "offset",
          "line",
          "row-bytes",
          "row-crc32");
  private static final HexFormat HEX = HexFormat.of();

  /** The tailer that a position belongs to. The file's path is absolute, without line feeds. */
  record Owner(String source, String feeder, String file) {
    @Override
    public String toString() {
      return "source " + source + ", feeder " + feeder + ", file " + file;
    }
  }

  SavedPosition onDevice(long device) {
    FilePosition moved =
        new FilePosition(
            new FileIdentity(device, position.file().inode()),
            position.offset(),
            position.line(),
            position.rowBytes(),
            position.rowCrc());
    return new SavedPosition(owner, epoch, session, sequence, incarnation, isSwept, moved);
  }

  String format() {
    List<String> values =
        List.of(
            owner.source(),
            owner.feeder(),
            owner.file(),
            String.valueOf(epoch),
            String.valueOf(sequence),
            HEX.formatHex(incarnation.toByteArray()),
            String.valueOf(isSwept),
            String.valueOf(position.file().device()),
            String.valueOf(position.file().inode()),
            String.valueOf(position.offset()),
            String.valueOf(position.line()),
            String.valueOf(position.rowBytes()),
            HEX.toHexDigits(position.rowCrc()));
    StringBuilder text = new StringBuilder(FIRST_LINE).append('\n');
    for (int i = 0; i < values.size(); i++) {
      text.append(NAMES.get(i)).append(' ').append(values.get(i)).append('\n');
    }
    if (session != 0) {
      text.append("session ").append(session).append('\n');
    }
    return text + "crc32 " + checksum(text.toString()) + "\n";
  }

  private static String checksum(String text) {
    CRC32 crc = new CRC32();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return HEX.toHexDigits((int) crc.getValue());
  }

  /** Parses the output of {@link #format}; throws if it is damaged or has another format. */
  static SavedPosition parse(String text) throws UnusablePositionException {
    if (!text.startsWith("bindery-position ")) {
      throw new UnusablePositionException(
          "not a position file (expected the first line " + FIRST_LINE + ")");
    }
    int last = text.lastIndexOf("crc32 ");
    if (!text.startsWith(FIRST_LINE + "\n")) {
      throw new UnusablePositionException(
          "unsupported position file format (expected the first line " + FIRST_LINE + ")");
    }
    String body = text.substring(0, Math.max(0, last));
    if (!text.substring(body.length()).equals("crc32 " + checksum(body) + "\n")) {
      throw new UnusablePositionException(
          "the position file is damaged (expected a matching CRC-32 on the last line)");
    }
    Map<String, String> values = new HashMap<>();
    body.lines()
        .skip(1)
        .forEach(
            line -> {
              int space = Math.max(0, line.indexOf(' '));
              values.put(line.substring(0, space), line.substring(space + 1));
            });
    if (!values.keySet().containsAll(NAMES)) {
      throw new UnusablePositionException(
          "the position file is damaged (expected lines for " + String.join(", ", NAMES) + ")");
    }
    try {
      return fromValues(values);
    } catch (IllegalArgumentException e) {
      throw new UnusablePositionException("the position file is damaged: " + e.getMessage(), e);
    }
  }

  private static SavedPosition fromValues(Map<String, String> values) {
    return new SavedPosition(
        new Owner(value(values, "source"), value(values, "feeder"), value(values, "file")),
        Long.parseLong(value(values, "epoch")),
        Long.parseLong(values.getOrDefault("session", "0")),
        Long.parseLong(value(values, "sequence")),
        ByteString.copyFrom(HEX.parseHex(value(values, "incarnation"))),
        Boolean.parseBoolean(value(values, "swept")),
        new FilePosition(
            new FileIdentity(
                Long.parseLong(value(values, "device")), Long.parseLong(value(values, "inode"))),
            Long.parseLong(value(values, "offset")),
            Long.parseLong(value(values, "line")),
            Long.parseLong(value(values, "row-bytes")),
            HexFormat.fromHexDigits(value(values, "row-crc32"))));
  }

  private static String value(Map<String, String> values, String name) {
    return Objects.requireNonNull(values.get(name), name);
  }
}
