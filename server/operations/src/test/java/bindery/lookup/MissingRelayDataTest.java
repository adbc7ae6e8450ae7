package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Exchange;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import bindery.v1.NextHop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what lookups say about leases without relay data: their warnings and their next hop. */
@Tag("slow")
final class MissingRelayDataTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long START = QueryStoreFixture.NOW;
  private static final String ALICE = "0003000102005e00530a";
  private static final String ADDRESS = "2001:db8:a::a";
  private static final String PREFIX = "3fff:0:0:100::/56";

  private final Path directory;
  private LookupFixture fixture;

  MissingRelayDataTest(@TempDir Path directory) {
    this.directory = directory;
    fixture = LookupFixture.open(directory.resolve("indexed"));
  }

  /** Continues with a store in which a scan counts the leases. */
  private void dropSearchIndex() {
    fixture.close();
    fixture = LookupFixture.withoutSearchIndex(directory.resolve("scanned"));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static FindLeasesRequest.Builder request() {
    return FindLeasesRequest.newBuilder();
  }

  private static Exchange.Builder onLine(Exchange.Builder exchange) {
    return relayed(exchange, new LookupFixture.Hop("2001:db8:a::1", Map.of(18, ascii("port-7"))));
  }

  private LeaseHistoryResponse history(FindLeasesRequest.Builder search, long at) {
    return fixture.history(
        LeaseHistoryRequest.newBuilder().setSearch(search).setAt("@" + at).build());
  }

  private List<String> warnings(FindLeasesRequest.Builder search) {
    return fixture.find(search).getSummary().getRelayDataWarningsList();
  }

  private NextHop nextHop(String lease) {
    return fixture.find(request().setAny(lease).setIncludeExpired(true)).getLeases(0).getNextHop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void searchByLine_withoutACurrentLease_countsTheLiveLeasesWithoutRelayData(boolean hasIndex) {
    if (!hasIndex) {
      dropSearchIndex();
    }
    Exchange.Builder alice =
        grant(ALICE, ADDRESS, PREFIX).addLeases(QueryStoreFixture.address("2001:db8:a::e", 1, 1));
    fixture.store.feed(alice).heartbeat().at(START + 10).heartbeat();

    for (FindLeasesRequest.Builder search :
        List.of(
            request().setAny("port-7"),
            request().setInterfaceId("port-7"),
            request().setSubscriberId("k-7"),
            request().setRemoteId("32473:line-7"))) {
      assertThat(history(search, START + 5).getSummary().getRelayDataWarningsList())
          .isEqualTo(warnings(search))
          .singleElement()
          .asString()
          .startsWith("2 live leases lack relay data");
    }
    assertThat(warnings(request().setRelay("2001:db8:a::1"))).hasSize(1);
    // The commands derive their exit code from these, and it must stay the same.
    LookupSummary summary = fixture.find(request().setMatch("port")).getSummary();
    assertThat(summary.getWarningsList()).isEmpty();
    assertThat(summary.getRelayDataWarningsList()).hasSize(1);
    assertThat(history(request().setAny("port-7"), START + 5).getVacantList()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ANY          | 02:00:5e:99:99:99    | address, DUID or host name
          ANY          | 0003000102005e999999 | address, MAC address or host name
          ANY          | pc7                  | address, DUID or MAC address
          MATCH        | 99:99                | address or DUID
          INTERFACE_ID | 02:00:5e:99:99:99    | address, DUID, MAC address or host name
          RELAY        | 0003000102005e999999 | address, DUID, MAC address or host name
          """)
  void warning_advisesOnlyOtherSearches(SearchField field, String text, String advice) {
    fixture.store.feed(grant(ALICE, ADDRESS));
    FindLeasesRequest.Builder search = request();
    field.set(search, text);

    assertThat(warnings(search)).singleElement().asString().endsWith("; search by " + advice);
  }

  @Test
  void search_thatNeedsNoRelayDataOrFindsTheLease_doesNotWarn() {
    fixture.store.feed(onLine(grant(ALICE, PREFIX)));
    assertThat(warnings(request().setAny("port-8"))).isEmpty();

    fixture.store.feed(grant("00020000abcd02", ADDRESS));
    assertThat(warnings(request().setAny("port-8"))).hasSize(1);
    assertThat(warnings(request().setAny("port-7"))).isEmpty();
    assertThat(warnings(request().setAny("2001:db8:a::99"))).isEmpty();
    assertThat(warnings(request().setHostname("pc7"))).isEmpty();
  }

  @Test
  void searchByLine_countFails_keepsItsResultAndWarns() {
    dropSearchIndex();
    fixture.store.feed(onLine(grant(ALICE, PREFIX))).heartbeat().at(START + 4_000).heartbeat();
    AtomicInteger barriers = new AtomicInteger();
    fixture.barrier =
        () ->
            barriers.incrementAndGet() == 1
                ? fixture.store.barrier()
                : CompletableFuture.failedStage(new IOException("no leader"));

    LeasesResponse found = fixture.find(request().setInterfaceId("port-7").setIncludeExpired(true));

    assertThat(found.getLeasesList()).extracting(FoundLease::getLease).containsExactly(PREFIX);
    assertThat(found.getSummary().getRelayDataWarningsList())
        .singleElement()
        .asString()
        .contains("the subscriber may be online", "no leader");
  }

  private void feedClients(int clients) {
    for (int first = 1; first <= clients; first += 500) {
      fixture.store.feed(
          IntStream.range(first, first + 500)
              .mapToObj(i -> grant("00020000abcd%08x".formatted(i), "2001:db8:a::%x".formatted(i)))
              .toArray(Exchange.Builder[]::new));
    }
  }

  @Test
  void searchByLine_withTheIndex_stopsCountingAtAHundred() {
    feedClients(500);

    assertThat(warnings(request().setInterfaceId("port-7")).get(0)).startsWith("at least 100 live");
  }

  @Test
  void searchByLine_amongManyExpiredLeases_findsTheLiveOneWithACachedCount() {
    feedClients(1_500);
    Exchange.Builder late = grant(ALICE, PREFIX).setCltt(START + 4_000);
    late.getLeasesBuilder(0).setGranted(START + 4_000);
    fixture.store.runUntil(START + 4_000).feed(late);
    AtomicInteger barriers = new AtomicInteger();
    fixture.barrier =
        () -> {
          barriers.incrementAndGet();
          return fixture.store.barrier();
        };

    for (int i = 0; i < 3; i++) {
      assertThat(warnings(request().setInterfaceId("port-7")).get(0)).startsWith("1 live lease");
    }

    assertThat(barriers).as("one for each search, and one for the count").hasValue(4);
  }

  @Test
  void searchByRemoteId_thatWaitsForTheCount_hasItAtOnce() {
    dropSearchIndex();
    feedClients(21_000);
    LeasesResponse.Builder found = LeasesResponse.newBuilder();

    fixture.lookup.find(
        request().setRemoteId("32473:line-7").build(),
        /* waitsForCount= */ true,
        LookupFixture.CALLER,
        found::mergeFrom);

    assertThat(found.getSummary().getRelayDataWarnings(0)).startsWith("21000 live");
  }

  // Each search and each count passes one read barrier.
  @Test
  void searchesByRemoteId_inASmallStore_shareACount() {
    dropSearchIndex();
    feedClients(500);
    AtomicInteger barriers = new AtomicInteger();
    fixture.barrier =
        () -> {
          barriers.incrementAndGet();
          return fixture.store.barrier();
        };
    int searches = 20;

    for (int i = 0; i < searches; i++) {
      assertThat(warnings(request().setRemoteId("32473:line-" + i)).get(0)).startsWith("500 live");
    }

    assertThat(barriers.get() - searches).isBetween(1, searches / 2);
  }

  @Test
  void backgroundCount_thatFailed_isExplainedAndNotRepeatedAtOnce() {
    feedClients(21_000);
    AtomicInteger attempts = new AtomicInteger();
    Supplier<ScanPacer> failing =
        () -> {
          attempts.incrementAndGet();
          throw new LookupException(LookupException.Kind.TIMED_OUT, "too slow");
        };
    var pacer =
        new ScanPacer(
            ScanPacer.Clock.SYSTEM, new LookupLimits(), TIMEOUT, () -> false, () -> {}, sent -> {});

    try (var counter = new BindingCounter(fixture.context, new Semaphore(0), failing)) {
      await()
          .atMost(TIMEOUT)
          .during(Duration.ofMillis(300))
          .untilAsserted(
              () -> assertThatThrownBy(() -> counter.quick(pacer)).hasMessage("too slow"));
    }

    assertThat(attempts).hasValue(1);
  }

  // A store of the second size is counted in the background.
  @ParameterizedTest
  @ValueSource(ints = {500, 21_000})
  void searchByRemoteId_whileScansHoldAllPermits_isNotQueued(int clients) throws Exception {
    dropSearchIndex();
    feedClients(clients);
    AtomicInteger barriers = new AtomicInteger();
    fixture.barrier =
        () -> barriers.incrementAndGet() <= 2 ? new CompletableFuture<>() : fixture.store.barrier();
    ExecutorService scans = Executors.newCachedThreadPool();
    try {
      for (int i = 0; i < 2; i++) {
        var unused = scans.submit(() -> fixture.find(request().setHostname("pc7")));
      }
      await().atMost(TIMEOUT).until(() -> barriers.get() == 2);
      FindLeasesRequest.Builder line = request().setRemoteId("32473:line-7");

      LeasesResponse.Builder first = LeasesResponse.newBuilder();
      fixture.lookup.find(
          line.build(),
          LookupFixture.CALLER,
          response -> assertThat(first.mergeFrom(response).getProgress().getQueued()).isFalse());

      assertThat(first.getSummary().getRelayDataWarnings(0)).contains("subscriber may be online");
      await().atMost(TIMEOUT).until(() -> warnings(line).get(0).startsWith(clients + " live"));
    } finally {
      scans.shutdownNow();
      assertThat(scans.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void historyByLine_beforeTheLeaseGotRelayData_warns() {
    fixture.store.feed(grant(ALICE, PREFIX)).heartbeat();
    fixture.store.at(START + 10).feed(onLine(grant(ALICE, PREFIX)).setCltt(START + 10));
    fixture.store.at(START + 20).heartbeat();
    FindLeasesRequest.Builder line = request().setInterfaceId("port-7");

    assertThat(history(line, START + 5).getSummary().getRelayDataWarningsList())
        .singleElement()
        .asString()
        .contains("held a lease without relay data");
    assertThat(history(line, START + 15).getSummary().getRelayDataWarningsList()).isEmpty();
  }

  @Test
  void nextHop_followsWhatAnAnswerContains() {
    fixture.store.feed(grant(ALICE, PREFIX));
    assertThat(nextHop(PREFIX).getReason()).isEqualTo(NextHop.Reason.NO_RELAY_DATA);
    assertThat(nextHop(PREFIX).getAddress()).isEmpty();

    fixture.store.at(START + 1).feed(grant(ALICE, ADDRESS, PREFIX).setCltt(START + 1));
    assertThat(nextHop(PREFIX).getAddress()).isEqualTo(ADDRESS);
    assertThat(nextHop(ADDRESS).getReason()).isEqualTo(NextHop.Reason.ON_LINK);

    fixture.store.at(START + 2).feed(onLine(grant(ALICE, ADDRESS, PREFIX)).setCltt(START + 2));
    assertThat(nextHop(PREFIX).getAddress()).isEqualTo("fe80::1");

    // After a direct exchange, the store keeps the line, but answers omit the relay data.
    fixture.store.at(START + 3).feed(grant(ALICE, ADDRESS, PREFIX).setCltt(START + 3));
    assertThat(fixture.leases(request().setInterfaceId("port-7"))).contains(PREFIX);
    assertThat(nextHop(PREFIX).getAddress()).isEqualTo(ADDRESS);

    fixture.store.at(START + 3_700).heartbeat();
    assertThat(nextHop(PREFIX).getReason()).isEqualTo(NextHop.Reason.EXPIRED);
  }
}
