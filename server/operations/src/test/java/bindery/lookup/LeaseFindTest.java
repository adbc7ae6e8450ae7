package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Exchange;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHolder;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how typed values are parsed and matched, against one store that no test changes. */
final class LeaseFindTest {
  private static final String MAC = "02005e10aa0b";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
    Exchange.Builder named =
        relayed(
            grant("00020000abcd01", "2001:db8:a::10", "3fff:0:0:100::/56"),
            new Hop("::", Map.of(18, ascii("uplink"), 53, "000300010200000000aa")),
            new Hop(
                "2001:db8:a::1",
                Map.of(
                    18, ascii("ge-0/0/7"), 37, "00007ed9" + ascii("line 7"), 38, ascii("cafe"))));
    named.setLeases(0, named.getLeases(0).toBuilder().setHostname("PC7.Example.NET."));
    Exchange.Builder similar =
        relayed(
            grant("00020000abcd02", "2001:db8:a::20", "3fff:0:0:200::/64"),
            new Hop(
                "2001:db8:a::1",
                Map.of(18, ascii("GE-0/0/7"), 37, "ffffffff" + ascii("line 7"), 38, "cafe")),
            new Hop("::", Map.of(37, "00000009" + ascii("line 7"))));
    similar.setLeases(0, similar.getLeases(0).toBuilder().setHostname("pc77.example.net"));
    fixture.store.feed(
        named,
        similar,
        grant("00030001" + MAC, "2001:db8:a::1:1"),
        grant("000100012abbccdd" + MAC, "2001:db8:a::1:2"),
        grant("00020000abcd03", "2001:db8:a::1:3").setHardwareAddress(QueryStoreFixture.hex(MAC)),
        relayed(
            grant("00020000abcd04", "2001:db8:a::1:4"),
            new Hop("2001:db8:a::1", Map.of(79, "0001" + MAC))),
        // These contain the same bytes, but not as a hardware address.
        grant("00020000abcd" + MAC, "2001:db8:a::2:1"),
        relayed(
            grant("00020000abcd05", "2001:db8:a::2:2"), new Hop("2001:db8:a::1", Map.of(18, MAC))),
        grant("0002000000090102", "2001:db8:a::3:1"),
        grant("00020000abcd06", "0:2:0:0:0:9:1:2"));
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static FindLeasesRequest.Builder request() {
    return FindLeasesRequest.newBuilder();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2001:db8:a::10                          | 2001:db8:a::10
          2001:0DB8:000A:0000:0000:0000:0000:0010 | 2001:db8:a::10
          [2001:db8:a::10]:443                    | 2001:db8:a::10
          2001:db8:a::10%eth0                     | 2001:db8:a::10
          2001:db8:a::10/64                       | 2001:db8:a::10
          3fff:0:0:1ff::5                         | 3fff:0:0:100::/56
          3fff:0:0:100::/56                       | 3fff:0:0:100::/56
          3fff:0:0:180::/60                       | 3fff:0:0:100::/56
          3fff::/54                               | 3fff:0:0:200::/64 3fff:0:0:100::/56
          3fff::/55                               | 3fff:0:0:100::/56
          3fff:0:0:200::/55                       | 3fff:0:0:200::/64
          2001:db8:a::/123                        | 2001:db8:a::10
          2001:db8:a::20/123                      | 2001:db8:a::20
          00:02:00:00:AB:CD:01                    | 2001:db8:a::10 3fff:0:0:100::/56
          0x00020000abcd01                        | 2001:db8:a::10 3fff:0:0:100::/56
          00:02:00:00:00:09:01:02                 | 0:2::9:1:2 2001:db8:a::3:1
          """)
  void find_indexedValue_returnsItsLeases(String value, String expected) {
    assertThat(fixture.leases(request().setValue(value))).containsExactly(expected.split(" ", -1));
  }

  @Test
  void find_neighbouringAddress_findsNothingAndIsCertain() {
    LeasesResponse found = fixture.find(request().setValue("3fff:0:0:201::1"));
    assertThat(found.getLeasesList()).isEmpty();
    assertThat(found.getSummary().getWarningsList()).isEmpty();
    assertThat(fixture.leases(request().setValue("::/0"))).hasSize(12).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "02:00:5e:10:aa:0b",
        "02-00-5E-10-AA-0B",
        "0200.5e10.aa0b",
        "0200-5e10-aa0b",
        "02005E10AA0B",
        "2:0:5e:10:aa:b",
        " 02 00 5e 10 aa 0b\r\n",
        "\u00a002:00:5e:10:aa:0b\u200b"
      })
  void find_macAddress_matchesHardwareAddressOption79AndDuid(String value) {
    LeasesResponse found = fixture.find(request().setValue(value));
    assertThat(found.getInterpretationsList())
        .containsExactly("MAC address 02:00:5e:10:aa:0b", "DUID " + MAC);
    assertThat(found.getLeasesList())
        .allMatch(lease -> lease.getHolder().getHardwareAddress().equals("02:00:5e:10:aa:0b"))
        .extracting(FoundLease::getLease)
        .containsExactlyInAnyOrder(
            "2001:db8:a::1:1", "2001:db8:a::1:2", "2001:db8:a::1:3", "2001:db8:a::1:4");
  }

  @Test
  void find_lease_hasAllFieldsAsText() {
    FoundLease lease = fixture.find(request().setValue("2001:db8:a::10")).getLeases(0);
    assertThat(lease.getHolder())
        .isEqualTo(
            LeaseHolder.newBuilder()
                .setClient("00020000abcd01")
                .setHostname("PC7.Example.NET.")
                .setLink("a")
                .setLinkAddress("2001:db8:a::1")
                .addRelayIds("000300010200000000aa")
                .addRemoteIds("32473:line 7")
                .addAllInterfaceIds(List.of("ge-0/0/7", "uplink"))
                .addSubscriberIds("cafe")
                .build());
    assertThat(lease.getSourcesList()).containsExactly("kea");
    assertThat(lease.getCltt()).isEqualTo(QueryStoreFixture.NOW);
    assertThat(lease.getPreferredEnd()).isEqualTo(QueryStoreFixture.NOW + 1_800);
    assertThat(lease.getValidEnd()).isEqualTo(QueryStoreFixture.NOW + 3_600);
  }

  @ParameterizedTest
  @CsvSource({
    "32473:line 7, 2",
    "32473:6c696e652037, 2",
    "32473:0x6C696E652037, 2",
    "00007ed96c696e652037, 2",
    "4294967295:line 7, 2",
    "line 7, 4",
    "*:line 7, 4",
    "6c:69:6e:65:20:37, 4",
    "1:line 7, 0",
    "9999999999:line 7, 0",
    "line, 0"
  })
  void find_remoteId_withOrWithoutEnterprise_returnsEachLeaseOnce(String id, int leases) {
    assertThat(fixture.leases(request().setRemoteId(id))).hasSize(leases).doesNotHaveDuplicates();
  }

  @Test
  void find_interfaceId_matchesAnyRelayExactly() {
    assertThat(fixture.leases(request().setInterfaceId("ge-0/0/7")))
        .containsExactly("2001:db8:a::10", "3fff:0:0:100::/56");
    assertThat(fixture.leases(request().setInterfaceId(ascii("uplink")))).hasSize(2);
    assertThat(fixture.leases(request().setInterfaceId("ge-0/0"))).isEmpty();
    assertThat(fixture.leases(request().setInterfaceId("cafe"))).isEmpty();
  }

  @Test
  void find_idThatIsTextAndHex_searchesBothAndSaysSo() {
    LeasesResponse found = fixture.find(request().setSubscriberId("cafe"));
    assertThat(found.getInterpretationsList())
        .containsExactly("subscriber-id cafe", "subscriber-id 0xcafe");
    assertThat(found.getLeasesList())
        .extracting(lease -> lease.getHolder().getSubscriberIds(0))
        .containsExactly("cafe", "cafe", "0xcafe", "0xcafe");
    assertThat(fixture.leases(request().setSubscriberId("0xcafe")))
        .containsExactly("2001:db8:a::20", "3fff:0:0:200::/64");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pc7.example.net", "PC7.EXAMPLE.NET.", "pc7"})
  void find_hostname_ignoresCaseAndTrailingDot(String name) {
    assertThat(fixture.leases(request().setHostname(name))).containsExactly("2001:db8:a::10");
    assertThat(fixture.leases(request().setHostname("pc7.example"))).isEmpty();
  }

  @Test
  void find_any_searchesEveryFieldAndReturnsEachLeaseOnce() {
    assertThat(fixture.leases(request().setAny("pc77"))).containsExactly("2001:db8:a::20");
    assertThat(fixture.leases(request().setAny("line 7"))).hasSize(4);
    assertThat(fixture.leases(request().setAny(MAC))).hasSize(5).doesNotHaveDuplicates();
    assertThat(fixture.find(request().setAny("2001:db8:a::10")).getInterpretationsList())
        .containsExactly("address 2001:db8:a::10");
  }

  @Test
  void find_moreThanTheLimit_isTruncated() {
    LookupSummary cut = fixture.find(request().setValue(MAC).setLimit(3)).getSummary();
    assertThat(cut.getResults()).isEqualTo(3);
    assertThat(cut.getTruncated()).isTrue();
    assertThat(fixture.find(request().setValue(MAC).setLimit(4)).getSummary().getTruncated())
        .isFalse();
    assertThatThrownBy(() -> fixture.find(request().setValue(MAC).setLimit(-1)))
        .hasMessageContaining("4294967295 is too high");
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.17, IPv4",
    "10.11.12.13, IPv4",
    "2001:db8::g, not an IPv6 address",
    "2001:db8::/129, not an IPv6 address",
    "02005e10aa0, not an IPv6 address",
    "pc7.example.net, --hostname",
    "' ', is empty"
  })
  void find_invalidValue_isRefusedWithTheReason(String value, String message) {
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> fixture.find(request().setValue(value)))
        .withMessageContaining(message)
        .matches(e -> e.kind() == LookupException.Kind.INVALID);
  }

  @Test
  void find_randomText_isSearchedOrRefusedAsInvalid() {
    Random random = new Random(45);
    String alphabet = "0123456789afAFx:::..--/ []%*\n\u00e9";
    List<BiFunction<FindLeasesRequest.Builder, String, FindLeasesRequest.Builder>> setters =
        List.of(
            FindLeasesRequest.Builder::setValue,
            FindLeasesRequest.Builder::setRemoteId,
            FindLeasesRequest.Builder::setHostname,
            FindLeasesRequest.Builder::setAny);
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder();
      random
          .ints(i % 100 == 0 ? i * 3 : random.nextInt(12), 0, i % 100 == 0 ? 10 : alphabet.length())
          .forEach(index -> text.append(alphabet.charAt(index)));
      var setter = setters.get(random.nextInt(setters.size()));
      try {
        assertThat(fixture.find(setter.apply(request(), text.toString())).hasSummary()).isTrue();
      } catch (LookupException e) {
        assertThat(e.kind()).as(text.toString()).isEqualTo(LookupException.Kind.INVALID);
      }
    }
  }
}
