package bindery.deploy.judge;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.LoadNetwork;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import bindery.deploy.testbed.router.ParsedClientData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a node's answers with the leases that Kea holds. Each lease must appear once, on the
 * right link and client, with the right remaining lifetimes, and must be found by its relay-IDs and
 * remote-IDs.
 *
 * <p>A lease that expires during the comparison may be present or absent.
 */
public final class KeaLeaseComparison {
  // Kea, the cluster clock and the requestor each round to seconds, and an answer takes some time.
  private static final long TOLERANCE_SECONDS = 4;
  private static final int MAX_REMOTE_IDS_QUERIED = 40;
  private static final int MAX_DIFFERENCES_SHOWN = 12;

  private final Node node;
  private final KeaLeaseSnapshot keaLeases;
  private final Set<String> seen = new HashSet<>();
  private final List<String> differences = new ArrayList<>();
  private int compared;

  private KeaLeaseComparison(Node node, KeaLeaseSnapshot keaLeases) {
    this.node = node;
    this.keaLeases = keaLeases;
  }

  /**
   * Compares the answers to raw queries by link, relay-ID and remote-ID.
   *
   * @param keaLeases the servers' leases, read while no exchange is in progress
   */
  public static KeaLeaseComparison compare(KeaLeaseSnapshot keaLeases, Node node)
      throws IOException {
    KeaLeaseComparison comparison = new KeaLeaseComparison(node, keaLeases);
    for (String link : LoadNetwork.linkAddresses()) {
      long queryTime = now();
      comparison.compareLink(link, NodeLeaseQueries.byLink(node, link), queryTime);
    }
    comparison.findMissing();
    comparison.compareIdQueries();
    return comparison;
  }

  /** Compares the output of {@code bindery query link}. */
  public static KeaLeaseComparison compare(
      KeaLeaseSnapshot keaLeases, Node node, PackagedProgram program) throws IOException {
    KeaLeaseComparison comparison = new KeaLeaseComparison(node, keaLeases);
    for (String link : LoadNetwork.linkAddresses()) {
      long queryTime = now();
      comparison.compareLink(link, NodeLeaseQueries.byLink(program, node, link), queryTime);
    }
    comparison.findMissing();
    return comparison;
  }

  /** Fails with the list of differences, if there are any. */
  public void assertNoDifferences() {
    if (!differences.isEmpty()) {
      throw new AssertionError(
          node.leasequeryAddress()
              + " differs from Kea in "
              + differences.size()
              + " of "
              + compared
              + ":\n"
              + String.join(
                  "\n",
                  differences.subList(0, Math.min(MAX_DIFFERENCES_SHOWN, differences.size()))));
    }
  }

  private static long now() {
    return System.currentTimeMillis() / 1_000;
  }

  private boolean mustBeReturned(String key, KeaLeaseSnapshot.Lease lease) {
    return !lease.isDisputed()
        && !keaLeases.isReplaced(key, lease)
        && lease.isValidAt(now() + TOLERANCE_SECONDS + lease.clockSkew());
  }

  private boolean mayBeReturned(KeaLeaseSnapshot.Lease lease) {
    return lease.isValidAt(keaLeases.takenAt() - TOLERANCE_SECONDS);
  }

  // Compares the bindings that a node returned for a link.
  private void compareLink(String link, List<ParsedClientData> actual, long queryTime) {
    for (ParsedClientData binding : actual) {
      long newest = 0;
      for (Map.Entry<String, ParsedClientData.Lifetimes> lease : binding.leases().entrySet()) {
        KeaLeaseSnapshot.Lease expected = keaLeases.leases().get(lease.getKey());
        if (!seen.add(lease.getKey())) {
          differences.add("duplicate: " + lease.getKey() + " of " + binding.client());
        } else if (keaLeases.isPartial() && isNewer(lease.getValue(), expected, queryTime)) {
          newest = Math.max(newest, queryTime - binding.cltAge());
        } else if (expected == null || !mayBeReturned(expected)) {
          differences.add("extra: " + lease + " of " + binding.client() + ", Kea has " + expected);
        } else {
          if (!expected.isDisputed()) {
            compareLease(link, binding, lease, expected, queryTime);
          }
          newest = Math.max(newest, expected.cltt() - expected.clockSkew());
        }
      }
      if (binding.cltAge() > now() - newest + TOLERANCE_SECONDS) {
        differences.add("age: " + binding + ", Kea's last transaction time is " + newest);
      }
    }
  }

