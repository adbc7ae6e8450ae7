package bindery.deploy.outage;

import bindery.deploy.outage.BadDayCustomers.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes how a routing table or an answer differs from what it must contain. Each method returns
 * one line for each kind of fault.
 *
 * @param required the grants whose whole prefix must reach the customer
 * @param ended the grants that must be absent
 */
record RouteExpectation(List<Grant> required, List<Grant> ended) {
  private static final int EXAMPLES_MAX = 2;

  /** Judges the result of {@code Router#nextHops}. */
  List<String> routeFaults(Map<String, String> routes) {
    List<String> faults = new ArrayList<>();
    faults.addAll(
        describe(
            "without the right route",
            required.stream().filter(grant -> !grant.route().equals(routes.get(grant.prefix())))));
    faults.addAll(describe("partly routed to another customer", shadowedBy(routes.keySet())));
    faults.addAll(describe("ended but routed", endedAmong(routes.keySet())));
    return faults;
  }

  List<String> answerFaults(Set<String> prefixes) {
    List<String> faults = new ArrayList<>();
    faults.addAll(
        describe(
            "missing from the answer",
            required.stream().filter(grant -> !prefixes.contains(grant.prefix()))));
    faults.addAll(describe("answered with an older prefix inside", shadowedBy(prefixes)));
    faults.addAll(describe("ended but answered", endedAmong(prefixes)));
    return faults;
  }

  private Stream<Grant> shadowedBy(Set<String> prefixes) {
    return required.stream()
        .filter(grant -> grant.formerPrefixInside().filter(prefixes::contains).isPresent());
  }

  private Stream<Grant> endedAmong(Set<String> prefixes) {
    return ended.stream().filter(grant -> prefixes.contains(grant.prefix()));
  }

  /** Returns one line about the grants, or none if there are no grants. */
  static List<String> describe(String fault, Stream<Grant> grants) {
    List<Grant> all = grants.toList();
    return all.isEmpty()
        ? List.of()
        : List.of(
            "%d leases %s, such as %s"
                .formatted(all.size(), fault, all.stream().limit(EXAMPLES_MAX).toList()));
  }
}
