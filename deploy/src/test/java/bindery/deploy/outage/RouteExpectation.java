package bindery.deploy.outage;

import bindery.deploy.outage.BadDayCustomers.Grant;
import bindery.deploy.outage.RouteFault.Kind;
import bindery.deploy.testbed.router.ParsedClientData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Finds how a routing table or an answer differs from what it must contain.
 *
 * @param required the grants whose whole prefix must reach the customer
 * @param unwanted the grants that must be absent
 */
record RouteExpectation(List<Grant> required, List<Grant> unwanted) {
  /** Judges the result of {@code Router#nextHops}. */
  List<RouteFault> routeFaults(Map<String, String> routes) {
    return faults(routes, Grant::route);
  }

  /** Judges the holders in an answer, given by prefix. */
  List<RouteFault> answerFaults(Map<String, ParsedClientData> answer) {
    Map<String, String> clients = new HashMap<>();
    answer.forEach((prefix, data) -> clients.put(prefix, data.client()));
    return faults(clients, Grant::duid);
  }

  /** Returns a fault for each required grant of which an answer has another version. */
  List<RouteFault> outdatedIn(Map<String, ParsedClientData> answer) {
    return required.stream()
        .filter(grant -> grant.serialIn(answer).orElse(grant.serial()) != grant.serial())
        .map(grant -> RouteFault.of(Kind.OUTDATED, grant))
        .toList();
  }

  private List<RouteFault> faults(Map<String, String> targets, Function<Grant, String> expected) {
    List<RouteFault> faults = new ArrayList<>();
    NavigableSet<String> prefixes = new TreeSet<>(targets.keySet());
    for (Grant grant : required) {
      String target = targets.get(grant.prefix());
      boolean isTaken = target != null && !target.equals(expected.apply(grant));
      if (isTaken || grant.containsAnyOf(prefixes)) {
        faults.add(RouteFault.of(Kind.WRONG, grant));
      } else if (target == null) {
        faults.add(RouteFault.of(Kind.MISSING, grant));
      }
    }
    for (Grant grant : unwanted) {
      if (targets.containsKey(grant.prefix())) {
        faults.add(RouteFault.of(Kind.SURPLUS, grant));
      }
    }
    return faults;
  }
}
