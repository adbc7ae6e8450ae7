package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FeederConnection;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the answer to an abuse report is no more certain than its evidence. One client gets
 * its leases in second 10, and moves to another line in second 30.
 */
final class AbuseReportTest {
  private static final long START = QueryStoreFixture.NOW;
  private static final String HELD = "3fff:0:0:100::1";
  private static final String OUTSIDE_POOLS = "3fff:ee::/48";
  private static final String SECOND_LINE = "port of 2001:db8::7";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
    fixture.store.feed(LookupFixture.grant("00020000abcd09", "2001:db8:a::9")).heartbeat();
    grantOnLine(10, "e0");
    grantOnLine(30, SECOND_LINE);
    fixture.store.at(START + 50).heartbeat();
  }

  private static void grantOnLine(long second, String line) {
    fixture
        .store
        .at(START + second)
        .feed(
            LookupFixture.relayed(
                LookupFixture.grant("00020000abcd01", "3fff:0:0:100::/56", OUTSIDE_POOLS)
                    .setCltt(START + second),
                new Hop("2001:db8:a::1", Map.of(18, LookupFixture.ascii(line)))));
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static LeaseHistoryResponse history(String text, long from, long to) {
    return fixture.history(
        LeaseHistoryRequest.newBuilder()
            .setSearch(FindLeasesRequest.newBuilder().setAny(text))
            .setFrom("@" + (START + from))
            .setTo("@" + (START + to))
            .build());
  }

  private static List<String> warnings(long from, long to) {
    return history(HELD, from, to).getSummary().getWarningsList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"3fff:0:0:100::1\"",
        "SRC=3fff:0000:0000:0100:0000:0000:0000:0001",
        "[IPv6:3fff:0:0:100:0:0:0:1]",
        "3fff[:]0[:]0[:]100[:][:]1",
        "3fff%3A0%3A0%3A100%3A%3A1",
        "refused 3fff:0:0:100:0:0:0:1:51234",
        "https://[3FFF:0:0:100::1]:443/",
        "from 3fff:0:0:100::1.",
        "1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.1.0.0.0.0.0.0.0.0.0.f.f.f.3.ip6.arpa."
      })
  void addressInOtherText_isRefusedAndShown_unlessTheSearchIsTyped(String text) {
    assertThatThrownBy(() -> history(text, 15, 20))
        .hasMessageContaining("did you mean " + HELD + "?");
    assertThatThrownBy(() -> fixture.find(FindLeasesRequest.newBuilder().setAny(text)))
        .hasMessageContaining("did you mean " + HELD + "?");
    assertThat(fixture.leases(FindLeasesRequest.newBuilder().setInterfaceId(text))).isEmpty();
    assertThat(fixture.leases(FindLeasesRequest.newBuilder().setMatch(text))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::ffff:192.0.2.1]", "::ffff:c000:201"})
  void mappedIpv4Address_isRefused(String text) {
    assertThatThrownBy(() -> history(text, 15, 20)).hasMessageContaining("is an IPv4 address");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "02:00:5e:20:00:0b",
        "00:03:00:01:02:00:5e:20:00:0b",
        "modem 02:00:5e:ff:fe:20:00:0b",
        "ae1.demux0.3221225472:100-200"
      })
  void otherIdentifier_thatMatchesNothing_hasNoLease(String text) {
    assertThat(history(text, 15, 20).getVacantList()).hasSize(1);
  }

  @Test
  void lineThatContainsAnAddress_isFound() {
    assertThat(history(SECOND_LINE, 35, 40).getPeriodsList()).hasSize(2);
  }

  @Test
  void addressOutsideAllLinks_isUnknown_unlessItWasEverLeased() {
    assertThat(history("3fff:ef::1", 3, 5).getUnknownList())
        .extracting(UnknownInterval::getReason)
        .containsExactly(UnknownInterval.Reason.NO_SOURCE);
    assertThat(history(OUTSIDE_POOLS, 3, 5).getUnknownList()).isEmpty();
    assertThat(history("3fff:0:7::1", 3, 5).getUnknownList()).isEmpty();
  }

  @Test
  void holderOnTwoLines_causesAWarning() {
    assertThat(warnings(15, 20)).isEmpty();
    assertThat(warnings(15, 40)).singleElement().asString().contains("line changed");
  }

  @Test
  void secondFeederOfOneName_causesAWarning() {
    fixture.connections.add(
        FeederConnection.newBuilder().setSource("kea").setFeeder("test").setWaiting(true).build());
    try {
      assertThat(warnings(15, 20)).singleElement().asString().contains("two feeders of source kea");
    } finally {
      fixture.connections.clear();
    }
  }
}
