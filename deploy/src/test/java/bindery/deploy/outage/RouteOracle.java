package bindery.deploy.outage;

import static java.util.stream.Collectors.toSet;

import bindery.deploy.testbed.process.SimulatedTime;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which prefixes must have a route and which must not, from Kea's replies and the events of
 * the day. The cluster's answers can only add to what is required, by showing that it has stored a
 * grant.
 */
final class RouteOracle {
  // A lease this close to its end is not judged: while time skips, a clock report can be wrong by
  // one step.
  private static final long MARGIN_SECONDS = BadDayTraffic.STEP.toSeconds() + 10;

  private final BadDay day;
  private final SimulatedTime time;
  private final BadDayCustomers customers;
  private final BadDayCluster cluster;
  private final List<BadDayKeaHost> hosts;
  // By prefix: the last grant that any cluster has stored, and the last that the present one has.
  private final Map<String, PrefixGrant> acknowledged = new HashMap<>();
  private Map<String, PrefixGrant> stored = new HashMap<>();
  private Map<String, PrefixGrant> inSnapshot = Map.of();
  private Map<String, PrefixGrant> wellBeforeCrash = Map.of();
  private Set<PrefixGrant> lostByServer = Set.of();
  private Set<PrefixGrant> removedTestGrants = Set.of();
  private final Set<String> contested = new HashSet<>();
  private long lastFedByNodeClock;
  private long setBackAt;
  private long setBackSeconds;

  RouteOracle(
      BadDay day,
      SimulatedTime time,
      BadDayCustomers customers,
      BadDayCluster cluster,
      List<BadDayKeaHost> hosts) {
    this.day = day;
    this.time = time;
    this.customers = customers;
    this.cluster = cluster;
    this.hosts = hosts;
  }

  /** Records the grants that an answer contains. Call it only while the cluster is up to date. */
  void recordAnswer(Judge answer) {
    for (PrefixGrant grant : customers.grants()) {
      if (answer.find(grant.lease()).filter(it -> it.shows(grant)).isPresent()) {
        acknowledged.put(grant.lease(), grant);
        stored.put(grant.lease(), grant);
      }
    }
    lastFedByNodeClock = cluster.clock().now();
  }

  /** Records that a node that restarts alone must have all that is stored now. */
  void recordCommitIndexSaved() {
    wellBeforeCrash = Map.copyOf(stored);
  }

  void recordSnapshot() {
    inSnapshot = Map.copyOf(stored);
  }

  void recordRestore() {
    stored = new HashMap<>(inSnapshot);
  }

  void recordLostByServer(List<PrefixGrant> grants) {
    lostByServer = Set.copyOf(grants);
  }

  /** Records that a guest has made a grant that overlaps a live lease of the owner. */
  void recordContested(PrefixGrant grant) {
    contested.add(grant.lease());
  }

  /** Records that Kea's clock was set back. It is corrected later. */
  void recordClockSetBack(Duration step) {
    setBackAt = time.now();
    setBackSeconds = step.toSeconds();
  }

  void recordTakeover() {
    contested.clear();
  }

  void recordTestLeasesRemoved() {
    removedTestGrants = Set.copyOf(customers.testGrants());
  }

  /**
   * Returns true for the two documented costs of a guest. Its test leases are served until they
   * expire or are removed, and a prefix that it grants again keeps its route until the takeover. A
   * third cost is that a grant can expire late if Kea's clock has shown its time twice.
   */
  boolean isAccepted(Fault fault) {
    return switch (fault.kind()) {
      case MISSING, WRONG -> contested.contains(fault.subject());
      case SURPLUS ->
          Stream.concat(
                  customers.testGrants().stream()
                      .filter(grant -> !removedTestGrants.contains(grant) && !hasEnded(grant)),
                  customers.grants().stream().filter(this::mayExpireLate))
              .anyMatch(grant -> grant.lease().equals(fault.subject()));
      case OUTDATED, FAILED -> false;
    };
  }

  // Only a grant from before the step back has the right time at the server.
  private boolean mayExpireLate(PrefixGrant grant) {
    return setBackSeconds > 0
        && grant.serverExpiry > grant.expiry() - MARGIN_SECONDS
        && grant.expiry() > setBackAt - setBackSeconds
        && grant.expiry() + setBackSeconds > time.now() - MARGIN_SECONDS;
  }

  /** Returns true if Kea's grants can reach the cluster. */
  boolean isFed() {
    return cluster.hasQuorum() && hosts.stream().anyMatch(BadDayKeaHost::isFeeding);
  }

  boolean mustAnswer() {
    return cluster.hasQuorum() || day.has(BadDay.Feature.STALE_READS);
  }

  /** Returns the age of the cluster's data by the nodes' clock; 0 while it is being fed. */
  long unfedSeconds() {
    return isFed() ? 0 : cluster.clock().now() - lastFedByNodeClock;
  }

  /** Returns true if {@code /queryz?quorum} must fail. */
  boolean isOutdated() {
    return !cluster.hasQuorum() || unfedSeconds() > outdatedSeconds() + MARGIN_SECONDS;
  }

