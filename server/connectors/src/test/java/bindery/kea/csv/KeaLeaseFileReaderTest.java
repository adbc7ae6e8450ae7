package bindery.kea.csv;

import static bindery.kea.csv.KeaCsvRows.CONTEXT;
import static bindery.kea.csv.KeaCsvRows.HEADER;
import static bindery.kea.csv.KeaCsvRows.address;
import static bindery.kea.csv.KeaCsvRows.cell;
import static bindery.kea.csv.KeaCsvRows.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedInput;
import bindery.feeder.LineReader;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import bindery.model.Bytes;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule of Kea's lease file format with an example. */
final class KeaLeaseFileReaderTest {
  private final Path directory;

  KeaLeaseFileReaderTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private List<FeedEntry> read(String... rows) throws Exception {
    return KeaCsvRows.read(KeaCsvRows.write(directory.resolve("leases.csv"), rows));
  }

  private Exchange exchange(String row) throws Exception {
    return ((Update) read(row).get(0)).exchange();
  }

  private LeaseUpdate lease(String row) throws Exception {
    Exchange exchange = exchange(row);
    assertThat(exchange.getLeasesCount()).isEqualTo(1);
    return exchange.getLeases(0);
  }

  private String malformedReason(String row) throws Exception {
    return ((Malformed) read(row).get(0)).reason();
  }

  private static ByteString hex(String digits) {
    return ByteString.copyFrom(Bytes.parseHex(digits).toArray());
  }

  @Test
  void row_delegationOverOneRelay_keepsAllFields() throws Exception {
    Exchange exchange = exchange(prefix(cell("user_context", CONTEXT), cell("pool_id", 7)));

    assertThat(exchange.getClient()).isEqualTo(hex("00030001001122334455"));
    assertThat(exchange.getCltt()).isEqualTo(1788000000L);
    assertThat(exchange.getSubnetId()).isEqualTo(1024);
    assertThat(exchange.getCopy()).isFalse();
    assertThat(exchange.getRelaySource().isEmpty()).isTrue(); // T-10: not stored in the file
    LeaseUpdate lease = exchange.getLeases(0);
    assertThat(lease.getOperation()).isEqualTo(Operation.PUT);
    assertThat(lease.getKind()).isEqualTo(LeaseKind.PREFIX);
    assertThat(lease.getAddress()).isEqualTo(hex("20010db8cafe42000000000000000000"));
    assertThat(lease.getPrefixLength()).isEqualTo(56);
    assertThat(lease.getValid()).isEqualTo(7200);
    assertThat(lease.getPreferred()).isEqualTo(4500);
    assertThat(lease.getIaid()).isEqualTo(1);
    assertThat(lease.getPoolId()).isEqualTo(7);
    assertThat(exchange.getRelaysList()).hasSize(1);
    assertThat(exchange.getRelays(0).getLinkAddress())
        .isEqualTo(hex("20010db8010000000000000000000001"));
    assertThat(exchange.getRelays(0).getPeerAddress())
        .isEqualTo(hex("fe80000000000000021122fffe334455"));
    assertThat(exchange.getRelays(0).getOptions())
        .isEqualTo(
            hex(
                "0012000d78652d302f302f332e31303031"
                    + "0025000b00007ed9706f72742d3137"
                    + "0035000a0003000102005e100001"));
  }

  @Test
  void row_address_hasPrefixLength128() throws Exception {
    LeaseUpdate lease = lease(address());

    assertThat(lease.getKind()).isEqualTo(LeaseKind.ADDRESS);
    assertThat(lease.getPrefixLength()).isEqualTo(128);
  }