  private void compareLease(
      String link,
      ParsedClientData binding,
      Map.Entry<String, ParsedClientData.Lifetimes> lease,
      KeaLeaseSnapshot.Lease expected,
      long queryTime) {
    if (!binding.client().equals(expected.client()) || !link.equals(expected.link())) {
      differences.add(
          "wrong client: " + lease + " of " + binding.client() + ", Kea has " + expected);
    }
    long clockSkew = expected.clockSkew();
    if (!isNear(lease.getValue().valid(), expected.validUntil(), clockSkew, queryTime)
        || !isNear(lease.getValue().preferred(), expected.preferredUntil(), clockSkew, queryTime)) {
      differences.add("lifetimes: " + lease + " at " + queryTime + ", Kea has " + expected);
    }
  }

  // Returns true if the lease may be a newer one from a server that is now down.
  private static boolean isNewer(
      ParsedClientData.Lifetimes actual,
      KeaLeaseSnapshot.@Nullable Lease expected,
      long queryTime) {
    return expected == null
        || actual.valid() > expected.validUntil() - queryTime + TOLERANCE_SECONDS;
  }

  private void findMissing() {
    keaLeases
        .leases()
        .forEach(
            (key, lease) -> {
              compared++;
              if (mustBeReturned(key, lease) && !seen.contains(key)) {
                differences.add("missing: " + key + ", " + lease);
              }
            });
  }

  private static boolean isNear(long actual, long until, long clockSkew, long queryTime) {
    if (actual == KeaLeaseSnapshot.INFINITE || until == KeaLeaseSnapshot.INFINITE) {
      return actual == until;
    }
    return actual <= Math.max(0, until - queryTime) + TOLERANCE_SECONDS
        && actual >= until - clockSkew - now() - TOLERANCE_SECONDS;
  }

  private void compareIdQueries() throws IOException {
    Map<String, KeaLeaseSnapshot.Lease> expected = leasesWithKnownLine();
    for (String relayId :
        union(expected.values().stream().map(KeaLeaseSnapshot.Lease::relayIds).toList())) {
      compareQueryResult(
          "relay " + relayId,
          expected,
          NodeLeaseQueries.byRelayId(node, relayId),
          l -> l.relayIds().contains(relayId));
    }
    List<String> remoteIds =
        List.copyOf(
            union(expected.values().stream().map(KeaLeaseSnapshot.Lease::remoteIds).toList()));
    int step = Math.max(1, remoteIds.size() / MAX_REMOTE_IDS_QUERIED);
    for (int i = 0; i < remoteIds.size(); i += step) {
      String remoteId = remoteIds.get(i);
      compareQueryResult(
          "remote " + remoteId,
          expected,
          NodeLeaseQueries.byRemoteId(node, remoteId),
          l -> l.remoteIds().contains(remoteId));
    }
  }

  // Relay data belongs to the lease, so a client's leases can be on different lines.
  private Map<String, KeaLeaseSnapshot.Lease> leasesWithKnownLine() throws IOException {
    Map<String, KeaLeaseSnapshot.Lease> known = new TreeMap<>();
    for (Map.Entry<String, KeaLeaseSnapshot.Lease> entry : keaLeases.leases().entrySet()) {
      KeaLeaseSnapshot.Lease lease = entry.getValue();
      // With two clocks, the last exchange is unknown. Without relay data, the node keeps the
      // earlier ids.
      if (lease.isDisputed()
          || lease.clockSkew() > 0
          || (lease.relayIds().isEmpty() && lease.remoteIds().isEmpty())) {
        continue;
      }
      // Accept a node that has the lease at its real last location, even if Kea has lost that move.
      Set<String> last = keaLeases.lastGrantRemoteIds(lease);
      boolean hasMoved =
          !lease.remoteIds().isEmpty()
              && !lease.remoteIds().equals(last)
              && isFoundByAll(entry.getKey(), last);
      known.put(entry.getKey(), hasMoved ? lease.withRemoteIds(last) : lease);
    }
    return known;
  }

  private boolean isFoundByAll(String lease, Set<String> remoteIds) throws IOException {
    for (String remoteId : remoteIds) {
      if (!NodeLeaseQueries.byRemoteId(node, remoteId).contains(lease)) {
        return false;
      }
    }
    return true;
  }

  private static Set<String> union(Collection<Set<String>> sets) {
    return sets.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
  }

  private void compareQueryResult(
      String query,
      Map<String, KeaLeaseSnapshot.Lease> expected,
      Set<String> actual,
      Predicate<KeaLeaseSnapshot.Lease> matchesQuery) {
    for (Map.Entry<String, KeaLeaseSnapshot.Lease> entry : expected.entrySet()) {
      KeaLeaseSnapshot.Lease lease = entry.getValue();
      boolean isExpected = matchesQuery.test(lease);
      if (isExpected && mustBeReturned(entry.getKey(), lease) && !actual.contains(entry.getKey())) {
        differences.add("missing by " + query + ": " + entry.getKey() + ", " + lease);
      }
      if (!isExpected && !keaLeases.isPartial() && actual.contains(entry.getKey())) {
        differences.add("extra by " + query + ": " + entry.getKey() + ", Kea has " + lease);
      }
    }
  }
}
