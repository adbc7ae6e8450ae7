package bindery.kea.csv;

import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.syntax.KeaFormatException;
import bindery.util.Plural;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps the column names in the header of a Kea lease file to their positions, and splits rows into
 * cells. Unknown columns, which newer Kea versions append, are ignored.
 *
 * <p>After an upgrade or downgrade, Kea keeps the old header until its next cleanup. A row may
 * therefore have the columns of another version than the header, in the same order.
 */
final class LeaseFileColumns {
  static final List<String> KEA_COLUMNS =
      List.of(
          "address",
          "duid",
          "valid_lifetime",
          "expire",
          "subnet_id",
          "pref_lifetime",
          "lease_type",
          "iaid",
          "prefix_len",
          "fqdn_fwd",
          "fqdn_rev",
          "hostname",
          "hwaddr",
          "state",
          "user_context",
          "hwtype",
          "hwaddr_source",
          "pool_id");

  private static final List<String> REQUIRED_COLUMNS =
      KEA_COLUMNS.subList(0, KEA_COLUMNS.indexOf("fqdn_fwd"));

  /** Column counts of the Kea versions up to the one that writes all known columns. */
  private static final Set<Integer> KNOWN_COLUMN_COUNTS = Set.of(12, 13, 14, 15, 17, 18);

  /**
   * Extra columns allowed for future versions. A truncated row joined with the next row either
   * exceeds this limit or was cut within the first columns, which are all validated.
   */
  private static final int EXTRA_COLUMNS_MAX = 4;

  private static final int[] NO_STARTS = {};

  private static final Pattern OTHER_SEPARATOR = Pattern.compile("\\W*address\"?([;\t| ])\\W*duid");

  private static final String EDITED_FILE_HINT =
      "; if a spreadsheet or an editor saved the file, import it as CSV without --follow";

  private final Map<String, Integer> indexes;
  private final int count;
  private final boolean hasKeaOrder;
  private final int cellsMax;
  private final int requiredCount; // cells up to the last required column

  private LeaseFileColumns(Map<String, Integer> indexes, int count, boolean hasKeaOrder) {
    this.indexes = indexes;
    this.count = count;
    this.hasKeaOrder = hasKeaOrder;
    cellsMax = Math.max(count, KEA_COLUMNS.size()) + EXTRA_COLUMNS_MAX;
    requiredCount = REQUIRED_COLUMNS.stream().mapToInt(this::indexOf).max().orElseThrow() + 1;
  }

