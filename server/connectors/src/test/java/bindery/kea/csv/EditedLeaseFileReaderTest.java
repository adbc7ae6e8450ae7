package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.CONTEXT;
import static bindery.kea.csv.KeaCsvRows.HEADER;
import static bindery.kea.csv.KeaCsvRows.address;
import static bindery.kea.csv.KeaCsvRows.cell;
import static bindery.kea.csv.KeaCsvRows.prefix;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.v1.Exchange;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the import of lease files that a spreadsheet or an editor has saved. */
final class EditedLeaseFileReaderTest {
  private static final String ROWS =
      prefix(cell("hostname", "Pc7")) + "\n" + address(cell("user_context", CONTEXT)) + "\n";
  private static final String ORIGINAL = HEADER + "\n" + ROWS;

  private final Path file;

  EditedLeaseFileReaderTest(@TempDir Path directory) {
    file = directory.resolve("leases.csv");
  }

  private List<FeedEntry> read(String text) throws Exception {
    return KeaCsvRows.read(KeaCsvRows.writeText(file, text));
  }

  private List<Exchange> exchanges(String text) throws Exception {
    return read(text).stream().map(entry -> ((Update) entry).exchange()).toList();
  }

  private static String quote(String cell) {
    return '"' + cell.replace("\"", "\"\"") + '"';
  }

  private static String quoteAll(String separator) {
    return ORIGINAL
        .lines()
        .map(
            line ->
                Stream.of(line.split(",", -1)).map(cell -> quote(cell)).collect(joining(separator)))
        .collect(joining("\r\n"));
  }

  static Stream<String> editedFiles() {
    return Stream.of(
        ORIGINAL.replace(',', ';'),
        ORIGINAL.replace(',', '\t'),
        ORIGINAL.replace(",", " , "),
        ORIGINAL.replace("\n", ",,\n"),
        ORIGINAL.replace(",7200,", ", 7200,"),
        ORIGINAL.replace(CONTEXT, quote(CONTEXT)),
        ORIGINAL.replace(CONTEXT, quote(CONTEXT.replace("&#x2c", ","))),
        ORIGINAL.replace("user_context", "User Context"),
        quoteAll(", "),
        quoteAll("\t"),
        "\357\273\277" + quoteAll(";"),
        HEADER.toUpperCase(Locale.ROOT) + "\n" + ROWS,
        HEADER + "\n  \n" + ROWS,
        ORIGINAL + ",".repeat(17) + "\n",
        "\"North\" leases, by address\n\n" + ORIGINAL,
        "sep=;\n" + ORIGINAL.replace(',', ';'));
  }

  @ParameterizedTest
  @MethodSource("editedFiles")
  void editedFile_hasTheOriginalLeases_andNoRowOverridesANewerOne(String text) throws Exception {
    assertThat(exchanges(text))
        .hasSize(2)
        .isEqualTo(
            exchanges(ORIGINAL).stream()
                .map(row -> row.toBuilder().clearCurrent().build())
                .toList());
  }

  @Test
  void editedFile_isReadAfterItsCleanupFile() throws Exception {
    KeaCsvRows.write(file.resolveSibling("leases.csv.2"), address(cell("iaid", 9)));

    assertThat(exchanges(quoteAll(";")))
        .extracting(row -> row.getLeases(0).getIaid())
        .containsExactly(9, 1, 1);
  }

  @Test
  void quoteInAClientsHostName_keepsKeasOwnForm() throws Exception {
    Exchange row = exchanges(ORIGINAL.replace("Pc7", "\"pc ")).get(0);

    assertThat(row.getCurrent()).isTrue();
    assertThat(row.getLeases(0).getHostname()).isEqualTo("\"pc ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1788007200 | 1.79E+09 | a spreadsheet has rounded",
        "1788007200 | 1,78801E+09 | expire is \"1,78801E+09\"",
        "4500 | 4.500 | without separators",
        "Pc7 | \"Pc7 | unclosed quote",
        "Pc7 | \"Pc\"7 | not valid CSV"
      })
  void damagedCell_rejectsOnlyItsRow(String value, String damaged, String reason) throws Exception {
    List<FeedEntry> rows =
        read("Leases\n" + ORIGINAL.replace(',', ';').replaceFirst(value, damaged));

    assertThat(((Malformed) rows.get(0)).reason()).contains(reason);
    assertThat(rows.get(0).lines().first()).isEqualTo(3);
    assertThat(rows.get(1)).isInstanceOf(Update.class);
  }

  @Test
  void headerSortedBelowTheLeases_isRefused() {
    assertThatThrownBy(() -> read(ROWS + HEADER + "\n"))
        .hasMessageContaining(":1: no header line above this lease");
  }

  @Test
  void deletedColumn_isTheOnlyOneReportedAsMissing() {
    assertThatThrownBy(() -> read(quoteAll(";").replace("\"iaid\";", "")))
        .hasMessageContaining("missing column iaid (");
  }
}
