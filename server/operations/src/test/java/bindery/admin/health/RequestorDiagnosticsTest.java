package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.admission.AccessList;
import bindery.leasequery.admission.RequestorRule;
import bindery.peer.v1.NodeReport;
import bindery.query.QueryStoreFixture;
import bindery.v1.Problem;
import bindery.v1.RequestorQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the problems of requestors, with two nodes that exchange their reports in simulated time.
 */
final class RequestorDiagnosticsTest {
  private static final String ROUTER = "2001:db8:fe::8";
  private static final String BY_OLD_ID = "relay 0003000102005e1000aa";
  private static final String BY_NEW_ID = "relay 0003000102005e1000bb";

  private final Map<String, NodeReport> reports = new TreeMap<>();
  private final List<RequestorQuery> queriesAtFirst = new ArrayList<>();
  private final List<RequestorQuery> queriesAtSecond = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();
  private int clusterRequests;
  private final RequestorDiagnostics first =
      new RequestorDiagnostics(
          "n1",
          list(ROUTER, "::1"),
          () -> queriesAtFirst,
          since -> refused,
          List::of,
          this::collectQueries);
  private final RequestorDiagnostics second =
      new RequestorDiagnostics("n2", list(ROUTER), List::of, since -> List.of(), List::of, Map::of);
  private long nowMillis = QueryStoreFixture.NOW * 1_000;

  private static RequestorList list(String... prefixes) {
    return new RequestorList(
        List.of(prefixes),
        new AccessList(Stream.of(prefixes).map(RequestorRule::of).toList())::admits);
  }

  private Map<String, CompletableFuture<List<RequestorQuery>>> collectQueries() {
    clusterRequests++;
    return Map.of(
        "n1",
        CompletableFuture.completedFuture(List.copyOf(queriesAtFirst)),
        "n2",
        CompletableFuture.completedFuture(List.copyOf(queriesAtSecond)),
        "n3",
        CompletableFuture.failedFuture(new IOException("unreachable")));
  }

