package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the history response. Alice holds a prefix from second 10 until it expires at 40, and Bob
 * holds it from 60 on. The source is then silent from 100 to 5000.
 */
final class HistoryLookupTest {
  private static final long START = QueryStoreFixture.NOW;
  private static final long END = 5_050;
  private static final String ALICE = "00020000abcd01";
  private static final String BOB = "00020000abcd02";
  private static final String PREFIX = "3fff:0:0:100::/56";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture =
        new LookupFixture(
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32")));
    fixture.store.feed(grant("00020000abcd09", "2001:db8:a::9")).heartbeat();
    fixture
        .store
        .at(START + 10)
        .feed(relayed(delegate(ALICE, 10, 30), new Hop("2001:db8:a::1", Map.of(18, ascii("e0")))));
    fixture.store.at(START + 60).feed(delegate(BOB, 60, 3_600));
    fixture.store.at(START + 100).heartbeat();
    fixture.store.at(START + 5_000).heartbeat();
    fixture.store.at(START + END).heartbeat();
  }

  private static Exchange.Builder delegate(String client, long second, int lifetime) {
    Lease lease = QueryStoreFixture.delegated(PREFIX, lifetime, lifetime);
    return grant(client)
        .setCltt(START + second)
        .addLeases(lease.toBuilder().setGranted(START + second));
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static LeaseHistoryRequest.Builder request() {
    return LeaseHistoryRequest.newBuilder().setAddress("3fff:0:0:1ab::5");
  }

  private static String time(long second) {
    return "@" + (START + second);
  }

  private static LeaseHistoryResponse history(LeaseHistoryRequest.Builder request) {
    return fixture.history(request.build());
  }

  @Test
  void disconnectedSource_isUnknownSinceItsLastHeartbeat_andSearchesWarn(@TempDir Path directory) {
    try (LookupFixture own =
        new LookupFixture(
            QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of()))) {
      own.store.feed(grant(ALICE, "2001:db8:a::9")).heartbeat();
      own.store.at(START + 10).heartbeat();
      own.store.at(START + 40).link("b", List.of("2001:db8:b::/64"), List.of());
      LeaseHistoryRequest request =
          LeaseHistoryRequest.newBuilder()
              .setAddress("2001:db8:a::7")
              .setAt("@" + (START + 30))
              .build();

      own.feeders.setDisconnected(true);

      LeaseHistoryResponse history = own.history(request);
      assertThat(history.getVacantList()).isEmpty();
      assertThat(history.getUnknown(0).getReason()).isEqualTo(UnknownInterval.Reason.NOT_CONFIRMED);
      List<String> warnings = new ArrayList<>();
      own.lookup.find(
          FindLeasesRequest.newBuilder().setValue("2001:db8:a::7").build(),
          LookupFixture.CALLER,
          response -> warnings.addAll(response.getSummary().getWarningsList()));
      assertThat(warnings).singleElement().asString().contains("has been disconnected since");
    }
  }

  private static String minute(long second) {
    return Instant.ofEpochSecond(START + second).toString().replaceFirst(":\\d\\dZ", "Z");
  }

  @Test
  void history_timeWithoutSeconds_isThatMinuteUpToNow() {
    LeaseHistoryResponse history = history(request().setAt(minute(60)));

    assertThat(history.getTo() - history.getFrom()).isEqualTo(59);
    assertThat(history.getSummary().getWarningsList())
        .anyMatch(text -> text.contains("exact second"));
    assertThat(history(request().setFrom(minute(60)).setTo(minute(60)))).isEqualTo(history);
    assertThat(history(request().setAt(minute(END))).getTo()).isEqualTo(START + END);
    assertThatThrownBy(() -> history(request().setFrom("2020-03-17 14:00-15:00 UTC")))
        .hasMessageContaining("already a range");
  }

  @ParameterizedTest
  @CsvSource({"35, 40", "55, 60", "120, 60"})
  void history_secondNearAChangeOfHolder_warnsOfTheNearestChange(long second, long change) {
    assertThat(history(request().setAt(time(second))).getSummary().getWarningsList())
        .anyMatch(text -> text.contains("changed at " + Instant.ofEpochSecond(START + change)));
  }

  @Test
  void history_secondOverAMinuteFromAChange_hasNoWarning() {
    assertThat(history(request().setAt(time(121))).getSummary().getWarningsList()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "20, 20, certain",
    "5, 20, 'certain, but there was no lease for a part of this time'",
    "20, 70, 'certain, but 2 clients are listed'",
    "2000, 2000, unknown",
    "70, 2000, partly certain: the records of this time are incomplete"
  })
  void savedQuestion_statesTheCertainty(long from, long to, String certainty) {
    LeaseHistoryRequest.Builder request = request().setFrom(time(from)).setTo(time(to));

    assertThat(LookupQuestion.of(request.build(), history(request)).certainty())
        .isEqualTo(certainty);
  }

