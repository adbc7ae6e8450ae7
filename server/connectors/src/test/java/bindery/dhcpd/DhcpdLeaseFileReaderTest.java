package bindery.dhcpd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.Checkout;
import bindery.GeneratedCases;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule of dhcpd's lease file format with an example. */
final class DhcpdLeaseFileReaderTest {
  private static final String HEAD =
      """
      # The format of this file is documented in the dhcpd.leases(5) manual page.
      # This lease file was written by isc-dhcp-4.4.3-P1

      # authoring-byte-order entry is generated, DO NOT DELETE
      authoring-byte-order little-endian;

      server-duid "\\000\\001\\000\\0011\\327\\"{RT\\000\\022\\0004V";

      """;

  private static final String ADDRESS =
      """
      ia-na "\\001\\000\\000\\000\\000\\003\\000\\001\\002\\000^ \\000\\013" {
        cltt 1 2026/12/21 06:00:00;
        iaaddr 2001:db8:a::1 {
          binding state active;
          preferred-life 3600;
          max-life 7200;
          ends 1 2026/12/21 08:00:00;
          set ddns-fwd-name = "cpe-7.example.net";
        }
      }

      """;

  private final Path directory;

  DhcpdLeaseFileReaderTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private List<FeedEntry> read(String text) throws IOException {
    Path file = directory.resolve("dhcpd6.leases");
    Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    List<FeedEntry> entries = new ArrayList<>();
    try (DhcpdLeaseFileReader leases = DhcpdLeaseFileReader.open(file)) {
      FeedEntry entry = leases.next();
      while (entry != null) {
        entries.add(entry);
        entry = leases.next();
      }
      assertThat(leases.bytesRead()).isLessThanOrEqualTo(leases.bytesTotal());
    }
    return entries;
  }

  private Exchange exchange(String text) throws IOException {
    List<FeedEntry> entries = read(HEAD + text);
    assertThat(entries).hasSize(1);
    assertThat(entries.get(0)).isInstanceOf(Update.class);
    return ((Update) entries.get(0)).exchange();
  }

  private String malformedReason(String text) throws IOException {
    return ((Malformed) read(HEAD + text).get(0)).reason();
  }

  private static ByteString hex(String digits) {
    return ByteString.copyFrom(Bytes.parseHex(digits).toArray());
  }

  private static ByteString address(String text) {
    return ByteString.copyFrom(Ipv6Address.parse(text).toArray());
  }

  @Test
  void next_activeAddress_isAGrant() throws IOException {
    assertThat(exchange(ADDRESS))
        .isEqualTo(
            Exchange.newBuilder()
                .setClient(hex("0003000102005e20000b"))
                .setCltt(1_797_832_800)
                .addLeases(
                    LeaseUpdate.newBuilder()
                        .setOperation(Operation.PUT)
                        .setKind(LeaseKind.ADDRESS)
                        .setAddress(address("2001:db8:a::1"))
                        .setIaid(1)
                        .setPreferred(3600)
                        .setValid(7200)
                        .setGranted(1_797_832_800)
                        .setHostname("cpe-7.example.net"))
                .build());
  }

  // dhcpd 4.4.3 wrote the first entry, and sent these lifetimes in its Reply. All are in seconds
  // from the CLT. The entry's own lifetimes are those of the configuration at that time.
  @ParameterizedTest
  @CsvSource({
    "375, 600, 79199, 78974, 79199, 0",
    "3000, 600, 79199, 79199, 79199, 0",
    "375, 600, 601, 376, 601, 0",
    "375, 600, 600, 375, 600, 0",
    "375, 600, 500, 375, 600, -100",
    "0, 600, 900, 300, 900, 0"
  })
  void next_replyFromTheCache_lastsUntilEndsAndIsNotGrantedInTheFuture(
      int preferredLife, int maxLife, int ends, int preferred, int valid, int granted)
      throws IOException {
    Exchange exchange =
        exchange(
            ADDRESS
                .replace("preferred-life 3600", "preferred-life " + preferredLife)
                .replace("max-life 7200", "max-life " + maxLife)
                .replace("ends 1 2026/12/21 08:00:00", "ends epoch " + (1_797_832_800 + ends)));

    LeaseUpdate lease = exchange.getLeases(0);
    assertThat(lease.getPreferred()).isEqualTo(preferred);
    assertThat(lease.getValid()).isEqualTo(valid);
    assertThat(lease.getGranted() - exchange.getCltt()).isEqualTo(granted);
  }

