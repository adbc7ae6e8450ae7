package bindery.routes;

import bindery.client.QueryResult;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.routes.BulkQueryRounds.Round;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends the service's bulk queries, and judges whether they return a customer's leases. These are
 * steps 2 and 3 of a {@link RouteExplainer}. Not thread-safe.
 */
final class BulkAnswerCheck {
  private static final int LISTED_SUBJECTS_MAX = 5;

  private final RouteOptions options;
  private final Set<QuerySubject> subjects;
  private final Map<LeaseKey, ClientData> leases;
  private final ScopeFilter filter;
  private final Set<Ipv6Address> peers = new HashSet<>();
  private final Map<LeaseKey, QuerySubject> foundIn = new HashMap<>();
  private final Map<QuerySubject, QueryResult> failed = new LinkedHashMap<>();
  private final Map<QuerySubject, QueryResult> unknown = new HashMap<>();
  private final Set<QuerySubject> byFallback = new HashSet<>();

  BulkAnswerCheck(RouteOptions options, InterfaceSnapshot host, Map<LeaseKey, ClientData> leases) {
    this.options = options;
    this.leases = leases;
    subjects = options.scope().subjects(host, options.device());
    filter = new ScopeFilter(() -> host);
    filter.select(subjects);
    leases.values().forEach(data -> peers.addAll(peersOf(data)));
  }

  private static List<Ipv6Address> peersOf(ClientData data) {
    return ClientLocation.of(data, List.of(), 0).hops().stream()
        .map(ClientLocation.Hop::peer)
        .toList();
  }

  /**
   * Queries the customer's links, and then the others unless that has failed. Each failure can take
   * a whole timeout.
   *
   * @param receiver gets the bindings that bear on the customer's route: its own, and those with
   *     the same next hop, which can explain the answer to a probe
   */
  void run(BulkQueryRounds bulk, BulkQueryRounds.BindingReceiver receiver)
      throws InterruptedException {
    Set<QuerySubject> expected = new LinkedHashSet<>();
    leases.keySet().forEach(lease -> subjectOf(lease).ifPresent(expected::add));
    Set<QuerySubject> others = new LinkedHashSet<>(subjects);
    others.removeAll(expected);
    for (Set<QuerySubject> queried : List.of(expected, others)) {
      if (!queried.isEmpty() && failed.isEmpty()) {
        Round round =
            bulk.queryAll(
                queried,
                (subject, data, isFromFallback) -> {
                  if (record(subject, data)) {
                    receiver.accept(subject, data, isFromFallback);
                  }
                });
        failed.putAll(round.failed);
        unknown.putAll(round.unknown);
        byFallback.addAll(round.answeredByFallback());
      }
    }
  }

  private boolean record(QuerySubject subject, ClientData data) {
    filter.learn(subject, data);
    boolean isCustomer = false;
    for (LeaseOption lease : data.leases()) {
      if (lease.validLifetime() > 0 && leases.containsKey(lease.key())) {
        foundIn.putIfAbsent(lease.key(), subject);
        isCustomer = true;
      }
    }
    return isCustomer || peersOf(data).stream().anyMatch(peers::contains);
  }

  private Optional<QuerySubject> subjectOf(LeaseKey lease) {
    return Optional.ofNullable(foundIn.get(lease))
        .or(() -> Optional.ofNullable(leases.get(lease)).flatMap(filter::subjectOf));
  }

  private Optional<Ipv6Address> linkAddressOf(LeaseKey lease) {
    return Optional.ofNullable(leases.get(lease))
        .flatMap(ClientData::relayData)
        .flatMap(RelayData::nearest)
        .map(RelayHop::linkAddress)
        .filter(link -> !link.isUnspecified());
  }

  /** Judges step 2. */
  Finding judgeScope(LeaseKey lease) {
    Optional<QuerySubject> subject = subjectOf(lease);
    if (subject.isPresent()) {
      return Finding.passed("the relay queries " + subject.get());
    }
    Optional<Ipv6Address> link = linkAddressOf(lease);
    if (link.isEmpty() && !failed.isEmpty()) {
      return Finding.passed(
          "the lease does not show its link; the relay queries " + listSubjects());
    }
    String queries = "the relay queries " + listSubjects();
    if (link.isEmpty()) {
      return new Finding(
          "the lease has no link-address, and is in no answer; " + queries,
          "Compare the link that bindery lease find shows with these queries. If the lease has no"
              + " link, see troubleshoot.md#a-lease-has-no-link-or-the-wrong-one.");
    }
    return new Finding(
        "the lease has the link-address " + link.get() + ", but " + queries,
        scopeRemedy(link.get()) + " If the customer is on another router, run this command there.");
  }

  private String scopeRemedy(Ipv6Address link) {
    String addLink = "add " + link + " to BINDERY_LINK, and restart the service.";
    if (!options.scope().relays().isEmpty()) {
      return "The lease has no relay-ID of BINDERY_RELAY. Correct that setting, or " + addLink;
    }
    if (!options.scope().links().isEmpty()) {
      return "Add " + link + " to BINDERY_LINK, and restart the service.";
    }
    return (options.device().isPresent() ? "Correct or unset BINDERY_INTERFACE. " : "")
        + "Bring the customer's port up, with an address on that link. If it needs none, list all"
        + " links in BINDERY_LINK.";
  }

  private String listSubjects() {
    if (subjects.isEmpty()) {
      return "no link";
    }
    int more = subjects.size() - LISTED_SUBJECTS_MAX;
    return subjects.stream()
            .limit(LISTED_SUBJECTS_MAX)
            .map(QuerySubject::toString)
            .collect(Collectors.joining(", ", "only ", ""))
        + (more > 0 ? " and " + more + " more" : "");
  }

  /** Judges step 3, after step 2 has passed. */
  Finding judgeAnswer(LeaseKey lease) {
    QuerySubject subject =
        subjectOf(lease)
            .filter(
                own ->
                    foundIn.containsKey(lease)
                        || failed.isEmpty()
                        || failed.containsKey(own)
                        || unknown.containsKey(own))
            .orElseGet(() -> failed.keySet().iterator().next());
    QueryResult failure = failed.getOrDefault(subject, unknown.get(subject));
    if (failure != null) {
      return Finding.ofFailedQuery(subject.toString(), failure);
    }
    if (foundIn.containsKey(lease)) {
      return Finding.passed("the bulk answer is complete, and has the lease");
    }
    return new Finding(
        "the bulk answer for " + subject + " is complete, but lacks the lease",
        byFallback.contains(subject)
            ? "This answer is not from a node. Kea returns only the subnet that contains the queried"
                + " address, so repair the nodes, or list an address of each subnet in BINDERY_LINK."
            : "The server has the lease on another link, or on none. Compare bindery lease find with"
                + " bindery link list. See troubleshoot.md#a-lease-has-no-link-or-the-wrong-one.");
  }
}