  /** Returns false if {@code /queryz?quorum} must pass. */
  boolean mayBeOutdated() {
    // When their clock steps back, the nodes cannot know how much time has passed.
    return isOutdated() || Math.abs(unfedSeconds()) > outdatedSeconds() - MARGIN_SECONDS;
  }

  private long outdatedSeconds() {
    return day.shortestLifetime().toSeconds() / 4;
  }

  /** Returns true if HAProxy must send queries to Kea. */
  boolean mustKeaAnswer() {
    return hosts.get(0).isKeaRunning() && isOutdated();
  }

  /** Returns the grants that are live at Kea, but that no answer has contained yet. */
  List<PrefixGrant> undelivered() {
    return live().stream()
        .filter(grant -> !grant.equals(stored.get(grant.lease())))
        .filter(grant -> !lostByServer.contains(grant) && !isExpiredAtServer(grant))
        .toList();
  }

  List<PrefixGrant> live() {
    return customers.grants().stream().filter(this::isLive).toList();
  }

  /** Returns the live grants that have not expired by the server's clock either. */
  List<PrefixGrant> liveAtServer() {
    return live().stream().filter(grant -> !isExpiredAtServer(grant)).toList();
  }

  /** Returns the grants that must have a route now. */
  List<PrefixGrant> required() {
    return live().stream().filter(grant -> excuse(grant).isEmpty()).toList();
  }

  /** Returns the grants that an answer through HAProxy must contain now. */
  List<PrefixGrant> requiredThroughProxy() {
    if (!hosts.get(0).isKeaRunning() || !mayBeOutdated()) {
      return required();
    }
    return (mustKeaAnswer() ? live() : required()).stream().filter(this::isInKeasAnswer).toList();
  }

  private boolean isInKeasAnswer(PrefixGrant grant) {
    return !customers.isInOverflowSubnet(grant.customer)
        && !lostByServer.contains(grant)
        && grant.serverExpiry > hosts.get(0).clock().now() + MARGIN_SECONDS;
  }

  /** Returns the grants whose routes a router must keep, even if Kea or nobody answers it. */
  List<PrefixGrant> requiredOnceInstalled() {
    return live().stream()
        .filter(grant -> excuses(grant).allMatch(RouteExcuse.NO_QUORUM::equals))
        .toList();
  }

  /** Returns the grants that have ended for both the customer and a server with the right time. */
  List<PrefixGrant> ended() {
    return withoutUsedPrefixes(customers.allGrants().stream().filter(this::hasEnded));
  }

  /** Returns the test clients' grants that have not ended. */
  List<PrefixGrant> testGrants() {
    return withoutUsedPrefixes(customers.testGrants().stream().filter(grant -> !hasEnded(grant)));
  }

  /** Returns the grants that may have a route, which are all but those of these prefixes. */
  List<PrefixGrant> allExcept(List<PrefixGrant> unwanted) {
    Set<String> prefixes = unwanted.stream().map(PrefixGrant::lease).collect(toSet());
    return customers.allGrants().stream().filter(it -> !prefixes.contains(it.lease())).toList();
  }

  private List<PrefixGrant> withoutUsedPrefixes(Stream<PrefixGrant> grants) {
    Set<String> used =
        customers.grants().stream()
            .filter(grant -> !hasEnded(grant))
            .map(PrefixGrant::lease)
            .collect(toSet());
    return grants.filter(grant -> !used.contains(grant.lease())).toList();
  }

  private boolean hasEnded(PrefixGrant grant) {
    return Math.max(grant.expiry(), grant.serverExpiry) < time.now() - MARGIN_SECONDS;
  }

  /** Returns why a live grant may lack a route now. */
  Optional<RouteExcuse> excuse(PrefixGrant grant) {
    return excuses(grant).findFirst();
  }

  private Stream<RouteExcuse> excuses(PrefixGrant grant) {
    return Stream.of(RouteExcuse.values()).filter(excuse -> applies(excuse, grant));
  }

  private boolean applies(RouteExcuse excuse, PrefixGrant grant) {
    return switch (excuse) {
      case NO_QUORUM -> !mustAnswer();
      case NOT_ACKNOWLEDGED -> !isLive(acknowledged.get(grant.lease()));
      case JUST_BEFORE_A_CRASH ->
          !cluster.hasQuorum()
              && cluster.runningNodes().size() == 1
              && !isLive(wellBeforeCrash.get(grant.lease()));
      case NEWER_THAN_THE_SNAPSHOT -> !isLive(stored.get(grant.lease()));
      case EXPIRED_AT_THE_SERVER -> isExpiredAtServer(grant);
      // Here Kea loses all leases, or some in a takeover, so the sweep is always held.
      case OLDER_LEASE_FILE, LOST_BY_THE_SERVER -> false;
    };
  }

  private boolean isLive(@Nullable PrefixGrant grant) {
    return grant != null && grant.expiry() > time.now() + MARGIN_SECONDS;
  }

  // The slower clock of a pair decides, and a lead counts only while it is reported.
  private boolean isExpiredAtServer(PrefixGrant grant) {
    long slowest = hosts.stream().mapToLong(host -> host.clock().now()).min().orElseThrow();
    return grant.serverExpiry
        <= (isFed() ? slowest : Math.min(slowest, time.now())) + MARGIN_SECONDS;
  }
}
