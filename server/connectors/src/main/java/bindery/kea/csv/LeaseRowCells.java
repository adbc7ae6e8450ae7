package bindery.kea.csv;

import bindery.kea.lease.KeaCsvEscapes;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayInfoParser;
import bindery.kea.lease.RelayVariables;
import bindery.v1.RelayHop;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the cells of one row of a Kea lease file by column name, from the row's bytes. A column
 * that the row's Kea version lacks reads as empty.
 */
final class LeaseRowCells {
  /** A number of this many digits cannot overflow a long. */
  private static final int SAFE_DIGITS_MAX = 18;

  private static final Pattern ROUNDED = Pattern.compile("-?\\d([.,]\\d+)?[Ee]\\+?\\d+");
  private static final Pattern FORMATTED = Pattern.compile("-?\\d+(\\P{Alnum}{1,3}\\d+){1,4}");

  private final LeaseFileColumns columns;
  private final byte[] row;
  private final int[] starts;
  private final int count;

  /**
   * Wraps a row without copying it.
   *
   * @param starts the index at which each cell starts, and at which one more would start
   */
  LeaseRowCells(LeaseFileColumns columns, byte[] row, int[] starts, int count) {
    this.columns = columns;
    this.row = row;
    this.starts = starts;
    this.count = count;
  }

  /** Returns the cell with one char per byte. */
  String text(String column) {
    int index = columns.indexOf(column);
    return index < count
        ? new String(row, starts[index], end(index) - starts[index], StandardCharsets.ISO_8859_1)
        : "";
  }

  /** Returns the row without the content of one cell, with one char per byte. */
  String textWithout(String column) {
    int index = columns.indexOf(column);
    String text = LeaseFileColumns.text(row);
    return index < count ? text.substring(0, starts[index]) + text.substring(end(index)) : text;
  }

  /** Returns whether both rows have the same bytes in a column, or both lack it. */
  boolean hasSame(String column, LeaseRowCells other) {
    int index = columns.indexOf(column);
    return index < Math.min(count, other.count)
        ? Arrays.equals(
            row, starts[index], end(index), other.row, other.starts[index], other.end(index))
        : count == other.count;
  }

  /** Returns whether a cell has a quote or spaces around it, which Kea never writes. */
  boolean hasQuotedOrPaddedCell() {
    int hostname = columns.indexOf("hostname"); // a client can choose any text
    for (int index = 0; index < count; index++) {
      if (index != hostname && starts[index] < end(index)) {
        byte first = row[starts[index]];
        if (first == '"' || isSpace(first) || isSpace(row[end(index) - 1])) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isSpace(byte character) {
    return character == ' ' || character == '\t';
  }

  private int end(int index) {
    return starts[index + 1] - 1;
  }

  long number(String column, long min, long max) throws MalformedLeaseException {
    int index = columns.indexOf(column);
    long value = parseDigits(starts[index], end(index));
    if (value < 0) {
      try {
        value = Long.parseLong(text(column));
      } catch (NumberFormatException e) {
        throw new MalformedLeaseException(rangeError(column, min, max), e);
      }
    }
    if (value < min || value > max) {
      throw new MalformedLeaseException(rangeError(column, min, max));
    }
    return value;
  }

  long number(String column, long min, long max, long ifAbsent) throws MalformedLeaseException {
    return columns.indexOf(column) < count ? number(column, min, max) : ifAbsent;
  }

  // Returns -1 for anything but a short unsigned number.
  private long parseDigits(int from, int to) {
    if (from == to || to - from > SAFE_DIGITS_MAX) {
      return -1;
    }
    long value = 0;
    for (int i = from; i < to; i++) {
      int digit = row[i] - '0';
      if (digit < 0 || digit > 9) {
        return -1;
      }
      value = value * 10 + digit;
    }
    return value;
  }

  private String rangeError(String column, long min, long max) {
    String text = new String(KeaCsvEscapes.unescape(text(column)), StandardCharsets.UTF_8);
    String abbreviated = text.length() <= 40 ? text : text.substring(0, 40) + "...";
    return column
        + " is \""
        + abbreviated
        + "\" (expected a number in "
        + min
        + ".."
        + max
        + ")"
        + spreadsheetHint(abbreviated);
  }

  private static String spreadsheetHint(String number) {
    if (ROUNDED.matcher(number).matches()) {
      return "; a spreadsheet has rounded it, so open Kea's original file with all columns as text";
    }
    return FORMATTED.matcher(number).matches() ? "; save it without separators or decimals" : "";
  }

  /** Returns the relays in the user context, outermost first. */
  List<RelayHop> relays(RelayVariables variables) throws MalformedLeaseException {
    int index = columns.indexOf("user_context");
    if (index >= count || starts[index] == end(index)) {
      return List.of();
    }
    return RelayInfoParser.relays(KeaCsvEscapes.unescape(text("user_context")), variables);
  }
}
