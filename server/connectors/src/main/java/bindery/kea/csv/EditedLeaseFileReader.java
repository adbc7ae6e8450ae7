package bindery.kea.csv;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedInput;
import bindery.feeder.LineReader;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a set of Kea lease files once, if a spreadsheet or an editor has changed the form of any of
 * them. See {@link LeaseFileDialect}.
 *
 * <p>The rows may have been sorted, so the last row of an address is not flagged as current, and
 * the newest one wins. Not thread-safe; the caller closes it.
 */
final class EditedLeaseFileReader implements FeedInput {
  private record Table(String name, LineReader lines, LeaseFileDialect dialect) {}

  private final List<KeaLeaseFile> files;
  private final List<Table> tables = new ArrayList<>();
  private final RelayVariables variables;
  private long bytesTotal;
  private int current;

  /** Reads the headers, and then takes ownership of the files. */
  EditedLeaseFileReader(List<KeaLeaseFile> files, RelayVariables variables)
      throws IOException, KeaFormatException {
    this.files = files;
    this.variables = variables;
    for (KeaLeaseFile file : files) {
      LineReader lines = file.rewind();
      Optional<LeaseFileDialect> dialect = LeaseFileDialect.readHeader(file.name(), lines);
      if (dialect.isPresent()) {
        tables.add(new Table(file.name(), lines, dialect.get()));
        bytesTotal += file.size();
      } else if (file.size() > 0) {
        throw new KeaFormatException(file.name() + ": no header line (expected address,duid,...)");
      }
    }
  }

  /** Scans unread files for anything that Kea's own form lacks, and leaves them unread. */
  static boolean isAnyEdited(List<KeaLeaseFile> files) throws IOException, KeaFormatException {
    for (KeaLeaseFile file : files) {
      LineReader lines = file.rewind();
      Optional<LeaseFileDialect> dialect = LeaseFileDialect.readHeader(file.name(), lines);
      boolean isEdited = dialect.isPresent() && dialect.get().isEdited(lines);
      var unused = file.rewind();
      if (isEdited) {
        return true;
      }
    }
    return false;
  }

  @Override
  public @Nullable FeedEntry next() throws IOException {
    while (current < tables.size()) {
      Table table = tables.get(current);
      LineReader lines = table.lines();
      if (!lines.next()) {
        current++;
      } else if (lines.isTooLong() || !LeaseFileDialect.isEmptyRow(lines.bytes())) {
        return parseRow(table);
      }
    }
    return null;
  }

  private FeedEntry parseRow(Table table) {
    LineRange line = LineRange.of(table.name(), table.lines().lineNumber());
    if (table.lines().isTooLong()) {
      return new Malformed(line, "the row is longer than " + LineReader.LINE_BYTES_MAX + " bytes");
    }
    try {
      byte[] row = table.dialect().toKeaForm(table.lines().bytes());
      return LeaseRowParser.toEntry(
          table.dialect().columns(), row, line, cells -> false, variables);
    } catch (MalformedLeaseException e) {
      return new Malformed(line, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public long bytesRead() {
    return tables.stream().mapToLong(table -> table.lines().bytesRead()).sum();
  }

  @Override
  public long bytesTotal() {
    return bytesTotal;
  }

  @Override
  public void close() throws IOException {
    LeaseFileSet.close(files);
  }
}
