package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.address;
import static bindery.kea.csv.KeaCsvRows.cell;
import static bindery.kea.csv.KeaCsvRows.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedInput;
import bindery.kea.lease.RelayVariablesTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which rows a replay leaves out when Kea has binding variables. */
final class RewrittenRowsTest {
  @Test
  void row_isLeftOutOnlyIfTheNextDiffersInNothingButItsContext(@TempDir Path directory)
      throws Exception {
    KeaCsvRows.Cell context = cell("user_context", KeaCsvRows.CONTEXT);
    KeaCsvRows.write(directory.resolve("leases.2"));
    Path file =
        KeaCsvRows.write(
            directory.resolve("leases"),
            address(),
            prefix(),
            address(context),
            prefix(context),
            address(context, cell("expire", 1_788_007_201)),
            prefix(cell("state", 2)));

    List<Long> fedLines = new ArrayList<>();
    try (FeedInput reader = KeaLeaseFileReader.open(file, RelayVariablesTest.VARIABLES)) {
      for (FeedEntry entry = reader.next(); entry != null; entry = reader.next()) {
        if (entry instanceof FeedEntry.Update) {
          fedLines.add(entry.lines().first());
        }
      }
    }

    assertThat(fedLines).containsExactly(4L, 5L, 6L, 7L);
    assertThat(KeaCsvRows.read(file)).hasOnlyElementsOfType(FeedEntry.Update.class);
  }
}