  @Test
  void row_withoutContext_isADirectExchange() throws Exception {
    assertThat(exchange(address()).getRelaysList()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "3, 0, RELEASED", // released with affinity
    "0, 0, RELEASED", // deleted
    "2, 7200, EXPIRED",
    "2, 0, EXPIRED",
    "3, 7200, RELEASED"
  })
  void row_endedByStateOrLifetime_isAnEnd(int state, long valid, EndReason reason)
      throws Exception {
    Exchange exchange =
        exchange(
            prefix(
                cell("state", state),
                cell("valid_lifetime", valid),
                cell("expire", 1788000000L + valid),
                cell("user_context", CONTEXT)));

    assertThat(exchange.getLeases(0).getOperation()).isEqualTo(Operation.END);
    assertThat(exchange.getLeases(0).getEndReason()).isEqualTo(reason);
    assertThat(exchange.getClient()).isEqualTo(hex("00030001001122334455"));
    assertThat(exchange.getCltt()).isEqualTo(1788000000L);
    // Without the relays, a release with the newest CLT would look like a direct exchange.
    assertThat(exchange.getRelaysCount()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"00", "00:00:00", "00:03:00:01:00:11:22:33:44:55", "not a duid"})
  void row_declined_endsAddressForAnyClient(String duid) throws Exception {
    Exchange exchange = exchange(address(cell("state", 1), cell("duid", duid)));

    assertThat(exchange.getClient().isEmpty()).isTrue();
    assertThat(exchange.getLeases(0).getOperation()).isEqualTo(Operation.END);
    assertThat(exchange.getLeases(0).getEndReason()).isEqualTo(EndReason.DECLINED);
  }

  @ParameterizedTest
  @CsvSource({"2, 00", "2, 00:00:00", "0, 00:00:00"})
  void row_reclaimedAfterDecline_endsAddressForAnyClient(int state, String duid) throws Exception {
    Exchange exchange =
        exchange(address(cell("state", state), cell("duid", duid), cell("valid_lifetime", 0)));

    assertThat(exchange.getClient().isEmpty()).isTrue();
    assertThat(exchange.getLeases(0).getEndReason()).isEqualTo(EndReason.DECLINED);
  }

  @Test
  void row_heldByADuidOfZeros_isALease() throws Exception {
    assertThat(exchange(address(cell("duid", "00:00:00"))).getClient()).isEqualTo(hex("000000"));
  }

  @ParameterizedTest
  @CsvSource({"00, 1", "00:01, 2"})
  void row_duidThatIsTooShort_isSkipped(String duid, int size) throws Exception {
    assertThat(((Skipped) read(address(cell("duid", duid))).get(0)).reason())
        .contains("invalid DUID length of " + size + (size == 1 ? " octet " : " octets "));
  }

  @Test
  void row_shortDuidInADamagedRow_isMalformed() throws Exception {
    assertThat(malformedReason(address(cell("duid", "00:01"), cell("user_context", "{"))))
        .contains("not JSON");
  }

  @Test
  void open_wrongFileTypeWithValidCleanupFile_reportsCause() throws Exception {
    KeaCsvRows.write(directory.resolve("leases.csv.2"), address());
    Path file = directory.resolve("leases.csv");
    Map<String, String> causes =
        Map.of(
            "{ \"Dhcp6\": {} }",
            "no header line",
            KeaCsvRows.HEADER + "\r" + address() + "\r",
            "CR line endings",
            "\037\213\010",
            "gzip",
            "\377\376a\0d\0\n\0",
            "UTF-16",
            "address,hwaddr,client_id,valid_lifetime\n",
            "missing columns duid");
    for (Map.Entry<String, String> cause : causes.entrySet()) {
      Files.writeString(file, cause.getKey(), StandardCharsets.ISO_8859_1);

      assertThatThrownBy(() -> KeaLeaseFileReader.open(file, RelayVariables.NONE))
          .hasMessageContaining(cause.getValue());
    }
  }

  @Test
  void next_fileCutWithinItsHeader_isUnfinished() throws Exception {
    KeaCsvRows.write(directory.resolve("leases.csv.2"), address());

    List<FeedEntry> entries =
        KeaCsvRows.read(KeaCsvRows.writeText(directory.resolve("leases.csv"), "address,du"));

    assertThat(((Ignored) entries.get(1)).kind()).isEqualTo(Ignored.UNFINISHED);
  }