  /**
   * Parses a header line.
   *
   * @param location the location to report in errors
   * @throws KeaFormatException if a required column is missing or a column appears twice
   */
  static LeaseFileColumns parseHeader(String location, String header) throws KeaFormatException {
    List<String> names = List.of(header.split(",", -1));
    List<String> missing = new ArrayList<>(REQUIRED_COLUMNS);
    missing.removeAll(names);
    if (!missing.isEmpty()) {
      refuseOtherSeparator(location, header);
      throw new KeaFormatException(
          location
              + ": not the header of a Kea DHCPv6 lease file: missing "
              + (missing.size() == 1 ? "column " : "columns ")
              + String.join(", ", missing)
              + " (expected address,duid,valid_lifetime,expire,..., as in kea-leases6.csv)"
              + hintFor(names));
    }
    Map<String, Integer> indexes = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      // Interned, so that looking up a literal name compares only references.
      if (indexes.put(names.get(i).intern(), i) != null && !names.get(i).isEmpty()) {
        throw new KeaFormatException(
            location + ": column " + names.get(i) + " appears twice in the header (expected once)");
      }
    }
    int commonCount = Math.min(names.size(), KEA_COLUMNS.size());
    boolean hasKeaOrder = names.subList(0, commonCount).equals(KEA_COLUMNS.subList(0, commonCount));
    for (int i = names.size(); hasKeaOrder && i < KEA_COLUMNS.size(); i++) {
      indexes.put(KEA_COLUMNS.get(i), i);
    }
    return new LeaseFileColumns(indexes, names.size(), hasKeaOrder);
  }

  private static String hintFor(List<String> names) {
    if (names.contains("client_id") && !names.contains("duid")) {
      return "; this is a DHCPv4 lease file, and Bindery stores only DHCPv6 leases";
    }
    return resemblesHeader(names) ? "" : EDITED_FILE_HINT;
  }

  /** Returns whether the names are meant as a header, even if it lacks columns. */
  static boolean resemblesHeader(List<String> names) {
    return REQUIRED_COLUMNS.stream().filter(names::contains).count() > 1;
  }

  // A spreadsheet saves CSV with the separator of its locale.
  private static void refuseOtherSeparator(String location, String header)
      throws KeaFormatException {
    Matcher start = OTHER_SEPARATOR.matcher(header);
    if (start.lookingAt()) {
      String separator =
          switch (start.group(1)) {
            case ";" -> "semicolons";
            case "\t" -> "tabs";
            case "|" -> "vertical bars";
            default -> "spaces";
          };
      throw new KeaFormatException(
          location
              + ": the columns are separated by "
              + separator
              + " (expected commas)"
              + EDITED_FILE_HINT);
    }
  }

  /** Returns the position of a column, or a number beyond any row if the header lacks it. */
  int indexOf(String column) {
    Integer index = indexes.get(column);
    return index == null ? Integer.MAX_VALUE : index;
  }

  /**
   * Splits a row at every comma; Kea's format has no quoting.
   *
   * @throws MalformedLeaseException if no Kea version writes that many cells under this header, or
   *     the row has a zero byte
   */
  LeaseRowCells split(byte[] row) throws MalformedLeaseException {
    if (TornRow.hasZero(row)) {
      throw new MalformedLeaseException(
          "the row has zero bytes, as after a power cut (expected text)");
    }
    int[] starts = new int[cellsMax + 1];
    int cells = findCells(row, starts, Integer.MAX_VALUE);
    if (cells != count && !(hasKeaOrder && matchesOtherVersion(cells))) {
      throw wrongCount(cells);
    }
    return new LeaseRowCells(this, row, starts, cells);
  }

  /** Returns the whole row that follows zeros or a part of another row; see {@link TornRow}. */
  byte @Nullable [] rowAfterTornRow(byte[] line) {
    if (!hasKeaOrder) {
      return null;
    }
    if (TornRow.hasZero(line)) {
      return TornRow.findRowAfterZeros(line);
    }
    int surplus = findCells(line, NO_STARTS, Integer.MAX_VALUE) - count;
    byte[] row = surplus > 0 ? TornRow.findRowInLaterCell(line, surplus) : null;
    return row != null ? row : TornRow.findRowInFirstCell(line);
  }

  /**
   * Splits a row only as far as the columns that every version has, which precede the long ones.
   *
   * @throws MalformedLeaseException if the row ends before
   */
  LeaseRowCells splitRequired(byte[] row) throws MalformedLeaseException {
    int[] starts = new int[requiredCount + 1];
    int cells = findCells(row, starts, requiredCount);
    if (cells < requiredCount) {
      throw wrongCount(cells);
    }
    return new LeaseRowCells(this, row, starts, cells);
  }

  // Counts the cells up to the limit, and stores as many starts as fit.
  private static int findCells(byte[] row, int[] starts, int limit) {
    int length = lengthWithoutReturn(row);
    int cells = 0;
    int start = 0;
    while (start <= length && cells < limit) {
      while (start < length && row[start] != ',') {
        start++;
      }
      start++;
      if (++cells < starts.length) {
        starts[cells] = start;
      }
    }
    return cells;
  }

  /** Kea escapes carriage returns, so a trailing one comes from an editor. */
  static int lengthWithoutReturn(byte[] line) {
    return line.length > 0 && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
  }

  /** Returns a line with one char for each byte, without a trailing carriage return. */
  static String text(byte[] line) {
    return new String(line, 0, lengthWithoutReturn(line), StandardCharsets.ISO_8859_1);
  }

  private boolean matchesOtherVersion(int cells) {
    return cells < count ? KNOWN_COLUMN_COUNTS.contains(cells) : cells <= cellsMax;
  }

  private MalformedLeaseException wrongCount(int cells) {
    return new MalformedLeaseException(
        "the row has "
            + Plural.of(cells, "column")
            + " (expected "
            + count
            + " as in the header, or the number that another Kea version writes)");
  }
}
