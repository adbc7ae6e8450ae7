package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Exchange;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests lookups for a subscriber who had a prefix outside the pools from second 10 until another
 * client got it at 20.
 */
final class SubscriberHistoryTest {
  private static final long START = QueryStoreFixture.NOW;
  private static final String ALICE = "0003000102005e00530a";
  private static final String BOB = "0003000102005e00530b";
  private static final String PREFIX = "3fff:77::/48";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture =
        new LookupFixture(
            QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of()));
    fixture.store.feed(grant("00020000abcd09", "2001:db8:a::9")).heartbeat();
    Exchange.Builder alice =
        relayed(
            grant(ALICE, PREFIX),
            new LookupFixture.Hop(
                "2001:db8:a::1",
                Map.of(18, ascii("port-7"), 37, "00007ed9" + ascii("line-7"), 38, ascii("k-7"))));
    alice.getLeasesBuilder(0).setHostname("fritz-7.example.net.");
    fixture.store.at(START + 10).feed(alice.setCltt(START + 10));
    fixture.store.at(START + 20).feed(grant(BOB, PREFIX, "2001:db8:a::b").setCltt(START + 20));
    fixture.store.at(START + 30).heartbeat();
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static FindLeasesRequest.Builder any(String value) {
    return FindLeasesRequest.newBuilder().setAny(value).setIncludeLast(true);
  }

  private static LeaseHistoryResponse history(FindLeasesRequest.Builder search) {
    return fixture.history(
        LeaseHistoryRequest.newBuilder().setSearch(search).setFrom("@" + (START - 5)).build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {ALICE, "0200.5e00.530a", "FRITZ-7", "port-7", "line-7", "32473:line-7", "k-7"})
  void everyIdentifier_findsOnlyTheOwnPastLease(String value) {
    LeaseHistoryResponse history = history(any(value));
    LeasesResponse found = fixture.find(any(value));

    assertThat(history.getPeriodsList())
        .extracting(period -> period.getHolder().getClient())
        .containsExactly(ALICE);
    assertThat(history.getUnknown(0).getFrom()).isEqualTo(START - 5);
    assertThat(history.getVacantList())
        .extracting(part -> part.getUntil() - START)
        .containsExactly(9L, 29L);
    assertThat(found.getLeasesList()).isEmpty();
    assertThat(found.getMatchedList()).hasSize(1);
    assertThat(found.getLastPeriodsList()).isEqualTo(history.getPeriodsList());
  }

  @Test
  void history_beyondTheLimit_claimsNoTimeWithoutALease() {
    LeaseHistoryResponse history = history(any(BOB).setLimit(1));

    assertThat(history.getSummary().getTruncated()).isTrue();
    assertThat(history.getVacantList()).isEmpty();
  }

  @Test
  void clientOnAnotherLink_isOnlyTheLastKnownHolderOfItsOldLease(@TempDir Path directory) {
    try (LookupFixture moved =
        new LookupFixture(
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of())
                .link("b", List.of("2001:db8:b::/64"), List.of()))) {
      moved.store.feed(grant(ALICE, "2001:db8:a::1")).heartbeat();
      moved
          .store
          .at(START + 10)
          .feed(
              grant(ALICE, "2001:db8:b::1")
                  .setLink(QueryStoreFixture.exchange(0, "b").getLink())
                  .setCltt(START + 10));
      moved.store.at(START + 30).heartbeat();
      LeaseHistoryRequest.Builder request =
          LeaseHistoryRequest.newBuilder().setAt("@" + (START + 20));

      assertThat(moved.history(request.setSearch(any(ALICE)).build()).getPeriodsList())
          .extracting(period -> period.getLease() + " " + period.getUncertain())
          .containsExactly("2001:db8:a::1 true", "2001:db8:b::1 false");
      assertThat(
              moved
                  .history(request.clearSearch().setAddress("2001:db8:a::1").build())
                  .getUnknownList())
          .singleElement()
          .matches(time -> time.getDescription().contains("another link"));
    }
  }

  @Test
  void storedDuid_withoutSearchIndex_needsNoScan(@TempDir Path directory) {
    try (LookupFixture scanning = LookupFixture.withoutSearchIndex(directory)) {
      scanning.store.feed(grant(BOB, "2001:db8:a::b"));

      assertThat(scanning.find(any(BOB)).getInterpretationsList())
          .allMatch(text -> text.matches("(DUID|remote-ID) .*"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, is an IPv4 address",
    "2001:db8::g, not an IPv6 address",
    "2001:db8:1:2, not an IPv6 address"
  })
  void mistypedAddress_isAnErrorAndNotAnEmptyResult(String value, String message) {
    assertThatThrownBy(() -> fixture.find(any(value))).hasMessageContaining(message);
    assertThatThrownBy(() -> history(any(value))).hasMessageContaining(message);
  }
}
