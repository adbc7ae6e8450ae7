package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.cell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FilePosition;
import bindery.kea.lease.RelayVariables;
import bindery.model.UpdateLimits;
import bindery.v1.Exchange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reordering of a lease file that a cleanup has sorted by address. */
final class SortedRowsTest {
  private static final int CLIENTS = SortedRows.ROWS_MIN / 2;

  // Keeps a row from being joined with the client's other one.
  private static final KeaCsvRows.Cell LATER = cell("expire", 1_788_007_201);

  private final Path file;
  private final List<String> rows = new ArrayList<>();

  SortedRowsTest(@TempDir Path directory) {
    file = directory.resolve("leases.csv");
    for (int i = 0; i < CLIENTS; i++) {
      rows.add(address(i, i * 7 % CLIENTS));
    }
    for (int i = 0; i < CLIENTS; i++) {
      // The same subnet as the client's address, but in another order.
      int client = (i / (CLIENTS / 2) * (CLIENTS / 2) + i * 13 % (CLIENTS / 2)) * 7 % CLIENTS;
      rows.add(
          KeaCsvRows.prefix(cell("address", hex("3fff:%x::", i)), duid(client), subnet(i), LATER));
    }
  }

  private static String address(int number, int client) {
    return KeaCsvRows.address(
        cell("address", hex("2001:db8::1:%x", number)), duid(client), subnet(number));
  }

  private static KeaCsvRows.Cell duid(int client) {
    return cell(
        "duid", hex("00:03:00:01:00:11:22:%02x:", client >> 8) + hex("%02x:00", client & 255));
  }

  private static KeaCsvRows.Cell subnet(int number) {
    return cell("subnet_id", 1 + number / (CLIENTS / 2));
  }

  private static String hex(String format, int number) {
    return String.format(Locale.ROOT, format, number);
  }

  private Path write() {
    return KeaCsvRows.write(file, rows.toArray(String[]::new));
  }

  private List<FeedEntry> read(int bufferBytes) throws Exception {
    List<FeedEntry> entries = new ArrayList<>();
    try (KeaLeaseFile leases = KeaLeaseFile.open(file, bufferBytes)) {
      for (FeedEntry entry = leases.next(RelayVariables.NONE);
          entry != null;
          entry = leases.next(RelayVariables.NONE)) {
        entries.add(entry);
      }
      assertThat(leases.bytesRead()).isEqualTo(Files.size(file));
    }
    return entries;
  }

  private static List<Long> lines(List<FeedEntry> entries) {
    return entries.stream().map(entry -> entry.lines().first()).toList();
  }

  private static String subnetAndClient(FeedEntry entry) {
    var exchange = ((Update) entry).exchange();
    return exchange.getSubnetId()
        + " "
        + HexFormat.of().formatHex(exchange.getClient().toByteArray());
  }

  @Test
  void next_sortedByAddress_returnsSubnetsByClient_addressFirst() throws Exception {
    List<FeedEntry> entries = KeaCsvRows.read(write());

    assertThat(entries)
        .hasSize(2 * CLIENTS)
        .isSortedAccordingTo(
            Comparator.comparing(SortedRowsTest::subnetAndClient)
                .thenComparing(entry -> entry.lines().first()));
    assertThat(subnetAndClient(entries.get(0))).isEqualTo(subnetAndClient(entries.get(1)));
  }

  /** Returns a new client's entries, after adding its address and a prefix with these cells. */
  private List<FeedEntry> readClientWithPrefix(KeaCsvRows.Cell... cells) throws Exception {
    rows.add(CLIENTS, KeaCsvRows.address(cell("user_context", KeaCsvRows.CONTEXT)));
    rows.add(
        KeaCsvRows.prefix(
            Stream.concat(
                    Stream.of(
                        cell("address", "3fff:fff::"), cell("user_context", KeaCsvRows.CONTEXT)),
                    Stream.of(cells))
                .toArray(KeaCsvRows.Cell[]::new)));
    List<Long> own = List.of(CLIENTS + 2L, rows.size() + 1L);
    return KeaCsvRows.read(write()).stream()
        .filter(entry -> own.contains(entry.lines().first()))
        .toList();
  }

  /** Returns the entries of that client's two rows, read from a file that is not reordered. */
  private List<FeedEntry> readClientAlone() throws Exception {
    return KeaCsvRows.read(KeaCsvRows.write(file, rows.get(CLIENTS), rows.get(rows.size() - 1)));
  }

  private static Object content(FeedEntry entry) {
    return entry instanceof Update update ? update.exchange() : entry.getClass();
  }

  private static Exchange exchange(FeedEntry entry) {
    return ((Update) entry).exchange();
  }

  @Test
  void next_twoRowsOfOneExchange_areJoined() throws Exception {
    List<FeedEntry> joined =
        readClientWithPrefix(cell("iaid", 7), cell("hostname", "cpe"), cell("pool_id", 3));

    List<FeedEntry> alone = readClientAlone();
    assertThat(joined).singleElement().matches(entry -> entry.lines().count() == 2);
    assertThat(exchange(joined.get(0)))
        .isEqualTo(
            exchange(alone.get(0)).toBuilder()
                .addLeases(exchange(alone.get(1)).getLeases(0))
                .build());
  }

