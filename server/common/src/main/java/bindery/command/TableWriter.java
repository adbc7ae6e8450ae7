package bindery.command;

import bindery.base.VisibleText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Prints rows in aligned columns. To bound memory, the widths come from the first rows; a wider
 * cell later shifts only its own row. An empty table prints nothing, not even headings. Line breaks
 * in cells are escaped.
 *
 * <p>On a terminal, lines are fitted to its width: cells of one designated column are abbreviated
 * in the middle, and the rest wraps onto indented lines.
 */
public final class TableWriter implements AutoCloseable {
  private static final int ROWS_MEASURED = 200;
  private static final int ABBREVIATED_WIDTH_MIN = 11;
  private static final int NONE = -1;
  private static final String GAP = "  ";
  private static final String INDENT = "    ";
  private static final String ELLIPSIS = "..";

  private final PrintWriter out;
  private final int columns;
  private final int abbreviatedColumn;
  private final List<Line> buffered = new ArrayList<>();
  private final int[] widths;
  private boolean started;
  private boolean isNarrowed;

  private record Line(boolean isRow, List<String> cells) {}

  /** Creates a table without a width limit. The writer is left open. */
  public TableWriter(PrintWriter out, List<String> headings) {
    this(out, headings, OptionalInt.empty(), NONE);
  }

  /**
   * Creates a table that fits the terminal. The writer is left open.
   *
   * @param columns the terminal width; empty without a terminal
   * @param abbreviatedColumn the column whose cells may be abbreviated, or -1 for none
   */
  public TableWriter(
      PrintWriter out, List<String> headings, OptionalInt columns, int abbreviatedColumn) {
    this.out = out;
    this.columns = columns.orElse(Integer.MAX_VALUE);
    this.abbreviatedColumn = abbreviatedColumn;
    widths = new int[headings.size()];
    row(headings);
  }

  /** Writes a row, which must have one cell per heading. */
  public void row(List<String> values) {
    List<String> cells = escape(values);
    if (!started) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], cells.get(i).length());
      }
    }
    put(new Line(true, cells));
  }

  /** Writes an indented line below the last row. */
  public void detail(List<String> values) {
    put(new Line(false, escape(values)));
  }

  private static List<String> escape(List<String> cells) {
    return cells.stream().map(VisibleText::of).toList();
  }

  private void put(Line line) {
    if (started) {
      print(line);
      return;
    }
    buffered.add(line);
    if (buffered.size() > ROWS_MEASURED) {
      start();
    }
  }

  private void start() {
    started = true;
    if (abbreviatedColumn != NONE) {
      int excess = GAP.length() * (widths.length - 1) - columns;
      for (int width : widths) {
        excess += width;
      }
      int fitted = fitted(widths[abbreviatedColumn], excess);
      isNarrowed = fitted < widths[abbreviatedColumn];
      widths[abbreviatedColumn] = fitted;
    }
    buffered.forEach(this::print);
    buffered.clear();
  }

  private static int fitted(int width, int excess) {
    return excess <= 0 ? width : Math.max(Math.min(width, ABBREVIATED_WIDTH_MIN), width - excess);
  }

  private void print(Line line) {
    if (!line.isRow()) {
      printWrapped(INDENT, line.cells());
      return;
    }
    List<String> cells = new ArrayList<>(line.cells());
    if (isNarrowed) {
      cells.set(
          abbreviatedColumn, abbreviate(cells.get(abbreviatedColumn), widths[abbreviatedColumn]));
    }
    String text = padded(cells);
    if (text.length() > columns && abbreviatedColumn != NONE) {
      String cell = cells.get(abbreviatedColumn);
      cells.set(
          abbreviatedColumn, abbreviate(cell, fitted(cell.length(), text.length() - columns)));
      text = joined(cells);
    }
    if (text.length() <= columns) {
      out.println(text);
    } else if (abbreviatedColumn == NONE) {
      printAligned(cells);
    } else {
      printWrapped("", cells);
    }
  }

  /** Prints the cells that fit under their headings, and the others on indented lines. */
  private void printAligned(List<String> cells) {
    int count = cells.size();
    while (count > 0 && padded(cells.subList(0, count)).length() > columns) {
      count--;
    }
    if (count == 0) {
      printWrapped("", cells);
    } else {
      out.println(padded(cells.subList(0, count)));
      printWrapped(INDENT, cells.subList(count, cells.size()));
    }
  }

  /** Cuts the middle out of a wide cell, keeping more of the end, where values usually differ. */
  public static String abbreviate(String cell, int width) {
    if (cell.length() <= width) {
      return cell;
    }
    int start = (width - ELLIPSIS.length()) / 3;
    int end = width - ELLIPSIS.length() - start;
    return cell.substring(0, start) + ELLIPSIS + cell.substring(cell.length() - end);
  }

  private String padded(List<String> cells) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < cells.size(); i++) {
      line.append(cells.get(i));
      if (i + 1 < cells.size()) {
        line.append(" ".repeat(Math.max(0, widths[i] - cells.get(i).length()))).append(GAP);
      }
    }
    return line.toString().stripTrailing();
  }

  private static String joined(List<String> cells) {
    return String.join(GAP, cells).stripTrailing();
  }

  private void printWrapped(String indent, List<String> cells) {
    StringBuilder line = new StringBuilder(indent);
    boolean isEmpty = true;
    for (String cell : cells) {
      String rest = cell;
      if (!isEmpty && line.length() + GAP.length() + rest.length() > columns) {
        out.println(line);
        line = new StringBuilder(INDENT).append(indent);
        isEmpty = true;
      }
      line.append(isEmpty ? "" : GAP);
      isEmpty = false;
      // Split a word that is wider than the terminal, which may be narrower than the indent.
      while (!rest.isEmpty() && line.length() + rest.length() > columns) {
        int fits = Math.max(1, columns - line.length());
        out.println(line + rest.substring(0, fits));
        line = new StringBuilder(INDENT).append(indent);
        rest = rest.substring(fits);
      }
      line.append(rest);
    }
    out.println(line.toString().stripTrailing());
  }

  @Override
  public void close() {
    if (!started && buffered.size() > 1) {
      start();
    }
    out.flush();
  }
}
