package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Exchange;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeasesResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the searches by a part of a value and by relay, against one store that no test changes. */
final class PartialSearchTest {
  private static final String RELAY = "000300010200000000aa";
  private static final String NETWORK = "2001:db8:a::";

  private static final String LINK = "20010db8000a00000000000000000005";

  /** The link-local address of a client with the MAC address 64:66:b3:c4:d5:e6. */
  private static final String EUI64_PEER = "fe800000000000006666b3fffec4d5e6";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
    fixture.store.feed(
        relayed(
            named("00020000abcd01", 1, "Fritz-Box.example.net."),
            new Hop("2001:db8:ff::1", Map.of(18, ascii("uplink"), 53, RELAY)),
            new Hop(
                "2001:db8:a::1",
                Map.of(
                    18, ascii("GE-0/0/7"), 37, "00007ed9" + ascii("Line-4711"), 38, ascii("K.9")))),
        relayed(
            named("00020000abcd02", 2, "B\u00dcRO"),
            new Hop(
                "2001:db8:a::2",
                Map.of(
                    18, "00ff" + ascii("slot"), 37, ascii("pppoe-user"), 79, "000102005e10aa0b"))),
        relayed(grant("00020000abcd03", NETWORK + 3), new Hop("::", Map.of(37, ascii("zq"))))
            .clearRemoteIds(),
        grant("00030001c8d7190b0c0d", NETWORK + 4),
        grant("00020000abcd05", NETWORK + 5)
            .setRelayed(true)
            .setRelayData(QueryStoreFixture.hex("00".repeat(16) + "0c00" + LINK + EUI64_PEER)));
  }

  private static Exchange.Builder named(String duid, int host, String hostname) {
    Exchange.Builder exchange = grant(duid, NETWORK + host);
    exchange.getLeasesBuilder(0).setHostname(hostname);
    return exchange;
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static FindLeasesRequest.Builder request() {
    return FindLeasesRequest.newBuilder();
  }

  private static String hosts(FindLeasesRequest.Builder request) {
    return String.join(" ", fixture.leases(request)).replace(NETWORK, "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fRITZ-b      | 1
          b\u00fcr     | 2
          ge-0/0       | 1
          LINK         | 1
          4711         | 1
          32473:line   | 1
          73:LINE-47   | 1
          k.9          | 1
          PPPOE        | 2
          ZQ           | 3
          slot         | 2
          0x00FF       | 2
          10:AA:0b     | 2
          0:aa:0       | 2
          5E-10        | 2
          0200.5e1     | 2
          5e10aa       | 2
          D7:19        | 4
          0b           | 2 4
          # A separator inside an octet, an enterprise number, a DUID, and wildcards match nothing.
          e1:0a        | ''
          3247         | ''
          abcd         | ''
          f.*z         | ''
          """)
  void match_findsExactlyTheLeasesThatContainTheText(String text, String expected) {
    assertThat(hosts(request().setMatch(text))).isEqualTo(expected);
  }

  // The scan skips rows by byte patterns, and none of these forms is in a row as it is typed.
  @ParameterizedTest
  @CsvSource({
    "64:66:b3:c4:d5:e6, 5",
    "6466b3c4d5e6, 5",
    "6466.b3c4.d5e6, 5",
    "02-00-5e-10-aa-0b, 2",
    "0x00ff736c6f74, 2",
    "b\u00fcro, 2",
    "32473:line-4711, 1"
  })
  void match_everyPartOfAValue_findsItsLease(String value, String host) {
    for (int from = 0; from < value.length(); from++) {
      for (int to = from + 1; to <= value.length(); to++) {
        String part = value.substring(from, to);
        if (!part.matches("[-:.]") && !"32473".contains(part)) {
          assertThat(hosts(request().setMatch(part))).as(part).contains(host);
        }
      }
    }
  }

  @Test
  void plainValue_matchesNoPart() {
    assertThat(hosts(request().setAny("fritz"))).isEmpty();
    assertThat(hosts(request().setInterfaceId("ge-0/0/7"))).isEmpty();
  }

  @Test
  void match_beyondTheLimit_saysThatItIsTruncated() {
    LeasesResponse found = fixture.find(request().setMatch("0b").setLimit(1));

    assertThat(found.getLeasesList()).hasSize(1);
    assertThat(found.getSummary().getTruncated()).isTrue();
  }

  @Test
  void match_longestText_isSearched() {
    assertThat(hosts(request().setMatch("0b:".repeat(1_365)))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    RELAY + ", 1",
    "2001:db8:a::1, 1",
    "2001:db8:ff::1, 1",
    "2001:db8:a::2, 2",
    "::, 3",
    "000300010200000000ab, ''",
    "2001:db8:a::4, ''"
  })
  void relay_isFoundByRelayIdOrLinkAddress(String relay, String expected) {
    assertThat(hosts(request().setRelay(relay))).isEqualTo(expected);
  }

  @Test
  void invalidValue_isRefused() {
    for (String relay : List.of("core-1", "2001:db8:a::/64", "192.0.2.1")) {
      assertThatThrownBy(() -> fixture.find(request().setRelay(relay)))
          .hasMessageContaining("not a relay-ID or link-address: \"" + relay);
    }
    assertThatThrownBy(() -> fixture.find(request().setMatch(" "))).hasMessageContaining("empty");
  }

  @Test
  void history_refusesAPartOrARelay() {
    for (var search : List.of(request().setMatch("fritz"), request().setRelay(RELAY))) {
      LeaseHistoryRequest history = LeaseHistoryRequest.newBuilder().setSearch(search).build();
      assertThatThrownBy(() -> fixture.history(history))
          .hasMessageContaining("history needs an exact value");
    }
  }
}
