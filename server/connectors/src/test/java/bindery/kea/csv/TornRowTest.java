package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.CONTEXT;
import static bindery.kea.csv.KeaCsvRows.cell;
import static bindery.kea.csv.KeaCsvRows.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.GeneratedCases;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.LineReader;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lines in which a whole row follows a part of another, or the zeros of a power cut. */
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
  void cutInsideABindingVariable_isAmbiguous() throws Exception {
    String part = TORN.substring(0, TORN.indexOf('{')) + "{ \"relay0\": \"2001:db8::1/2001:db8:";

    assertThat(read(part + prefix(cell("address", "3fff:1:0:900::"))))
        .singleElement()
        .isInstanceOf(Malformed.class);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 3fff:0:c00::",
    "3fff, 3fff:0:c00::",
    "3fff:0:c, 2001:db8:2345:600::",
    "3fff:9::, 3fff:0:c00::",
    "2001:db8::1:2a, fd00:1::",
    "2001:db8:1:2:3:4:, 3fff:0:c00::"
  })
  void cutInTheAddress_thatMakesItInvalid_givesTheWholeRow(String part, String address)
      throws Exception {
    String whole = prefix(cell("address", address));

    assertThat(read(part + whole)).isEqualTo(read(whole));
  }

  @ParameterizedTest
  @CsvSource({
    "3fff:0:, 3fff:0:c00::, 56",
    "2001:db8:1:, 3fff:0:c00::, 56",
    "2001:, 2001:db8:5::, 48",
    "3fff:9::, 2001:db8:2345:600::, 56"
  })
  void cutInTheAddress_thatLeavesItValidOrAmbiguous_isMalformed(
      String part, String address, int length) throws Exception {
    assertThat(read(part + prefix(cell("address", address), cell("prefix_len", length))))
        .singleElement()
        .isInstanceOf(Malformed.class);
  }

  // An administrator can add a prefix with host bits.
  @ParameterizedTest
  @CsvSource({
    "2001:db8:2345:601::, 56",
    "2001:db8:2345:600::, 48",
    "2001:db8:2345:600::1, 56",
    "2a02:2f00:1:100:1::, 56",
    "2001:db8:2001:db8::, 64",
    "2001:2001:0:100::, 56"
  })
  void prefixThatEndsWithAnotherPrefix_isFed(String address, int length) throws Exception {
    List<FeedEntry> entries = read(prefix(cell("address", address), cell("prefix_len", length)));

    assertThat(exchange(entries.get(0)).getLeases(0).getAddress().toByteArray())
        .isEqualTo(Ipv6Address.parse(address).masked(length).toArray());
  }

  // The groups are often the start of a routable address too.
  private static String randomPrefix(Random random) {
    List<String> groups = List.of("0", "1", "c0", "db8", "2001", "2345", "3fff", "fd00");
    String site = List.of("2001:db8", "3fff:0", "2a02:2f00", "fd00:1").get(random.nextInt(4));
    String text =
        "%s:%s:%x00::".formatted(site, groups.get(random.nextInt(8)), random.nextInt(256));
    return prefix(
        cell("address", Ipv6Address.parse(text)),
        cell("duid", "00:03:00:01:02:00:5e:20:2f:%02x".formatted(random.nextInt(256))),
        cell("hostname", "cafe2001"),
        cell("user_context", CONTEXT));
  }

  /** Returns whether a line is also a correct row by itself, so that no reader can see the cut. */
  private static boolean isCorrectRow(String part, String whole) {
    try {
      Ipv6Address address = Ipv6Address.parse(part + whole.substring(0, whole.indexOf(',')));
      return address.equals(address.masked(64));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  @Test
  void cutAtEveryOffset_givesTheWholeRowOrIsReported() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < GeneratedCases.count(100); i++) {
      String torn = randomPrefix(random);
      String whole = randomPrefix(random);
      Exchange expected = exchange(read(whole).get(0)).toBuilder().clearCurrent().build();
      List<String> lines = new ArrayList<>();
      for (int cut = 1; cut <= torn.length(); cut++) {
        if (!isCorrectRow(torn.substring(0, cut), whole)) {
          lines.add(torn.substring(0, cut) + whole);
        }
      }

      List<FeedEntry> entries = read(lines.toArray(String[]::new));

      assertThat(entries).hasSameSizeAs(lines);
      for (int line = 0; line < lines.size(); line++) {
        if (!(entries.get(line) instanceof Malformed)) {
          assertThat(exchange(entries.get(line)).toBuilder().clearCurrent().build())
              .as(lines.get(line))
              .isEqualTo(expected);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 700, LineReader.LINE_BYTES_MAX - 100, 3 * LineReader.LINE_BYTES_MAX})
  void zerosAndAWholeRow_giveThatRow(int count) throws Exception {
    String zeros = "\0".repeat(count);
    String earlier = prefix(cell("expire", 1788009999));
    String whole = prefix(cell("user_context", CONTEXT));

    assertThat(read(earlier, zeros + whole)).isEqualTo(read(earlier, whole));
    assertThat(read(earlier, "3fff:" + zeros + "0,0" + zeros + whole))
        .isEqualTo(read(earlier, whole));
  }

  @Test
  void zerosAfterAnyPartOfARow_giveTheWholeRow() throws Exception {
    String whole = prefix(cell("address", "2001:db8:2345:600::"));
    List<String> lines = new ArrayList<>();
    for (int cut = 0; cut <= TORN.length(); cut++) {
      lines.add(TORN.substring(0, cut) + "\0\0" + whole);
    }

    assertThat(read(lines.toArray(String[]::new)))
        .isEqualTo(read(lines.stream().map(line -> whole).toArray(String[]::new)));
  }

  // A zeroed block in the middle of a file can join one row's start to another row's end.
  @Test
  void zerosAndTheRestOfARow_areMalformed() throws Exception {
    List<String> lines = new ArrayList<>();
    for (int cut = 1; cut <= TORN.length(); cut++) {
      lines.add("\0\0" + TORN.substring(cut));
      lines.add(TORN.substring(0, cut) + "\0\0" + TORN.substring(cut));
    }

    assertThat(read(lines.toArray(String[]::new)))
        .hasSameSizeAs(lines)
        .hasOnlyElementsOfType(Malformed.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 3 * LineReader.LINE_BYTES_MAX})
  void zerosAtTheEnd_areAnUnfinishedRow(int count) throws Exception {
    String text = KeaCsvRows.HEADER + "\n" + prefix() + "\n" + "\0".repeat(count);

    assertThat(KeaCsvRows.read(KeaCsvRows.writeText(directory.resolve("leases.csv"), text)))
        .hasExactlyElementsOfTypes(Update.class, FeedEntry.Ignored.class);
  }

  // Kea does not start with such a file. It must not pass as a file without leases.
  @ParameterizedTest
  @ValueSource(strings = {"", ",0,0\n"})
  void zerosInPlaceOfTheHeader_areRefused(String rest) {
    Path file = KeaCsvRows.writeText(directory.resolve("leases.csv"), "\0".repeat(4_096) + rest);

    assertThatThrownBy(() -> KeaCsvRows.read(file)).hasMessageContaining("not a Kea lease file");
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
