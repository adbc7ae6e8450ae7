package bindery.cli.lookup;

import bindery.model.VisibleText;
import bindery.v1.FoundLease;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.regex.Pattern;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/**
 * Streams leases into an Excel workbook in which every cell is text. From CSV, a spreadsheet would
 * read some DUIDs as numbers and some interface-ids as dates. A full sheet continues in a new one.
 */
final class LeaseWorkbook {
  // The file format reads such text as an escaped character.
  private static final Pattern ESCAPE = Pattern.compile("_(?=x\\p{XDigit}{4}_)");

  private final Workbook workbook;
  private final int rowsMax;
  private Worksheet sheet;
  private int sheets;
  private int row;

  /** Writes to a stream that stays open. A sheet has at most {@code rowsMax} rows. */
  LeaseWorkbook(OutputStream out, int rowsMax) {
    workbook = new Workbook(out, "Bindery", null);
    this.rowsMax = rowsMax;
    sheet = newSheet();
  }

  private Worksheet newSheet() {
    Worksheet added = workbook.newWorksheet(++sheets == 1 ? "leases" : "leases " + sheets);
    added.freezePane(0, 1);
    row = 0;
    addRow(added, List.of(LeaseFields.CSV_HEADER.split(",")));
    return added;
  }

  private void addRow(Worksheet target, List<String> cells) {
    for (int column = 0; column < cells.size(); column++) {
      if (!cells.get(column).isEmpty()) {
        target.inlineString(row, column, cells.get(column));
      }
    }
    row++;
  }

  void add(List<FoundLease> leases) throws IOException {
    for (FoundLease lease : leases) {
      if (row == rowsMax) {
        sheet.finish();
        sheet = newSheet();
      }
      addRow(
          sheet,
          LeaseFields.cells(
              lease, text -> ESCAPE.matcher(VisibleText.of(text)).replaceAll("_x005F_")));
    }
    sheet.flush();
  }

  void finish() throws IOException {
    workbook.finish();
  }
}