  @Test
  void next_infiniteLeaseAfterTheLeaseTimeWasLowered_staysInfinite() throws IOException {
    LeaseUpdate lease =
        exchange(ADDRESS.replace("ends 1 2026/12/21 08:00:00", "ends never")).getLeases(0);

    assertThat(Integer.toUnsignedLong(lease.getValid())).isEqualTo(DhcpTime.INFINITY);
    assertThat(Integer.toUnsignedLong(lease.getPreferred())).isEqualTo(DhcpTime.INFINITY);
    assertThat(lease.getGranted()).isZero();
  }

  @Test
  void next_clttAfterItsLease_countsToo() throws IOException {
    String cltt = "cltt 1 2026/12/21 06:00:00;";
    String lowered = ADDRESS.replace("max-life 7200", "max-life 4000");

    assertThat(exchange(lowered.replace(cltt, "").replace("  }\n}", "  }\n" + cltt + "}")))
        .isEqualTo(exchange(lowered));
  }

  @Test
  void next_prefixWithEventBlock_ignoresBlock() throws IOException {
    LeaseUpdate lease =
        exchange(
                """
                ia-pd 01:00:00:00:00:03:00:01:02:00:5e:20:00:0b {
                  cltt epoch 1797832800; # Mon Dec 21 07:00:00 2026
                  iaprefix 3fff:a:0:100::/56 {
                    binding state active;
                    preferred-life 3600;
                    max-life 4294967295;
                    ends never;
                    on expiry or release {
                      if exists dhcp6.client-id { log ("gone }"); }
                    }
                  }
                }
                """)
            .getLeases(0);

    assertThat(lease.getKind()).isEqualTo(LeaseKind.PREFIX);
    assertThat(lease.getAddress()).isEqualTo(address("3fff:a:0:100::"));
    assertThat(lease.getPrefixLength()).isEqualTo(56);
    assertThat(lease.getValid()).isEqualTo(-1); // infinite
    assertThat(lease.getGranted()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"released, RELEASED", "expired, EXPIRED", "abandoned, DECLINED", "free, REMOVED"})
  void next_inactiveState_endsLease(String state, EndReason reason) throws IOException {
    LeaseUpdate lease = exchange(ADDRESS.replace("active", state)).getLeases(0);

    assertThat(lease.getOperation()).isEqualTo(Operation.END);
    assertThat(lease.getEndReason()).isEqualTo(reason);
  }

  @Test
  void next_bigEndianFile_readsIaidBigEndian() throws IOException {
    Exchange exchange = ((Update) read(HEAD.replace("little", "big") + ADDRESS).get(0)).exchange();

    assertThat(exchange.getLeases(0).getIaid()).isEqualTo(0x0100_0000);
  }

  @Test
  void next_severalLeasesOfAClient_areOneExchange() throws IOException {
    String lease = ADDRESS.substring(ADDRESS.indexOf("  iaaddr"), ADDRESS.lastIndexOf('}'));

    Exchange exchange = exchange(ADDRESS.replace(lease, lease + lease.replace("a::1", "a::2")));

    assertThat(exchange.getLeasesList())
        .extracting(LeaseUpdate::getAddress)
        .containsExactly(address("2001:db8:a::1"), address("2001:db8:a::2"));
  }

  @Test
  void next_truncatedFile_returnsEarlierEntries() throws IOException {
    String text = HEAD + ADDRESS + ADDRESS.substring(0, ADDRESS.indexOf("max-life"));

    List<FeedEntry> entries = read(text);

    assertThat(entries).hasSize(2);
    assertThat(((Ignored) entries.get(1)).kind()).isEqualTo(Ignored.UNFINISHED);
  }

  @Test
  void next_malformedDeclaration_doesNotAffectNext() throws IOException {
    List<FeedEntry> entries = read(HEAD + ADDRESS.replace("a::1", "a::x") + ADDRESS);

    assertThat(((Malformed) entries.get(0)).reason()).contains("2001:db8:a::x");
    assertThat(entries.get(0).lines()).hasToString(directory.resolve("dhcpd6.leases") + ":9-18");
    assertThat(entries.get(1)).isInstanceOf(Update.class);
  }

  @ParameterizedTest
  @CsvSource({
    "active, eternal, 'invalid binding state ''eternal'' (expected active, released'",
    "06:00:00, 06:61:00, 'invalid date ''2026/12/21 06:61:00'' (expected for example 2026/12/31 23:59:59)'",
    "06:00:00, six, 'invalid date ''2026/12/21 six'' (expected for example 2026/12/31 23:59:59)'",
    "max-life, most-life, 'unexpected ''most-life'' at line 14 (expected binding state,"
        + " preferred-life, max-life, ends, set or on)'",
    "7200, -1, '-1 is out of range (expected 0 to 4294967295)'",
  })
  void next_invalidValue_isReported(String right, String wrong, String expected)
      throws IOException {
    assertThat(malformedReason(ADDRESS.replace(right, wrong))).contains(expected);
  }

