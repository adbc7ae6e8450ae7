package bindery.kea.csv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.kea.syntax.KeaFormatException;
import bindery.v1.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests lease file rows written by a different Kea version than the header. */
final class LeaseFileColumnsTest {
  private final Path file;

  LeaseFileColumnsTest(@TempDir Path directory) {
    file = directory.resolve("leases.csv");
  }

  private static String columns(String line, int count) {
    return String.join(",", List.of(line.split(",", -1)).subList(0, count));
  }

  private FeedEntry read(String header, String row) throws IOException, KeaFormatException {
    return KeaCsvRows.read(KeaCsvRows.writeText(file, header + "\n" + row + "\n")).get(0);
  }

  @ParameterizedTest
  @CsvSource({"12, 18", "13, 14", "14, 18", "17, 18", "18, 19", "18, 17", "18, 12", "17, 15"})
  void row_otherVersionThanHeader_isRead(int header, int row) throws Exception {
    String full =
        KeaCsvRows.address(
            KeaCsvRows.cell("hostname", "h"), KeaCsvRows.cell("user_context", KeaCsvRows.CONTEXT));

    Update update = (Update) read(columns(KeaCsvRows.HEADER, header), columns(full + ",9", row));

    Exchange exchange = update.exchange();
    assertThat(exchange.getLeases(0).getHostname()).isEqualTo("h");
    assertThat(exchange.getRelaysCount()).isEqualTo(row >= 15 ? 1 : 0);
  }

  @Test
  void row_expiredUnderHeaderWithoutState_endsLease() throws Exception {
    Update update =
        (Update)
            read(columns(KeaCsvRows.HEADER, 12), KeaCsvRows.address(KeaCsvRows.cell("state", 2)));

    assertThat(update.exchange().getLeases(0).getEndReason().name()).endsWith("EXPIRED");
  }

  @ParameterizedTest
  @CsvSource({"18, 16", "18, 11", "12, 11"})
  void row_unknownColumnCount_isMalformed(int header, int row) throws Exception {
    assertThat(read(columns(KeaCsvRows.HEADER, header), columns(KeaCsvRows.address(), row)))
        .isInstanceOf(Malformed.class);
  }

  @Test
  void row_truncatedAnywhereAndJoinedWithNext_isTheNextRowOrMalformed() throws Exception {
    String first = KeaCsvRows.address(KeaCsvRows.cell("user_context", KeaCsvRows.CONTEXT));
    FeedEntry next = read(KeaCsvRows.HEADER, KeaCsvRows.prefix());
    for (int cut = first.indexOf(','); cut < first.length(); cut++) {
      assertThat(read(KeaCsvRows.HEADER, first.substring(0, cut) + KeaCsvRows.prefix()))
          .as(first.substring(0, cut))
          .matches(entry -> entry instanceof Malformed || entry.equals(next));
    }
  }

  @Test
  void header_afterBlankLine_isRead() throws Exception {
    assertThat(read("\n" + KeaCsvRows.HEADER, KeaCsvRows.address()).lines().first()).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({
    "address;duid;expire, semicolons",
    "\"address\";\"duid\", semicolons",
    "address\tduid, tabs"
  })
  void header_withAnotherSeparator_namesIt(String header, String name) {
    assertThatThrownBy(() -> LeaseFileColumns.parseHeader("leases.csv:1", header))
        .hasMessageContaining("separated by " + name + " (expected commas)");
  }
}