  private HealthCheck after(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowMillis += 1_000;
      reports.put("n1", first.poll(() -> reports, nowMillis));
      reports.put("n2", second.poll(() -> reports, nowMillis));
    }
    return RequestorDiagnostics.check(reports.values());
  }

  private RequestorQuery.Builder failedQuery() {
    return RequestorQuery.newBuilder()
        .setRequestor(ROUTER)
        .setEndMillis(nowMillis)
        .setQuery("link 2001:db8:a::1")
        .setOutcome("refused")
        .setStatus("NotConfigured(9)");
  }

  private RequestorQuery.Builder answer(String query, int bindings) {
    return RequestorQuery.newBuilder()
        .setRequestor(ROUTER)
        .setEndMillis(nowMillis)
        .setAnsweredMillis(nowMillis)
        .setQuery(query)
        .setBindings(bindings)
        .setOutcome(bindings == 0 ? "empty" : "answered");
  }

  /** Replaces the first node's last query, and returns the names of the problems soon after. */
  private List<String> problemsAfter(RequestorQuery.Builder query) {
    queriesAtFirst.clear();
    queriesAtFirst.add(query.build());
    return after(10).problems().stream().map(Problem::getName).toList();
  }

  @Test
  void newRelayId_isANoteForADay() {
    queriesAtSecond.add(answer(BY_OLD_ID, 200).build());
    assertThat(problemsAfter(answer(BY_OLD_ID, 200))).isEmpty();
    assertThat(clusterRequests).isZero();
    assertThat(problemsAfter(answer(BY_NEW_ID, 0))).containsExactly("new-relay-id");

    HealthCheck check = after(86_380);
    assertThat(check.isOk()).isTrue();
    assertThat(check.problems().get(0).getCanCostRoutes()).isFalse();
    assertThat(check.problems().get(0).getCause()).contains(ROUTER + " (" + BY_NEW_ID + ")");
    assertThat(clusterRequests).isLessThan(3_000);
    assertThat(after(20).problems()).isEmpty();
  }

  @Test
  void newRelayId_endsWithLeasesOrAQueryByLink_butNotWithOtherQueries() {
    for (Supplier<RequestorQuery.Builder> remedy :
        List.<Supplier<RequestorQuery.Builder>>of(
            () -> answer(BY_OLD_ID, 200),
            () -> answer("link 2001:db8:a::1", 0),
            () -> answer(BY_NEW_ID, 1))) {
      assertThat(problemsAfter(answer(BY_NEW_ID, 0))).containsExactly("new-relay-id");
      assertThat(problemsAfter(answer("address 3fff::1", 0))).containsExactly("new-relay-id");
      assertThat(problemsAfter(failedQuery())).containsExactly("new-relay-id");
      assertThat(problemsAfter(remedy.get())).isEmpty();
    }
  }

  @Test
  void newRelayId_endsWithLeasesFromAnotherNode() {
    assertThat(problemsAfter(answer(BY_NEW_ID, 0))).containsExactly("new-relay-id");
    queriesAtSecond.add(answer("link 2001:db8:a::1", 200).build());
    assertThat(after(45).problems()).isEmpty();
    queriesAtSecond.clear(); // as after a restart
    assertThat(after(120).problems()).isEmpty();
  }

  @Test
  void newRelayId_atTwoNodes_isLeftToTheLaterOne() {
    assertThat(problemsAfter(answer(BY_NEW_ID, 0))).containsExactly("new-relay-id");
    queriesAtSecond.add(answer(BY_NEW_ID, 0).build());
    assertThat(after(45).problems()).isEmpty();
  }

  @Test
  void ordinaryEmptyAnswers_areNoNote() {
    assertThat(problemsAfter(answer(BY_NEW_ID, 0).setRequestor("::1"))).isEmpty();
    assertThat(problemsAfter(answer(BY_NEW_ID, 0).setRequestor("2001:db8:dead::1"))).isEmpty();
    assertThat(problemsAfter(answer("remote 32473:01", 0))).isEmpty();
    // A node withholds the answer if no source supplies relay-IDs.
    assertThat(problemsAfter(answer(BY_NEW_ID, 0).setOutcome("terminated"))).isEmpty();

    assertThat(problemsAfter(answer(BY_OLD_ID, 25_000))).isEmpty();
    assertThat(problemsAfter(answer(BY_OLD_ID, 0))).as("a poll for recent changes").isEmpty();
  }

  @Test
  void failedQuery_warnsAfterAMinuteUntilAnyNodeAnswers() {
    queriesAtFirst.add(failedQuery().setAnsweredMillis(nowMillis - 600_000).build());
    assertThat(after(55).problems()).isEmpty();
    assertThat(after(15).text()).contains(ROUTER + " (link 2001:db8:a::1: NotConfigured(9))");

    queriesAtSecond.add(answer("link 2001:db8:a::1", 1).build());
    assertThat(after(10).problems()).isEmpty();
    queriesAtSecond.clear(); // as after a restart
    assertThat(after(120).problems()).isEmpty();
  }

  @Test
  void failedQuery_isForgottenAfterAnHour() {
    queriesAtFirst.add(failedQuery().build());
    assertThat(after(3_590).isOk()).isFalse();
    assertThat(after(20).isOk()).isTrue();
  }

  @Test
  void ordinaryFailures_areNoProblem() {
    List<Supplier<RequestorQuery.Builder>> ordinary =
        List.of(
            () ->
                failedQuery()
                    .setAnsweredMillis(nowMillis - 1_000), // a relay asks for its uplink too
            () -> failedQuery().setQuery("address 3fff::1"),
            () -> failedQuery().setRequestor("::1"),
            () -> failedQuery().setRequestor("2001:db8:dead::1")); // no longer listed
    for (Supplier<RequestorQuery.Builder> query : ordinary) {
      queriesAtFirst.clear();
      queriesAtFirst.add(query.get().build());
      assertThat(after(600).problems()).isEmpty();
    }
  }

  @Test
  void routerListedOnOneNode_isNamedAmongThousandsWithoutAQuery() {
    String[] all =
        IntStream.rangeClosed(1, 5_000).mapToObj(i -> "2001:db8::" + i).toArray(String[]::new);
    first.setList(list(all));
    second.setList(list(Arrays.copyOf(all, all.length - 1)));
    assertThat(after(55).problems()).isEmpty();
    assertThat(after(20).text())
        .startsWith(
            "node n2 refuses requestors that other nodes admit: 2001:db8::5000 (listed on n1).");

    second.setList(list(all));
    assertThat(after(10).problems()).isEmpty();
    assertThat(reports.values()).allMatch(report -> report.getSerializedSize() < 300);
  }

  @Test
  void sameAddressesInAnotherNotation_orAStartingMember_areNoProblem() {
    reports.put("n3", NodeReport.getDefaultInstance());
    first.setList(list("2001:db8::/63", "192.0.2.1"));
    second.setList(list("2001:DB8::/64", "2001:db8:0:1::/64", "192.0.2.1/32"));
    assertThat(after(120).problems()).isEmpty();

    second.setList(list("2001:db8::/64", "192.0.2.1"));
    assertThat(after(120).text()).contains("2001:db8::/63");
  }

  @Test
  void stranger_isShownWithoutAWarning() {
    refused.add("192.0.2.66");
    HealthCheck check = after(1);

    assertThat(check.isOk()).isTrue();
    assertThat(check.problems())
        .singleElement()
        .extracting(Problem::getCause)
        .asString()
        .contains("192.0.2.66");
  }
}