  @Test
  void next_tooManyTokens_doesNotAffectNext() throws IOException {
    String words = "x ".repeat(Declaration.TOKENS_MAX);

    List<FeedEntry> entries = read(HEAD + ADDRESS.replace("cltt", words + "cltt") + ADDRESS);

    assertThat(((Malformed) entries.get(0)).reason())
        .isEqualTo("the declaration has more than 100000 tokens");
    assertThat(entries.get(1)).isInstanceOf(Update.class);
  }

  @Test
  void next_oversizedClientId_isSkipped() throws IOException {
    String id = "\"" + "d".repeat(2 * DhcpdTokenizer.TOKEN_BYTES_MAX) + "\"";

    assertThat(((Skipped) read(HEAD + withId(id)).get(0)).reason())
        .startsWith("2001:db8:a::1: invalid DUID length of ")
        .contains(String.valueOf(DhcpdTokenizer.TOKEN_BYTES_MAX - 4), "expected 3..130");
  }

  @Test
  void next_oversizedWord_isTruncatedInMessage() throws IOException {
    String word = "w".repeat(2 * DhcpdTokenizer.TOKEN_BYTES_MAX);

    assertThat(malformedReason(ADDRESS.replace("max-life", word)))
        .isEqualTo(
            "unexpected '"
                + "w".repeat(DhcpdTokenizer.TOKEN_BYTES_MAX)
                + "' at line 14 (expected binding state,"
                + " preferred-life, max-life, ends, set or on)");
  }

  @Test
  void next_carriageReturnsAndUpperCase_changeNothing() throws IOException {
    assertThat(exchange(ADDRESS.replace("\n", "\r\n").replace("iaaddr", "IAADDR")))
        .isEqualTo(exchange(ADDRESS));
  }

