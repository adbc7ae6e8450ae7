package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.CONTEXT;
import static bindery.kea.csv.KeaCsvRows.cell;
import static bindery.kea.csv.KeaCsvRows.prefix;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.v1.Exchange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lines in which a whole row follows a part of another, as after a full disk. */
final class TornRowTest {
  private static final String TORN =
      prefix(
          cell("address", "3fff:9:0:100::"),
          cell("hostname", "cafe2001"),
          cell("hwaddr", "02:00:5e:20:00:2f"),
          cell("user_context", CONTEXT));

  private final Path directory;

  TornRowTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private List<FeedEntry> read(String... rows) throws Exception {
    return KeaCsvRows.read(KeaCsvRows.write(directory.resolve("leases.csv"), rows));
  }

  private static Exchange exchange(FeedEntry entry) {
    return ((Update) entry).exchange();
  }

  // The last two addresses end with another routable address.
  @ParameterizedTest
  @ValueSource(
      strings = {"3fff:1:0:900::", "fd00:1::", "2001:db8:2345:600::", "2a02:3fff:0:fc00::"})
  @Tag("slow")
  void cutAnywhereAfterTheAddress_givesTheWholeRowOrNoLease(String address) throws Exception {
    String whole = prefix(cell("address", address), cell("user_context", CONTEXT));
    Exchange expected = exchange(read(whole).get(0));

    for (int cut = TORN.indexOf(',') + 1; cut <= TORN.length(); cut++) {
      String part = TORN.substring(0, cut);
      List<FeedEntry> entries = read(part + whole);

      assertThat(entries).as(part).hasSize(1);
      if (entries.get(0) instanceof Update update) {
        assertThat(update.exchange()).as(part).isEqualTo(expected);
      } else {
        assertThat(entries.get(0)).as(part).isInstanceOf(Malformed.class);
        assertThat(part).as("a cut after a quote").matches(".*\"[0-9a-f:]*");
      }
    }
  }

  @Test
  void cutInsideARelayAddress_isAmbiguous() throws Exception {
    String part = TORN.substring(0, TORN.indexOf("2001:db8:100::1") + "2001:db8:".length());

    assertThat(read(part + prefix(cell("address", "3fff:1:0:900::"))))
        .singleElement()
        .isInstanceOf(Malformed.class);
  }

  @Test
  void otherTextBeforeARow_staysMalformed() throws Exception {
    assertThat(
            read(
                "note," + prefix(),
                "1" + prefix(),
                "3fff:9::,00" + prefix(cell("address", "64:ff9b::"))))
        .hasSize(3)
        .hasOnlyElementsOfType(Malformed.class);
  }

  @Test
  void wholeRow_supersedesAnEarlierRowOfItsLease_evenAmongSortedRows() throws Exception {
    List<String> rows = new ArrayList<>();
    for (int i = 1; i <= 200; i++) {
      rows.add(prefix(cell("address", "3fff:1:%x::".formatted(i))));
    }
    String renewal = prefix(cell("address", "3fff:1:c8::"), cell("expire", 1788009999));
    rows.add("3fff:9::,00:01" + renewal);

    List<FeedEntry> entries = read(rows.toArray(String[]::new));

    Exchange last = exchange(entries.get(entries.size() - 1));
    assertThat(last).isEqualTo(exchange(read(renewal).get(0)));
    assertThat(entries.stream().map(TornRowTest::exchange).filter(each -> !each.getCurrent()))
        .singleElement()
        .matches(each -> each.getLeases(0).getAddress().equals(last.getLeases(0).getAddress()));
  }
}
