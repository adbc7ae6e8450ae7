package bindery.kea.csv;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedInput;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads Kea's DHCPv6 memfile lease file and its cleanup (LFC) files once, returning each row as an
 * exchange. Rows come in file order, except that the output of a cleanup is reordered by client
 * ({@link SortedRows}).
 *
 * <p>No row is flagged as a copy. The file is a journal in which the last row of an address wins,
 * so rows are sent as ordered events. That last row is flagged as current, so that the cluster
 * applies it even with an older CLT. Sending only the active leases, as copies, would require the
 * whole file in memory.
 *
 * <p>If a file is not in this form, {@link #open} returns an {@link EditedLeaseFileReader}.
 *
 * <pre>{@code
 * File   := Header LF (Row LF)*           text after the last LF is incomplete and ignored
 * Header := name ("," name)*              columns are found by name, since versions differ
 * Row    := cell ("," cell)*              no quoting; for escapes see KeaCsvEscapes
 *
 * 2001:db8::1,00:03:00:01:00:11:22:33:44:55,7200,1788007200,1024,4500,0,1,128,0,0,,,0,,0,0,0
 * }</pre>
 *
 * Not thread-safe; the caller closes it.
 */
public final class KeaLeaseFileReader implements FeedInput {
  private final List<KeaLeaseFile> files;
  private final long bytesTotal;
  private final RelayVariables variables;
  private int current;

  private KeaLeaseFileReader(List<KeaLeaseFile> files, long bytesTotal, RelayVariables variables) {
    this.files = files;
    this.variables = variables;
    this.bytesTotal = bytesTotal;
  }

  /**
   * Opens a lease file and its cleanup files, and reads their headers.
   *
   * @throws IOException if none exists or one cannot be read
   * @throws KeaFormatException if one is not a DHCPv6 lease file
   */
  public static FeedInput open(Path base, RelayVariables variables)
      throws IOException, KeaFormatException {
    List<KeaLeaseFile> set = LeaseFileSet.open(base);
    try {
      if (EditedLeaseFileReader.isAnyEdited(set)) {
        return new EditedLeaseFileReader(set, variables);
      }
      boolean anyHeader = false;
      long bytesTotal = 0;
      for (KeaLeaseFile file : set) {
        bytesTotal += file.size();
        anyHeader |= file.readHeader();
      }
      if (!anyHeader) {
        throw new KeaFormatException(base + ": no header line (expected address,duid,...)");
      }
      LeaseFileSet.findLastRows(set, variables);
      return new KeaLeaseFileReader(set, bytesTotal, variables);
    } catch (IOException | KeaFormatException | RuntimeException e) {
      LeaseFileSet.close(set);
      throw e;
    }
  }

  @Override
  public @Nullable FeedEntry next() throws IOException {
    while (current < files.size()) {
      KeaLeaseFile file = files.get(current);
      FeedEntry row = readRow(file);
      if (row != null) {
        return row;
      }
      current++;
      Optional<FeedEntry> partialRow = file.partialRow();
      if (partialRow.isPresent()) {
        return partialRow.get();
      }
    }
    return null;
  }

  private @Nullable FeedEntry readRow(KeaLeaseFile file) throws IOException {
    try {
      return file.next(variables);
    } catch (KeaFormatException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public long bytesRead() {
    return files.stream().mapToLong(KeaLeaseFile::bytesRead).sum();
  }

  /** Returns the total size when the files were opened; Kea may have appended since. */
  @Override
  public long bytesTotal() {
    return bytesTotal;
  }

  @Override
  public void close() throws IOException {
    LeaseFileSet.close(files);
  }
}