  @Test
  void next_dhcpv4File_isRefusedWithCause() {
    assertThatThrownBy(() -> read("lease 192.0.2.1 {\n  ends never;\n}\n"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("contains DHCPv4 leases (expected a DHCPv6 lease file");
  }

  /**
   * The file was written by Debian's isc-dhcp-server 4.4.3-P1-2 for three clients, one of which
   * released.
   */
  @Test
  void next_realDhcpdFile_returnsGrantsAndReleases() throws Exception {
    Path written = Checkout.file("server/connectors/src/test/resources/dhcpd/dhcpd6.leases");

    List<Exchange> exchanges =
        read(Files.readString(written, StandardCharsets.ISO_8859_1)).stream()
            .map(entry -> ((Update) entry).exchange())
            .toList();

    assertThat(exchanges)
        .extracting(exchange -> exchange.getLeases(0).getOperation())
        .containsExactly(
            Operation.PUT,
            Operation.PUT,
            Operation.PUT,
            Operation.PUT,
            Operation.PUT,
            Operation.PUT,
            Operation.END,
            Operation.END);
    assertThat(exchanges.get(0).getClient()).isEqualTo(hex("0003000102005e200001"));
    // The IAID of dhclient is the end of its hardware address, 06:c9:2b:07:46:01.
    assertThat(exchanges.get(0).getLeases(0).getIaid()).isEqualTo(0x2b07_4601);
    assertThat(exchanges.get(1).getLeases(0).getAddress()).isEqualTo(address("3fff:a:0:ff00::"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void next_randomCorruption_isReadOrRefused(long seed) throws IOException {
    Random random = new Random(seed);
    String valid = HEAD + ADDRESS + ADDRESS;
    for (int round = 0; round < 300; round++) {
      StringBuilder text = new StringBuilder(valid);
      for (int changes = random.nextInt(6); changes >= 0; changes--) {
        text.setCharAt(random.nextInt(text.length()), (char) random.nextInt(256));
      }
      try {
        assertThat(read(text.toString())).hasSizeLessThan(10);
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("expected");
      }
    }
  }

  private static String withId(String id) {
    return "ia-na " + id + ADDRESS.substring(ADDRESS.indexOf(" {"));
  }

  // dhcpd 4.4.3 grants and writes all of these.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 131, 300})
  void next_duidOfAnInvalidSize_isSkipped(int size) throws IOException {
    List<FeedEntry> entries = read(HEAD + withId("\"" + "\\007".repeat(4 + size) + "\"") + ADDRESS);

    assertThat(((Skipped) entries.get(0)).reason())
        .isEqualTo(
            "2001:db8:a::1: invalid DUID length of "
                + size
                + (size == 1 ? " octet" : " octets")
                + " (expected 3..130)");
    assertThat(entries.get(1)).isInstanceOf(Update.class);
  }

  @Test
  void next_shortDuidInDamagedDeclaration_isMalformed() throws IOException {
    assertThat(malformedReason(withId("\"abcde\"").replace("max-life", "max"))).contains("'max'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default-lease-time 600;\nsubnet6 2001:db8::/64 { range6 2001:db8::1 2001:db8::9; }\n",
        "authoring-byte-order little-endian;\nauthoritative;\n",
        "host cafe { fixed-prefix6 3fff:1::/56; }\n",
        "default-duid \"abc\";\nlease6 {\n  ia-na 01:02:03:04 { starts 1; }\n}\n",
        "address,duid,valid_lifetime\n2001:db8::1,00:03:01,60\n",
        "{\"op\":\"put\"}\n",
        "# only a comment\n",
        "\n",
        "\037\213\010\0\0\0"
      })
  void open_anotherKindOfFile_isRefused(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("other"), text, StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> DhcpdLeaseFileReader.open(file))
        .hasMessageContaining("not a dhcpd lease file")
        .hasMessageContaining("expected");
  }

  @Test
  void open_otherEncodings_areRefusedWithCause() {
    String text = HEAD + ADDRESS;
    assertThatThrownBy(() -> read(text.replace('\n', '\r')))
        .hasMessageContaining("CR line endings");
    for (var charset :
        List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      assertThatThrownBy(
              () -> read(new String(text.getBytes(charset), StandardCharsets.ISO_8859_1)))
          .hasMessageContaining("UTF-16");
    }
  }

  @Test
  void next_byteOrderMark_changesNothing() throws IOException {
    assertThat(read("\357\273\277" + ADDRESS)).hasSize(1).isEqualTo(read(ADDRESS));
  }

  @Test
  void next_fileOfAFreshServer_hasNoEntry() throws IOException {
    assertThat(read(HEAD)).isEmpty();
    assertThat(read(HEAD.substring(0, HEAD.indexOf("# authoring")))).isEmpty();
  }

  @Test
  void next_fileWithoutBytes_isReportedAsEmpty() throws IOException {
    assertThat(((Ignored) read("").get(0)).kind()).isEqualTo(Ignored.EMPTY);
  }

  @Test
  void next_omapiObjects_areIgnored() throws IOException {
    assertThat(exchange("host a {\n  dynamic;\n}\nhost b {\n  deleted;\n}\n" + ADDRESS))
        .isEqualTo(exchange(ADDRESS));
  }

  @Test
  void next_missingBraceOrQuote_isMalformedAndRestIsRead() throws IOException {
    for (int index = 0; index < ADDRESS.length(); index++) {
      if ("{}\"".indexOf(ADDRESS.charAt(index)) >= 0) {
        String damaged = new StringBuilder(ADDRESS).deleteCharAt(index).toString();

        List<FeedEntry> entries = read(HEAD + damaged + ADDRESS);

        assertThat(entries.get(0)).as(damaged).isInstanceOf(Malformed.class);
        assertThat(entries.get(entries.size() - 1)).as(damaged).isInstanceOf(Update.class);
      }
    }
  }

  @Test
  void next_zeroedBlock_isMalformed() throws IOException {
    List<FeedEntry> entries = read(HEAD + ADDRESS + "\0".repeat(500) + "\n" + ADDRESS);

    assertThat(entries).hasExactlyElementsOfTypes(Update.class, Malformed.class, Update.class);
  }

  // Zeros can join the start of one declaration to the end of another.
  @Test
  void next_zerosAnywhere_changeNoLeaseAndKeepTheResyncIncomplete() throws IOException {
    String other = ADDRESS.replace("013", "014").replace("a::1", "a::2").replace("08:00", "07:30");
    String text = ADDRESS + other + ADDRESS;
    List<Exchange> written = List.of(exchange(ADDRESS), exchange(other));
    Random random = new Random(1);

    for (int i = 0; i < GeneratedCases.count(2_000); i++) {
      int from = random.nextInt(text.length());
      int to = random.nextInt(from, text.length()) + 1;
      String damaged = text.substring(0, from) + "\0".repeat(to - from) + text.substring(to);
      List<FeedEntry> entries = read(HEAD + ADDRESS + damaged);

      assertThat(entries)
          .as("zeros from %s to %s", from, to)
          .allMatch(each -> !(each instanceof Update update) || written.contains(update.exchange()))
          .anyMatch(each -> each instanceof Malformed || each instanceof Ignored);
    }
  }

  @Test
  void next_fileCutAnywhereInTheLastDeclaration_isUnfinished() throws IOException {
    for (int size = 1; size <= ADDRESS.lastIndexOf('}'); size++) {
      List<FeedEntry> entries = read(HEAD + ADDRESS.substring(0, size));

      assertThat(entries)
          .singleElement()
          .isInstanceOfSatisfying(
              Ignored.class, entry -> assertThat(entry.kind()).isEqualTo(Ignored.UNFINISHED));
    }
  }
}
