package bindery.kea.csv;

import bindery.feeder.LineReader;
import bindery.feeder.tail.FileSignature;
import bindery.kea.lease.KeaCsvEscapes;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.syntax.KeaFormatException;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects the CSV dialect in which a spreadsheet or an editor saved a Kea lease file, and converts
 * its rows to Kea's own form.
 *
 * <p>No cell of Kea's has a line break. So each line is parsed by itself, and a stray quote cannot
 * hide the rows after it. Text has one char for each byte.
 */
final class LeaseFileDialect {
  private static final int HEADER_LINE_MAX = 50;
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
  private static final String EMPTY_ROW_CHARS = ",;\t| \"\r";
  private static final Pattern DUID = Pattern.compile("(\\p{XDigit}{2}:){6}");

  private final char separator;
  private final LeaseFileColumns columns;
  private final int columnCount;
  private final boolean hasKeaHeader;

  private LeaseFileDialect(
      char separator, LeaseFileColumns columns, int columnCount, boolean hasKeaHeader) {
    this.separator = separator;
    this.columns = columns;
    this.columnCount = columnCount;
    this.hasKeaHeader = hasKeaHeader;
  }

  /**
   * Reads up to the header, skipping any title above it. Returns empty if there is no header.
   *
   * @throws KeaFormatException if the header is invalid, or a lease comes before it
   */
  static Optional<LeaseFileDialect> readHeader(String name, LineReader lines)
      throws IOException, KeaFormatException {
    boolean hasTitle = false;
    while (lines.lineNumber() < HEADER_LINE_MAX
        && lines.nextComplete()
        && FileSignature.problem(lines.bytes()).isEmpty()) {
      String location = name + ":" + lines.lineNumber();
      String line = LeaseFileColumns.text(lines.bytes()).replace(FileSignature.BYTE_ORDER_MARK, "");
      for (char separator : SEPARATORS) {
        List<String> names = columnNames(line, separator);
        if (LeaseFileColumns.resemblesHeader(names)) {
          String header = String.join(",", names);
          return Optional.of(
              new LeaseFileDialect(
                  separator,
                  LeaseFileColumns.parseHeader(location, header),
                  names.size(),
                  !hasTitle && header.equals(line)));
        }
      }
      // Sorting a sheet can move its header down. The resync would remove the leases above it.
      if (DUID.matcher(line).find()) {
        throw new KeaFormatException(
            location + ": no header line above this lease (expected address,duid,... first)");
      }
      hasTitle |= !line.isEmpty();
    }
    return Optional.empty();
  }

  private static List<String> columnNames(String line, char separator) {
    try {
      return cells(line, separator, 0).stream()
          .map(cell -> cell.toLowerCase(Locale.ROOT).replaceAll("[ -]+", "_"))
          .toList();
    } catch (MalformedLeaseException e) {
      return List.of(); // a title, or a header with another separator
    }
  }

  /** Returns the cells as Kea escapes them, without the empty ones after {@code countMin}. */
  private static List<String> cells(String line, char separator, int countMin)
      throws MalformedLeaseException {
    if (line.indexOf('\r') >= 0) {
      throw new MalformedLeaseException("the row has a CR line ending (expected LF or CRLF)");
    }
    List<String> cells = new ArrayList<>();
    try {
      CsvReader.builder()
          .fieldSeparator(separator)
          .trimWhitespacesAroundQuotes(true)
          .ofSingleCsvRecord(line)
          .getFields()
          .forEach(cell -> cells.add(cell.strip().replace(",", KeaCsvEscapes.COMMA)));
    } catch (CsvParseException e) {
      throw new MalformedLeaseException(
          "the row is not valid CSV (expected quotes around a whole cell, and doubled inside it)",
          e);
    }
    while (cells.size() > countMin && cells.get(cells.size() - 1).isEmpty()) {
      cells.remove(cells.size() - 1);
    }
    return cells;
  }

  /** Returns whether the header or one of the remaining lines is not in Kea's own form. */
  boolean isEdited(LineReader lines) throws IOException {
    boolean isEdited = !hasKeaHeader;
    while (!isEdited && lines.nextComplete()) {
      isEdited = isEditedRow(lines.bytes());
    }
    return isEdited;
  }

  private boolean isEditedRow(byte[] row) {
    if (isEmptyRow(row)) {
      return LeaseFileColumns.lengthWithoutReturn(row) > 0;
    }
    try {
      return columns.split(row).hasQuotedOrPaddedCell();
    } catch (MalformedLeaseException e) {
      return LeaseFileColumns.text(row).contains(",\""); // a quoted cell can contain commas
    }
  }

  /** Returns whether a line has only separators, quotes and spaces. */
  static boolean isEmptyRow(byte[] row) {
    for (byte character : row) {
      if (EMPTY_ROW_CHARS.indexOf(character) < 0) {
        return false;
      }
    }
    return true;
  }

  LeaseFileColumns columns() {
    return columns;
  }

  /** Returns the row as Kea would have written it. */
  byte[] toKeaForm(byte[] row) throws MalformedLeaseException {
    List<String> cells = cells(LeaseFileColumns.text(row), separator, columnCount);
    // A truncated row or an unclosed quote must not pass as a row of an older Kea.
    if (cells.size() < columnCount) {
      throw new MalformedLeaseException(
          "the row ends in column %s (expected %s columns as in the header, and no unclosed quote)"
              .formatted(cells.size(), columnCount));
    }
    return String.join(",", cells).getBytes(StandardCharsets.ISO_8859_1);
  }
}
