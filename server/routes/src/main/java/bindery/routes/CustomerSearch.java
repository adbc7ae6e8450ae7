package bindery.routes;

import bindery.client.AnswerReceiver;
import bindery.client.QueryResult;
import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import bindery.model.LeaseKey;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import bindery.wire.StatusCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leases of one customer on any link of the servers. This is step 1 of a {@link
 * RouteExplainer}. Not thread-safe.
 */
final class CustomerSearch implements AnswerReceiver {
  private static final int LEASES_MAX = 16;

  private final RouteOptions options;
  private final BulkQueryRounds bulk;
  private final BiPredicate<LeaseKey, ClientData> needsRoute;
  private final Map<LeaseKey, ClientData> leases = new LinkedHashMap<>();
  private CustomerKey customer;
  private @Nullable QueryResult result;
  private String server = "the server";
  private boolean isTruncated;

  CustomerSearch(
      RouteOptions options,
      BulkQueryRounds bulk,
      CustomerKey customer,
      BiPredicate<LeaseKey, ClientData> needsRoute) {
    this.needsRoute = needsRoute;
    this.options = options;
    this.bulk = bulk;
    this.customer = customer;
  }

  /** Returns the leases that need a route, each with its binding. Empty if the step has failed. */
  Map<LeaseKey, ClientData> leases() {
    return leases;
  }

  Finding run(Set<QuerySubject> subjects) throws InterruptedException {
    search(subjects);
    if (!leases.isEmpty()
        && options.addresses() != AddressRouting.AS_PREFIXES
        && leases.keySet().stream().noneMatch(lease -> lease.kind() == LeaseKey.Kind.PREFIX)) {
      // The operator knows the customer by its WAN address, and also means its prefixes.
      customer = CustomerKey.of(leases.values().iterator().next().client());
      search(subjects);
    }
    boolean hasAddress =
        leases.entrySet().removeIf(lease -> !needsRoute.test(lease.getKey(), lease.getValue()));
    if (!leases.isEmpty()) {
      return Finding.passed(
          "%s has %s%s of client %s"
              .formatted(
                  server,
                  leases.keySet().stream()
                      .map(lease -> lease.prefix().toString())
                      .collect(Collectors.joining(", ")),
                  isTruncated ? " and further leases" : "",
                  leases.values().iterator().next().client()));
    }
    if (hasAddress) {
      return new Finding(
          customer + " has an address, but no delegated prefix",
          "Check that the client requests a prefix, and that the pool has a free one. If its address"
              + " needs a route, set BINDERY_ADDRESSES=true.");
    }
    if (result != null
        && !result.isComplete()
        && !result.status().code().equals(StatusCode.NOT_CONFIGURED)) {
      return Finding.ofFailedQuery(customer.toString(), result);
    }
    return new Finding(
        server + " has no current lease for " + customer,
        "Look for the lease in the DHCPv6 server. If it has none, check the customer's line and the"
            + " relay program. If it has one, run bindery health: usually a feeder has stopped.");
  }

  private void search(Set<QuerySubject> subjects) throws InterruptedException {
    int before = leases.size();
    bulk.ask(options.scope().lookup(customer.queryKey()), this);
    // The relay may be allowed only its bulk queries, and Kea finds few prefixes by address.
    if (leases.size() == before
        && result != null
        && (result.isComplete() || result.outcome() == Outcome.REFUSED)) {
      var unused = bulk.queryAll(subjects, (subject, data, isFromFallback) -> add(data));
    }
  }

  private void add(ClientData data) {
    for (LeaseOption lease : customer.leasesIn(data)) {
      if (leases.size() < LEASES_MAX) {
        leases.put(lease.key(), data);
      } else {
        isTruncated = true;
      }
    }
  }

  @Override
  public void clientData(LeaseQuery query, OptionalLong time, ClientData data) {
    add(data);
  }

  @Override
  public boolean restarts(LeaseQuery query) {
    return true;
  }

  @Override
  public void ended(LeaseQuery query, QueryResult outcome, Optional<HostPort> answering) {
    result = outcome;
    server = answering.map(HostPort::toString).orElse(server);
  }
}