  @Test
  void row_infiniteLifetime_cltIsExpiryMinusLifetime() throws Exception {
    Exchange exchange =
        exchange(
            address(
                cell("valid_lifetime", 4294967295L),
                cell("pref_lifetime", 4294967295L),
                cell("expire", 1788000000L + 4294967295L)));

    assertThat(exchange.getCltt()).isEqualTo(1788000000L);
    assertThat(exchange.getLeases(0).getValid()).isEqualTo(-1);
    assertThat(exchange.getLeases(0).getPreferred()).isEqualTo(-1);
  }

  @Test
  void row_infiniteLifetimeInDatabaseDump_cltIsExpiry() throws Exception {
    assertThat(
            exchange(address(cell("valid_lifetime", 4294967295L), cell("expire", 1788000000L)))
                .getCltt())
        .isEqualTo(1788000000L);
  }

  @ParameterizedTest
  @CsvSource({"-1, -1", "4294967295, -1", "-2147483648, -2147483648", "7, 7"})
  void row_iaidSignedOrNot_isTheSame32Bits(String text, int iaid) throws Exception {
    assertThat(lease(address(cell("iaid", text))).getIaid()).isEqualTo(iaid);
  }

  @Test
  void row_registeredAddress_isPutAsRegistered() throws Exception {
    assertThat(lease(address(cell("state", 4))).getRegistered()).isTrue();
    assertThat(lease(address(cell("state", 4))).getOperation()).isEqualTo(Operation.PUT);
    assertThat(lease(address(cell("state", 0))).getRegistered()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 0, TEMPORARY_ADDRESS", "1, 1, TEMPORARY_ADDRESS"})
  void row_temporaryAddress_isIgnored(int type, int state, IgnoreReason reason) throws Exception {
    List<FeedEntry> rows = read(address(cell("lease_type", type), cell("state", state)));

    assertThat(rows).singleElement().isInstanceOf(Ignored.class);
    assertThat(((Ignored) rows.get(0)).kind()).isEqualTo(reason.label());
  }

  @Test
  void rows_sameAddress_keepFileOrder() throws Exception {
    List<FeedEntry> rows =
        read(
            address(),
            address(cell("valid_lifetime", 0), cell("expire", 1788000000L)),
            address(cell("duid", "00:03:00:01:02:02:02:02:02:02")));

    assertThat(rows)
        .extracting(row -> ((Update) row).exchange().getLeases(0).getOperation())
        .containsExactly(Operation.PUT, Operation.END, Operation.PUT);
    assertThat(rows).extracting(row -> row.lines().first()).containsExactly(2L, 3L, 4L);
  }

  @ParameterizedTest
  @CsvSource({
    "address, nonsense, address: not an IPv6 address",
    "address, 10.0.0.1, address: not an IPv6 address",
    "duid, 00:0x, duid: invalid hexadecimal value",
    "duid, '', duid is empty",
    "valid_lifetime, 4294967296, 'valid_lifetime is \"4294967296\" (expected a number'",
    "valid_lifetime, -1, valid_lifetime is",
    "expire, 100, 'expire is 100 (expected at least valid_lifetime, 7200)'",
    "subnet_id, '', subnet_id is",
    "lease_type, 3, lease_type is",
    "prefix_len, 0, prefix_len is",
    "prefix_len, 129, prefix_len is",
    "state, 5, state is",
    "iaid, 4294967296, iaid is",
    "pref_lifetime, x, pref_lifetime is",
    "pool_id, -1, pool_id is",
    "user_context, [], user_context: not a JSON object",
    "user_context, {, user_context: not JSON",
    "user_context, '{ \"ISC\": { \"relay-info\": 5 } }', the relay information is not a list",
    "user_context, '{ \"ISC\": { \"relays\": [ { \"hop\": 300 } ] } }', hop is 300",
    "user_context, '{ \"ISC\": { \"relays\": [ { \"hop\": 0 } ] } }', link is missing",
    "user_context, '{ \"ISC\": { \"relays\": [ 1 ] } }', hop is missing"
  })
  void row_invalidCell_reportsExpectedValue(String column, String text, String message)
      throws Exception {
    assertThat(malformedReason(prefix(cell(column, text)))).contains(message);
  }

  @Test
  void row_prefixWithHostBits_isMasked() throws Exception {
    assertThat(lease(prefix(cell("address", "2001:db8:cafe:42ff::1"))))
        .isEqualTo(lease(prefix(cell("address", "2001:db8:cafe:4200::"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"zz", "00:11:22:33:44:5g", "1"})
  void row_invalidHardwareAddress_keepsLease(String text) throws Exception {
    assertThat(exchange(address(cell("hwaddr", text)))).isEqualTo(exchange(address()));
  }

  @Test
  void row_address_ignoresPrefixLength() throws Exception {
    assertThat(exchange(address(cell("prefix_len", 0)))).isEqualTo(exchange(address()));
  }

  @Test
  void row_trailingCarriageReturn_isStripped() throws Exception {
    assertThat(exchange(address() + "\r")).isEqualTo(exchange(address()));
  }

  @Test
  void rows_badOneAmongGood_isSkippedWithFileAndLine() throws Exception {
    // blank lines are skipped
    List<FeedEntry> rows = read(address(), "one,two,three", "", prefix());

    assertThat(rows.get(0)).isInstanceOf(Update.class);
    assertThat(rows.get(1))
        .isEqualTo(
            new Malformed(
                LineRange.of(directory.resolve("leases.csv").toString(), 3),
                "one",
                "the row has 3 columns (expected 18 as in the header,"
                    + " or the number that another Kea version writes)"));
    assertThat(rows.get(2)).isInstanceOf(Update.class);
    assertThat(rows.get(2).lines().first()).isEqualTo(5);
    assertThat(rows).hasSize(3);
  }

  @Test
  void row_tooLong_isMalformed() throws Exception {
    List<FeedEntry> rows =
        read(address(cell("hostname", "x".repeat(LineReader.LINE_BYTES_MAX))), address());

    assertThat(((Malformed) rows.get(0)).reason()).contains("longer than 1048576 bytes");
    assertThat(rows.get(1)).isInstanceOf(Update.class);
  }

  @Test
  void file_partialLastRow_isReportedAsUnfinished() throws Exception {
    Path file =
        KeaCsvRows.writeText(
            directory.resolve("leases.csv"),
            HEADER + "\n" + address() + "\n" + prefix().substring(0, 60));

    List<FeedEntry> rows = KeaCsvRows.read(file);
    assertThat(rows).hasSize(2);
    assertThat(((Ignored) rows.get(1)).kind()).isEqualTo(Ignored.UNFINISHED);
    assertThat(rows.get(1).lines().first()).isEqualTo(3);
  }

  @Test
  void header_afterByteOrderMark_isRead() throws Exception {
    Path file = directory.resolve("leases.csv");
    Files.writeString(file, "\ufeff" + HEADER + "\n" + address() + "\n");

    assertThat(KeaCsvRows.read(file)).hasSize(1);
  }

  @Test
  void header_reorderedColumns_areMatchedByName() throws Exception {
    Path file =
        KeaCsvRows.writeText(
            directory.resolve("leases.csv"),
            "iaid,address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,prefix_len,"
                + "fqdn_fwd,fqdn_rev,hostname\n"
                + "9,2001:db8::5,00:03:00:01:00:11:22:33:44:55,7200,1788007200,1,4500,0,128,0,0,h\n");

    Exchange exchange = ((Update) KeaCsvRows.read(file).get(0)).exchange();

    assertThat(exchange.getLeases(0).getIaid()).isEqualTo(9);
    assertThat(exchange.getLeases(0).getOperation()).isEqualTo(Operation.PUT);
    assertThat(exchange.getLeases(0).getHostname()).isEqualTo("h");
  }

  @Test
  void header_otherFormat_reportsMissingColumns() {
    Path file =
        KeaCsvRows.writeText(directory.resolve("l.csv"), "address,hwaddr,client_id,expire\n");

    assertThatThrownBy(() -> KeaCsvRows.read(file))
        .isInstanceOf(KeaFormatException.class)
        .hasMessageContaining(file + ":1")
        .hasMessageContaining("missing columns duid, valid_lifetime, subnet_id");
  }

  @Test
  void header_ofDhcpv4File_isNamedAsSuch() {
    Path file =
        KeaCsvRows.writeText(
            directory.resolve("l.csv"),
            "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev\n");

    assertThatThrownBy(() -> KeaCsvRows.read(file)).hasMessageContaining("a DHCPv4 lease file");
  }

  @Test
  void header_duplicateColumn_isRefused() {
    Path file = KeaCsvRows.writeText(directory.resolve("l.csv"), HEADER + ",duid\n");

    assertThatThrownBy(() -> KeaCsvRows.read(file)).hasMessageContaining("duid appears twice");
  }

  @Test
  void file_empty_isRefused() {
    Path file = KeaCsvRows.writeText(directory.resolve("l.csv"), "");

    assertThatThrownBy(() -> KeaCsvRows.read(file)).hasMessageContaining("no header line");
  }

  @Test
  void file_missing_reportsPath() {
    assertThatThrownBy(() -> KeaCsvRows.read(directory.resolve("none.csv")))
        .isInstanceOf(NoSuchFileException.class)
        .hasMessageContaining("none.csv");
  }

  @Test
  void set_beforeTheCleanUp_isReadOldestFirst() throws Exception {
    Path base = KeaCsvRows.write(directory.resolve("l.csv"), address(cell("subnet_id", 3)));
    KeaCsvRows.write(directory.resolve("l.csv.1"), address(cell("subnet_id", 2)));
    KeaCsvRows.write(directory.resolve("l.csv.2"), address(cell("subnet_id", 1)));

    assertThat(subnets(base)).containsExactly(1L, 2L, 3L);
  }

  @Test
  void set_withCompletedFile_skipsOlderFiles() throws Exception {
    Path base = KeaCsvRows.write(directory.resolve("l.csv"), address(cell("subnet_id", 3)));
    KeaCsvRows.write(directory.resolve("l.csv.1"), address(cell("subnet_id", 2)));
    KeaCsvRows.write(directory.resolve("l.csv.2"), address(cell("subnet_id", 1)));
    KeaCsvRows.write(directory.resolve("l.csv.completed"), address(cell("subnet_id", 9)));

    assertThat(subnets(base)).containsExactly(9L, 3L);
  }

  @Test
  void set_newFileStillEmpty_isReadFromTheOthers() throws Exception {
    Path base = KeaCsvRows.writeText(directory.resolve("l.csv"), "");
    KeaCsvRows.write(directory.resolve("l.csv.1"), address(cell("subnet_id", 2)));

    assertThat(subnets(base)).containsExactly(2L);
  }

  @Test
  void set_renamedWhileReading_isReadToTheEnd() throws Exception {
    Path base = KeaCsvRows.write(directory.resolve("l.csv"), address(), prefix());

    try (FeedInput reader = KeaLeaseFileReader.open(base, RelayVariables.NONE)) {
      assertThat(reader.next()).isNotNull();
      Files.move(base, directory.resolve("l.csv.1"));
      assertThat(reader.next()).isNotNull();
      assertThat(reader.next()).isNull();
      assertThat(reader.bytesRead()).isEqualTo(reader.bytesTotal());
    }
  }

  private static List<Long> subnets(Path base) throws Exception {
    return KeaCsvRows.read(base).stream()
        .map(row -> ((Update) row).exchange().getSubnetId())
        .toList();
  }
}