  static Stream<KeaCsvRows.Cell> differences() {
    return Stream.of(
        LATER,
        cell("duid", "00:03:00:01:00:11:22:33:44:55:00"),
        cell("subnet_id", 1_025),
        cell("hwaddr", "00:11:22:33:44:55"),
        cell("user_context", ""),
        cell("state", 2),
        cell("state", 5),
        cell("address", "ff00::"),
        cell("hostname", "x".repeat(UpdateLimits.HOSTNAME_BYTES_MAX + 1)),
        cell("iaid", "x"));
  }

  @ParameterizedTest
  @MethodSource("differences")
  void next_rowsThatDifferOrMayBeRejected_stayApart(KeaCsvRows.Cell difference) throws Exception {
    List<FeedEntry> entries = readClientWithPrefix(difference);

    assertThat(entries)
        .map(SortedRowsTest::content)
        .isEqualTo(readClientAlone().stream().map(SortedRowsTest::content).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10_000, SortedRows.BUFFER_BYTES_MAX})
  void next_damagedRowsAndAnyBuffer_returnsTheEntriesOfFileOrder(int bufferBytes) throws Exception {
    rows.add(0, "");
    rows.add(300, "broken");
    rows.add(700, "\r");
    rows.set(900, rows.get(900) + "\r");
    rows.set(1_100, rows.get(1_100).replace(",7200,", ",x,"));
    rows.add("");
    String first = address(0, CLIENTS).replace("2001:db8::1:0", "::1");
    rows.add(0, first.replace("::1", "3fff:ffff::")); // ends the sorted part at once
    write();
    List<FeedEntry> inFileOrder = read(bufferBytes);
    rows.set(0, first);
    write();

    List<FeedEntry> reordered = read(bufferBytes);

    assertThat(lines(inFileOrder)).isSorted();
    assertThat(lines(reordered)).isNotEqualTo(lines(inFileOrder));
    reordered.sort(Comparator.comparing(entry -> entry.lines().first()));
    assertThat(reordered.subList(1, reordered.size()))
        .isEqualTo(inFileOrder.subList(1, inFileOrder.size()));
    assertThat(reordered).filteredOn(Malformed.class::isInstance).hasSize(2);
  }

  @Test
  void next_journalAfterTheSortedRows_staysInFileOrder() throws Exception {
    // The first repeats the last prefix, which has only moved within its masked bits.
    rows.add(
        KeaCsvRows.prefix(cell("address", hex("3fff:%x::1", CLIENTS - 1)), duid(0), subnet(0)));
    rows.add(address(5, 9));
    rows.add(address(5, 1));
    long last = rows.size() + 1L;

    assertThat(lines(KeaCsvRows.read(write()))).endsWith(last - 2, last - 1, last);
  }

  @Test
  void tail_sortedRows_hasNoPositionAndIsNotDoneBeforeTheLast() throws Exception {
    FilePosition position;
    try (KeaLeaseTail tail =
        KeaLeaseTail.open(write(), Duration.ZERO, () -> RelayVariables.NONE, System::nanoTime)) {
      String appended = KeaCsvRows.prefix(cell("address", "3fff:ffff::"), duid(0), subnet(0));
      Files.writeString(file, appended + "\n", StandardOpenOption.APPEND);
      for (int i = 0; i < rows.size(); i++) {
        assertThat(tail.hasReadInitialContent()).isFalse();
        assertThat(tail.position()).isEmpty();
        assertThat(Objects.requireNonNull(tail.next()).lines().first()).isLessThan(rows.size() + 2);
      }
      assertThat(tail.hasReadInitialContent()).isTrue();
      position = tail.position().orElseThrow();
    }

    try (KeaLeaseTail tail =
        KeaLeaseTail.resume(
            file, position, Duration.ZERO, () -> RelayVariables.NONE, System::nanoTime)) {
      assertThat(Objects.requireNonNull(tail.next()).lines().first()).isEqualTo(rows.size() + 2);
      assertThat(tail.next()).isNull();
    }
  }

  @Test
  void next_fileTruncatedMeanwhile_fails() throws Exception {
    try (KeaLeaseFile leases = KeaLeaseFile.open(write(), 1)) {
      assertThat(leases.next(RelayVariables.NONE)).isNotNull();
      KeaCsvRows.write(file);

      assertThatThrownBy(() -> leases.next(RelayVariables.NONE))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("changed while it was being read");
    }
  }

  @Test
  @Tag("slow")
  void next_moreSectionsThanTheLimit_returnsEveryRowOnce() throws Exception {
    int count = SortedRows.SECTIONS_MAX + 10;
    String template = KeaCsvRows.address(cell("address", "ADDRESS"), cell("subnet_id", "SUBNET"));
    rows.clear();
    for (int i = 0; i < count; i++) {
      rows.add(
          template
              .replace("ADDRESS", "2001:db8::" + (i >> 16) + ":" + Integer.toHexString(i & 0xffff))
              .replace("SUBNET", Integer.toString(i + 1)));
    }

    long nextLine = 2;
    try (KeaLeaseFile leases = KeaLeaseFile.open(write())) {
      for (FeedEntry entry = leases.next(RelayVariables.NONE);
          entry != null;
          entry = leases.next(RelayVariables.NONE)) {
        assertThat(((Update) entry).lines().first()).isEqualTo(nextLine++);
      }
    }
    assertThat(nextLine).isEqualTo(2L + count);
  }
}
