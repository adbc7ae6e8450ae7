package bindery.kea;

import bindery.base.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Maps the column names in the header of a Kea lease file to their positions, and splits rows into
 * cells. Unknown columns, which newer Kea versions append, are ignored.
 *
 * <p>After an upgrade or downgrade, Kea keeps the old header until its next cleanup. A row may
 * therefore have the columns of another version than the header, in the same order.
 */
final class LeaseFileColumns {
  private static final List<String> KEA_COLUMNS =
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

  private final Map<String, Integer> indexes;
  private final int count;
  private final boolean hasKeaOrder;

  private LeaseFileColumns(Map<String, Integer> indexes, int count, boolean hasKeaOrder) {
    this.indexes = indexes;
    this.count = count;
    this.hasKeaOrder = hasKeaOrder;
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
      throw new KeaFormatException(
          location
              + ": not the header of a Kea DHCPv6 lease file: missing "
              + (missing.size() == 1 ? "column " : "columns ")
              + String.join(", ", missing)
              + " (expected address,duid,valid_lifetime,expire,..., as in kea-leases6.csv)");
    }
    Map<String, Integer> indexes = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      if (indexes.put(names.get(i), i) != null) {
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

  /**
   * Splits a row at every comma; Kea's format has no quoting.
   *
   * @param line one char per byte
   * @throws MalformedLeaseException if no Kea version writes that many cells under this header
   */
  Cells split(String line) throws MalformedLeaseException {
    String[] cells = line.split(",", -1);
    if (cells.length != count && !(hasKeaOrder && matchesOtherVersion(cells.length))) {
      throw new MalformedLeaseException(
          "the row has "
              + Plural.of(cells.length, "column")
              + " (expected "
              + count
              + " as in the header, or the number that another Kea version writes)");
    }
    return new Cells(this, List.of(cells));
  }

  private boolean matchesOtherVersion(int cells) {
    return cells < count
        ? KNOWN_COLUMN_COUNTS.contains(cells)
        : cells <= Math.max(count, KEA_COLUMNS.size()) + EXTRA_COLUMNS_MAX;
  }

  record Cells(LeaseFileColumns columns, List<String> values) {
    /** Returns a cell, or empty if the row's Kea version lacks the column. */
    Optional<String> find(String column) {
      return Optional.ofNullable(columns.indexes.get(column))
          .filter(index -> index < values.size())
          .map(values::get);
    }

    String get(String column) {
      return find(column).orElseThrow();
    }

    long number(String column, long min, long max) throws MalformedLeaseException {
      String text = get(column);
      try {
        long value = Long.parseLong(text);
        if (value >= min && value <= max) {
          return value;
        }
      } catch (NumberFormatException e) {
        throw new MalformedLeaseException(rangeError(column, text, min, max), e);
      }
      throw new MalformedLeaseException(rangeError(column, text, min, max));
    }

    long number(String column, long min, long max, long ifAbsent) throws MalformedLeaseException {
      return find(column).isPresent() ? number(column, min, max) : ifAbsent;
    }

    private static String rangeError(String column, String text, long min, long max) {
      String abbreviated = text.length() <= 40 ? text : text.substring(0, 40) + "...";
      return column + " is \"" + abbreviated + "\" (expected a number in " + min + ".." + max + ")";
    }
  }
}
