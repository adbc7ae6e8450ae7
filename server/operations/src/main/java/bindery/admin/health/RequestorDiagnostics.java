package bindery.admin.health;

import bindery.admin.health.HealthCheck.CheckType;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import bindery.base.ProblemType.Impact;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.RequestorListReport;
import bindery.v1.Problem;
import bindery.v1.RequestorQuery;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the problems of this node's requestors: failing queries, requestors that only other members
 * admit, refused addresses and local users, and new relay-IDs. Members exchange the results, so
 * every node shows all of them.
 *
 * <p>One thread calls {@link #poll}. The other methods are thread-safe.
 */
public final class RequestorDiagnostics {
  // A node remembers thousands of requestors, so not every poll reads them.
  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(5);
  // An operator edits the nodes' files one after another.
  private static final Duration EDIT_TIME = Duration.ofMinutes(1);
  private static final Duration UNLISTED_AGE_MAX = Duration.ofMinutes(15);
  private static final int EXAMPLES_MAX = 3;

  private static final ProblemType QUERY_FAILED =
      new ProblemType(
          "query-failed",
          Impact.ROUTES,
          Alert.of("BinderyRequestorFailing"),
          "queries failed at node {}, and no node has answered their requestors since: {}",
          "Correct the cause, then repeat the query on the router. bindery relay list shows the last query of each requestor");
  private static final ProblemType REQUESTORS_DIFFER =
      new ProblemType(
          "requestors-differ",
          Impact.ROUTES,
          Alert.of("BinderyRequestorFailing", "BinderyConfigRefused"),
          "node {} refuses requestors that other nodes admit: {}",
          "Make leasequery.requestors the same on all nodes");
  private static final ProblemType UNLISTED_REQUESTOR =
      new ProblemType(
          "unlisted-requestor",
          Impact.NOTE,
          Alert.of("BinderyUnknownRequestor"),
          "node {} has recently refused addresses that it does not list: {}",
          "If one is your router, add it to leasequery.requestors on all nodes");
  private static final ProblemType NEW_RELAY_ID =
      new ProblemType(
          "new-relay-id",
          Impact.NOTE,
          Alert.NONE,
          "queries by relay-ID found no leases at node {}: {}",
          "If the router replaces another, make it query by link or by the old relay-ID, which bindery relay list shows. A router without customers needs no action. See docs/relays.md#replace-a-router");

  private final String node;
  private final Supplier<List<RequestorQuery>> lastQueries;
  private final LongFunction<List<String>> unlistedSince;
  private final Supplier<List<Problem>> refusedUsers;
  private final FailedQueryTracker failedQueries;
  private final NewRelayIdTracker newRelayIds;
  private volatile RequestorList list;

  private final Map<String, Long> lackingSinceMillis = new HashMap<>();
  private NodeReport latest = NodeReport.getDefaultInstance();
  private long scannedMillis;

  /**
   * Creates the diagnostics of one node.
   *
   * @param unlistedSince returns the addresses that were refused since a time of the wall clock
   * @param clusterQueries requests the last queries of every member
   */
  public RequestorDiagnostics(
      String node,
      RequestorList list,
      Supplier<List<RequestorQuery>> lastQueries,
      LongFunction<List<String>> unlistedSince,
      Supplier<List<Problem>> refusedUsers,
      Supplier<Map<String, CompletableFuture<List<RequestorQuery>>>> clusterQueries) {
    this.node = node;
    this.list = list;
    this.lastQueries = lastQueries;
    this.unlistedSince = unlistedSince;
    this.refusedUsers = refusedUsers;
    failedQueries = new FailedQueryTracker(new MemberQueryCollector(clusterQueries));
    newRelayIds = new NewRelayIdTracker(new MemberQueryCollector(clusterQueries));
  }

  public void setList(RequestorList reloaded) {
    list = reloaded;
  }

  /**
   * Combines the members' reports. Anyone can cause a refusal, and a router may have no customers
   * yet, so these problems alone are no warning.
   */
  public static HealthCheck check(Collection<NodeReport> reports) {
    List<Problem> problems =
        reports.stream()
            .flatMap(report -> report.getRequestorProblemsList().stream())
            .sorted(Comparator.comparing(Problem::getCanCostRoutes).reversed())
            .toList();
    return problems.stream().anyMatch(Problem::getCanCostRoutes)
        ? HealthCheck.warning(CheckType.REQUESTORS, problems)
        : new HealthCheck(
            CheckType.REQUESTORS,
            HealthCheck.Verdict.OK,
            "no listed requestor is known to fail",
            problems);
  }

  /**
   * Returns the fields about requestors for this node's report.
   *
   * @param reports supplies the reports of the reachable members, by name
   */
  NodeReport poll(Supplier<Map<String, NodeReport>> reports, long nowMillis) {
    if (Math.abs(nowMillis - scannedMillis) >= SCAN_INTERVAL.toMillis()) {
      scannedMillis = nowMillis;
      Map<String, RequestorListReport> others = new TreeMap<>();
      reports.get().forEach((member, report) -> others.put(member, report.getRequestorList()));
      others.remove(node);
      NodeReport.Builder report =
          NodeReport.newBuilder().setRequestorList(list.report(List.copyOf(others.values())));
      List<RequestorQuery> queries = lastQueries.get();
      checkQueries(report, queries, nowMillis);
      checkLists(report, others, nowMillis);
      checkUnlisted(report, nowMillis);
      checkRelayIds(report, queries, nowMillis);
      latest = report.addAllRequestorProblems(refusedUsers.get()).build();
    }
    return latest;
  }

  private void checkQueries(
      NodeReport.Builder report, List<RequestorQuery> queries, long nowMillis) {
    String failed =
        examples(
            failedQueries.update(queries, nowMillis).stream()
                .filter(query -> list.admits(query.getRequestor()))
                .map(RequestorDiagnostics::describe));
    if (!failed.isEmpty()) {
      report.addRequestorProblems(HealthCheck.problem(QUERY_FAILED, node, failed));
    }
  }

  private static String describe(RequestorQuery query) {
    return "%s (%s: %s)"
        .formatted(
            query.getRequestor(),
            query.getQuery(),
            query.getStatus().isEmpty() ? query.getOutcome() : query.getStatus());
  }

  private void checkLists(
      NodeReport.Builder report, Map<String, RequestorListReport> others, long nowMillis) {
    Map<String, String> memberByPrefix = new TreeMap<>();
    others.forEach(
        (member, other) ->
            list.lacking(other).forEach(prefix -> memberByPrefix.putIfAbsent(prefix, member)));
    lackingSinceMillis.keySet().retainAll(memberByPrefix.keySet());
    memberByPrefix
        .keySet()
        .removeIf(
            prefix ->
                nowMillis - lackingSinceMillis.computeIfAbsent(prefix, unused -> nowMillis)
                    < EDIT_TIME.toMillis());
    if (!memberByPrefix.isEmpty()) {
      String lacking =
          examples(
              memberByPrefix.entrySet().stream()
                  .map(each -> each.getKey() + " (listed on " + each.getValue() + ")"));
      report.addRequestorProblems(HealthCheck.problem(REQUESTORS_DIFFER, node, lacking));
    }
  }

  private void checkUnlisted(NodeReport.Builder report, long nowMillis) {
    String refused =
        examples(
            unlistedSince.apply(nowMillis - UNLISTED_AGE_MAX.toMillis()).stream()
                .filter(address -> !list.admits(address)));
    if (!refused.isEmpty()) {
      report.addRequestorProblems(HealthCheck.problem(UNLISTED_REQUESTOR, node, refused));
    }
  }

  private void checkRelayIds(
      NodeReport.Builder report, List<RequestorQuery> queries, long nowMillis) {
    String empty =
        examples(
            newRelayIds.update(queries, nowMillis).stream()
                .filter(query -> list.admits(query.getRequestor()))
                .map(query -> query.getRequestor() + " (" + query.getQuery() + ")"));
    if (!empty.isEmpty()) {
      report.addRequestorProblems(HealthCheck.problem(NEW_RELAY_ID, node, empty));
    }
  }

  private static String examples(Stream<String> all) {
    List<String> first = all.limit(EXAMPLES_MAX + 1).toList();
    return first.size() > EXAMPLES_MAX
        ? String.join(", ", first.subList(0, EXAMPLES_MAX)) + " and more"
        : String.join(", ", first);
  }
}
