package bindery.lookup;

import bindery.base.VisibleText;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;

/**
 * Streams leases into an Excel workbook in which every cell is text. From CSV, a spreadsheet would
 * read some DUIDs as numbers and some interface-ids as dates. A full sheet continues in a new one.
 */
public final class LeaseWorkbook {
  // The file format reads such text as an escaped character.
  private static final Pattern ESCAPE = Pattern.compile("_(?=x\\p{XDigit}{4}_)");

  private static final int LABEL_COLUMN_CHARS = 32;

  // The rows of the first flush decide the widths of the columns.
  private static final int ROWS_PER_FLUSH = 1_000;

  private final Workbook workbook;
  private final int rowsMax;
  private final String header;
  private Worksheet sheet;
  private int sheets;
  private int row;

  /** Writes to a stream that stays open. A sheet has at most {@code rowsMax} rows. */
  public LeaseWorkbook(OutputStream out, int rowsMax) {
    this(out, rowsMax, LeaseColumns.LEASE_HEADER);
  }

  private LeaseWorkbook(OutputStream out, int rowsMax, String header) {
    this.header = header;
    workbook = new Workbook(out, "Bindery", null);
    this.rowsMax = rowsMax;
    sheet = newSheet();
  }

  /** Writes a workbook with the result of a search: its leases, or else the last ones. */
  public static void write(OutputStream out, FindLeasesRequest request, LeasesResponse found)
      throws IOException {
    LookupQuestion question = LookupQuestion.of(request, found.getSummary());
    if (found.getLastPeriodsCount() > 0) {
      LeaseHistoryResponse last =
          LeaseHistoryResponse.newBuilder().addAllPeriods(found.getLastPeriodsList()).build();
      write(out, LeaseColumns.HISTORY_HEADER, LeaseColumns.rows(last).iterator(), question);
      return;
    }
    write(
        out,
        LeaseColumns.LEASE_HEADER,
        found.getLeasesList().stream()
            .map(lease -> LeaseColumns.cells(lease, text -> text))
            .iterator(),
        question);
  }

  /** Writes a workbook with the periods, unknown times and vacant times of a history. */
  public static void write(
      OutputStream out, LeaseHistoryRequest request, LeaseHistoryResponse history)
      throws IOException {
    write(
        out,
        LeaseColumns.HISTORY_HEADER,
        LeaseColumns.rows(history).iterator(),
        LookupQuestion.of(request, history));
  }

  // The file is passed on without the page, so it carries the question and the warnings itself.
  private static void write(
      OutputStream out, String header, Iterator<List<String>> results, LookupQuestion question)
      throws IOException {
    LeaseWorkbook file = new LeaseWorkbook(out, Worksheet.MAX_ROWS, header);
    // Automatic widths would stretch these columns to the length of a sentence.
    file.sheet.width(0, LABEL_COLUMN_CHARS);
    file.sheet.width(1, LABEL_COLUMN_CHARS);
    while (results.hasNext()) {
      file.addEscapedRow(results.next());
      if (file.row % ROWS_PER_FLUSH == 0) {
        file.sheet.flush();
      }
    }
    file.addEscapedRow(List.of());
    question.rows().forEach(file::addEscapedRow);
    LookupSummary summary = question.summary();
    LeaseColumns.warnings(summary)
        .forEach(text -> file.addRow(file.sheet, List.of("Warning: " + escape(text))));
    if (summary.getTruncated()) {
      file.addRow(file.sheet, List.of("Warning: there are more results than this file has"));
    }
    file.finish();
  }

  private void addEscapedRow(List<String> cells) {
    addRow(sheet, cells.stream().map(LeaseWorkbook::escape).toList());
  }

  private static String escape(String text) {
    return ESCAPE.matcher(VisibleText.of(text)).replaceAll("_x005F_");
  }

  private Worksheet newSheet() {
    Worksheet added = workbook.newWorksheet(++sheets == 1 ? "leases" : "leases " + sheets);
    added.freezePane(0, 1);
    row = 0;
    addRow(added, List.of(header.split(",")));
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

  public void add(List<FoundLease> leases) throws IOException {
    for (FoundLease lease : leases) {
      if (row == rowsMax) {
        sheet.finish();
        sheet = newSheet();
      }
      addRow(sheet, LeaseColumns.cells(lease, LeaseWorkbook::escape));
    }
    sheet.flush();
  }

  public void finish() throws IOException {
    workbook.finish();
  }
}
