package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.v1.RequestorQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that missing relay data causes a warning only while a requestor needs it. */
final class RelayDataWarningsTest {
  private static final long NOW_MILLIS = QueryStoreFixture.NOW * 1_000;
  private static final String BY_RELAY = "relay 0003000102005e1000aa";
  private static final String BY_REMOTE = "remote 32473:line-7";

  @Test
  void relaysWithoutIds_warnAfterAFailedQueryByRelayId(@TempDir Path directory) {
    try (QueryStoreFixture store = fed(directory, true)) {
      assertThat(warnings(store, "link 2001:db8:a::1", "empty", 0)).isEmpty();
      assertThat(warnings(store, BY_REMOTE, "empty", 0)).isEmpty();
      assertThat(warnings(store, BY_RELAY, "answered", 0)).isEmpty();
      assertThat(warnings(store, BY_RELAY, "empty", 0)).containsExactly("no-relay-ids");
      assertThat(warnings(store, "active " + BY_RELAY, "refused", 0))
          .containsExactly("no-relay-ids");
      assertThat(warnings(store, BY_RELAY, "empty", IdQueryTracker.QUERY_AGE_MAX.toMillis()))
          .isEmpty();
    }
  }

  @Test
  void serverWithoutRelayData_warnsAfterAFailedQueryByEitherId(@TempDir Path directory) {
    try (QueryStoreFixture store = fed(directory, false)) {
      assertThat(warnings(store, "link 2001:db8:a::1", "empty", 0)).isEmpty();
      assertThat(warnings(store, BY_RELAY, "refused", 0)).containsExactly("no-relays");
      assertThat(warnings(store, BY_REMOTE, "refused", 0)).containsExactly("no-relays");
    }
  }

  private static QueryStoreFixture fed(Path directory, boolean isRelayed) {
    return QueryStoreFixture.open(directory)
        .link("a", List.of("2001:db8:a::/64"), List.of())
        .feed(
            IntStream.rangeClosed(1, 200)
                .mapToObj(
                    client ->
                        QueryStoreFixture.exchange(client, "a")
                            .setRelayed(isRelayed)
                            .addLeases(QueryStoreFixture.address("2001:db8:a::" + client, 60, 60)))
                .toArray(Exchange.Builder[]::new));
  }

  private static List<String> warnings(
      QueryStoreFixture store, String query, String outcome, long ageMillis) {
    RequestorQuery last =
        RequestorQuery.newBuilder()
            .setRequestor("2001:db8:ff::7")
            .setQuery(query)
            .setOutcome(outcome)
            .setEndMillis(NOW_MILLIS - ageMillis)
            .build();
    IdQueryTracker tracker = new IdQueryTracker();
    tracker.monitor(() -> List.of(last));
    NodeReport.Builder report = NodeReport.newBuilder();
    tracker.addTo(report, List.of(), NOW_MILLIS);
    try (StoreView view = store.view()) {
      return SourceDiagnostics.warningsFor(view, new FeederActivity(report.build())).stream()
          .map(warning -> warning.kind().label())
          .toList();
    }
  }
}