  @Test
  void history_withoutTimes_listsHoldersAndGapsSinceTheRecordsBegin() {
    LeaseHistoryResponse history = history(request());

    assertThat(history.getFrom()).isBetween(START, START + 1);
    assertThat(history.getTo()).isEqualTo(START + END - 1);
    assertThat(history.getPeriodsList())
        .extracting(
            period -> period.getHolder().getClient(),
            period -> period.getSince() - START,
            period -> period.getUntil() - START,
            HoldingPeriod::getEnd,
            HoldingPeriod::getMayStartEarlier)
        .containsExactly(
            tuple(ALICE, 10L, 40L, HoldingPeriod.End.EXPIRED, false),
            tuple(BOB, 60L, 3_660L, HoldingPeriod.End.EXPIRED, false));
    assertThat(history.getPeriods(0).getHolder().getInterfaceIdsList()).containsExactly("e0");
    assertThat(history.getPeriods(0).getSourcesList()).containsExactly("kea");
    assertThat(history.getUnknownList())
        .extracting(UnknownInterval::getDescription)
        .contains("updates of source kea may have been missed");
    assertThat(history.getVacantList())
        .extracting(part -> part.getFrom() - START, part -> part.getUntil() - START)
        .contains(tuple(41L, 59L));
  }

  @ParameterizedTest
  @CsvSource({
    "-100, unknown",
    "9, nobody",
    "10, held",
    "50, nobody",
    "200, held unknown",
    "4000, unknown",
    "5020, nobody",
    "5049, nobody",
    "5053, unknown",
    "6000, unknown"
  })
  void history_atOneTime_saysNobodyOnlyIfThatIsKnown(long second, String expected) {
    LeaseHistoryResponse history = history(request().setAt(time(second)));

    assertThat(history.getPeriodsCount() > 0).isEqualTo(expected.contains("held"));
    assertThat(history.getUnknownCount() > 0).isEqualTo(expected.contains("unknown"));
    assertThat(history.getVacantCount() > 0).isEqualTo(expected.contains("nobody"));
  }

  @Test
  void history_randomRanges_markEachSecondVacantExactlyIfNothingElseCoversIt() {
    Random random = new Random(45);
    for (int i = 0; i < 50; i++) {
      long from = random.nextInt(120) - 20L + (random.nextBoolean() ? 4_950 : 0);
      LeaseHistoryResponse history =
          history(request().setFrom(time(from)).setTo(time(from + random.nextInt(150))));
      for (long second = history.getFrom() - 1; second <= history.getTo() + 1; second++) {
        long t = second;
        boolean isCovered =
            t < history.getFrom()
                || t > history.getTo()
                || history.getPeriodsList().stream()
                    .anyMatch(part -> part.getSince() <= t && t <= part.getUntil())
                || history.getUnknownList().stream()
                    .anyMatch(part -> part.getFrom() <= t && t <= part.getUntil());
        assertThat(history.getVacantList())
            .filteredOn(part -> part.getFrom() <= t && t <= part.getUntil())
            .hasSize(isCovered ? 0 : 1);
      }
    }
  }

  @Test
  void history_leaseFromTheFirstImport_mayHaveStartedEarlier() {
    assertThat(history(request().setAddress("2001:db8:a::9")).getPeriods(0).getMayStartEarlier())
        .isTrue();
  }

  @Test
  void history_ofAPool_listsTheLeasesInside() {
    assertThat(history(request().setAddress("3fff::/32")).getPeriodsList())
        .extracting(period -> period.getHolder().getClient())
        .containsExactly(ALICE, BOB);
  }

  @Test
  void history_holderOnlyWithinAGap_isUncertain() {
    assertThat(history(request().setAt(time(200))).getPeriods(0).getUncertain()).isTrue();
    assertThat(history(request().setFrom(time(99)).setTo(time(200))).getPeriods(0).getUncertain())
        .isFalse();
  }

  @Test
  void history_ofAnUnconfirmedTime_waitsForTheFeeder(@TempDir Path directory) throws Exception {
    try (LookupFixture own =
        new LookupFixture(
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32")),
            Duration.ofMinutes(2))) {
      own.store.feed(grant(ALICE, "2001:db8:a::9")).heartbeat().at(START + 10).tick();
      AtomicInteger reads = new AtomicInteger();
      own.barrier =
          () -> {
            if (reads.incrementAndGet() == 2) {
              own.store.at(START + 12).heartbeat();
            }
            return own.store.barrier();
          };

      LeaseHistoryResponse history = own.history(request().setAt("now").build());

      assertThat(history.getTo()).isEqualTo(START + 10);
      assertThat(history.getVacantList()).hasSize(1);
    }
  }

  @Test
  void history_invalidRequest_isRefused() {
    assertThatThrownBy(() -> history(request().setAt("now").setTo("now")))
        .hasMessageContaining("either --at");
    assertThatThrownBy(() -> history(request().setFrom(time(9)).setTo(time(8))))
        .hasMessageContaining("after its end");
    assertThatThrownBy(() -> history(request().setAddress("02:00:00:00:00:01")))
        .hasMessageContaining("not an IPv6 address or prefix");
  }
}
