package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an exact search reads only its own rows, among many clients with a history. */
final class SearchIndexTest {
  private static final long START = QueryStoreFixture.NOW;
  private static final int CLIENTS = 300;

  private static LookupFixture fixture;

  /** Each client has lost an address to the next one, and has a prefix. */
  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
    for (int round = 0; round < 2; round++) {
      int shift = round;
      fixture
          .store
          .at(START + round)
          .feed(
              IntStream.range(0, CLIENTS)
                  .mapToObj(i -> exchange(i, i + shift).setCltt(START + shift))
                  .toArray(Exchange.Builder[]::new));
    }
    fixture.store.heartbeat();
  }

  private static Exchange.Builder exchange(int client, int address) {
    Exchange.Builder exchange =
        grant(QueryStoreFixture.client(client).toString(), "2001:db8:a::%x".formatted(address + 1));
    exchange.getLeasesBuilder(0).setHostname("router.customer%d.example.net".formatted(client));
    Map<Integer, String> options =
        Map.of(
            18, ascii("port-" + client),
            38, ascii("contract-" + client),
            37, ascii("%04d@isp".formatted(client)));
    return relayed(exchange, new Hop("2001:db8:a::1", options));
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  @ParameterizedTest
  @CsvSource({
    "ANY, 02:00:5e:00:00:07, true",
    "ANY, 0003000102005e000007, true",
    "ANY, 0003000102005effffff, false",
    "ANY, 0007@isp, true",
    "ANY, none, false",
    "HOSTNAME, router.customer7.example.net, true",
    "INTERFACE_ID, port-7, true",
    "SUBSCRIBER_ID, contract-7, true"
  })
  void exactSearch_readsFewRows_andNeedsNoPermit(SearchField field, String text, boolean exists) {
    FindLeasesRequest.Builder request = FindLeasesRequest.newBuilder().setIncludeLast(true);
    field.set(request, text);
    AtomicInteger rows = new AtomicInteger();
    int permits = fixture.limits.scans.drainPermits();
    int waiting = fixture.limits.waiting.drainPermits();
    try (StoreView view = fixture.store.view()) {
      LeaseSearch search =
          LeaseSearch.plan(SearchKeyParser.parse(request.build()), view.search(() -> {}), false);
      var unused = search.visit(view.search(rows::incrementAndGet), (binding, lease) -> true);
      LeaseHistoryRequest history = LeaseHistoryRequest.newBuilder().setSearch(request).build();

      assertThat(rows).hasValueLessThan(5);
      assertThat(fixture.leases(request).isEmpty()).isEqualTo(!exists);
      assertThat(fixture.history(history).getPeriodsCount()).isEqualTo(exists ? 2 : 0);
    } finally {
      fixture.limits.scans.release(permits);
      fixture.limits.waiting.release(waiting);
    }
  }

  @Test
  void historyOfASubscriber_readsFewRecords() {
    FindLeasesRequest request = FindLeasesRequest.newBuilder().setAny("port-7").build();
    List<Long> rows = new ArrayList<>();
    ScanPacer pacer =
        new ScanPacer(
            ScanPacer.Clock.SYSTEM,
            fixture.limits,
            Duration.ofMinutes(1),
            () -> false,
            () -> {},
            progress -> rows.add(progress.getRowsScanned()));
    try (StoreView view = fixture.store.view()) {
      LeaseSearch search =
          LeaseSearch.plan(SearchKeyParser.parse(request), view.search(() -> {}), false);
      LeaseSearch.History history =
          search.history(SearchMatches.NONE, view, 0, view.clusterTime().second(), pacer);
      pacer.reportProgress();

      assertThat(history.timeline().periods()).hasSize(1);
      assertThat(rows).containsExactly(1L);
    }
  }

  @Test
  void firstLabel_findsAllNamesThatBeginWithIt() {
    assertThat(fixture.leases(FindLeasesRequest.newBuilder().setHostname("ROUTER")))
        .hasSize(CLIENTS + 1)
        .doesNotHaveDuplicates();
  }
}
