package bindery.deploy.outage;

import static java.util.stream.Collectors.toSet;

import bindery.deploy.outage.BadDayCustomers.Grant;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.router.ParsedClientData;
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
  private final Map<String, Grant> acknowledged = new HashMap<>();
  private Map<String, Grant> stored = new HashMap<>();
  private Map<String, Grant> inSnapshot = Map.of();
  private Map<String, Grant> wellBeforeCrash = Map.of();
  private Set<Grant> lostByServer = Set.of();
  private Set<Grant> removedTestGrants = Set.of();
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
  void recordAnswer(Map<String, ParsedClientData> answer) {
    for (Grant grant : customers.grants()) {
      if (grant.serialIn(answer).orElse(-1) == grant.serial()) {
        acknowledged.put(grant.prefix(), grant);
        stored.put(grant.prefix(), grant);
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

  void recordLostByServer(List<Grant> grants) {
    lostByServer = Set.copyOf(grants);
  }

  /** Records that a guest has made a grant that overlaps a live lease of the owner. */
  void recordContested(Grant grant) {
    contested.add(grant.prefix());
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
  boolean isAccepted(RouteFault fault) {
    return switch (fault.kind()) {
      case MISSING, WRONG -> contested.contains(fault.subject());
      case SURPLUS ->
          Stream.concat(
                  customers.testGrants().stream()
                      .filter(grant -> !removedTestGrants.contains(grant) && !hasEnded(grant)),
                  customers.grants().stream().filter(this::mayExpireLate))
              .anyMatch(grant -> grant.prefix().equals(fault.subject()));
      case OUTDATED, FAILED -> false;
    };
  }

  // Only a grant from before the step back has the right time at the server.
  private boolean mayExpireLate(Grant grant) {
    return setBackSeconds > 0
        && grant.serverEnd() > grant.end() - MARGIN_SECONDS
        && grant.end() > setBackAt - setBackSeconds
        && grant.end() + setBackSeconds > time.now() - MARGIN_SECONDS;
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
  List<Grant> undelivered() {
    return live().stream()
        .filter(grant -> !grant.equals(stored.get(grant.prefix())))
        .filter(grant -> !lostByServer.contains(grant) && !isExpiredAtServer(grant))
        .toList();
  }

  List<Grant> live() {
    return customers.grants().stream().filter(this::isLive).toList();
  }

  /** Returns the live grants that have not expired by the server's clock either. */
  List<Grant> liveAtServer() {
    return live().stream().filter(grant -> !isExpiredAtServer(grant)).toList();
  }

  /** Returns the grants that must have a route now. */
  List<Grant> required() {
    return live().stream().filter(grant -> excuse(grant).isEmpty()).toList();
  }

  /** Returns the grants that an answer through HAProxy must contain now. */
  List<Grant> requiredThroughProxy() {
    if (!hosts.get(0).isKeaRunning() || !mayBeOutdated()) {
      return required();
    }
    return (mustKeaAnswer() ? live() : required()).stream().filter(this::isInKeasAnswer).toList();
  }

  private boolean isInKeasAnswer(Grant grant) {
    return !customers.isInOverflowSubnet(grant.customer())
        && !lostByServer.contains(grant)
        && grant.serverEnd() > hosts.get(0).clock().now() + MARGIN_SECONDS;
  }

  /** Returns the grants whose routes a router must keep, even if Kea or nobody answers it. */
  List<Grant> requiredOnceInstalled() {
    return live().stream()
        .filter(grant -> excuses(grant).allMatch(RouteExcuse.NO_QUORUM::equals))
        .toList();
  }

  /** Returns the grants that have ended for both the customer and a server with the right time. */
  List<Grant> ended() {
    return withoutUsedPrefixes(
        Stream.of(customers.grants(), customers.revoked(), customers.testGrants())
            .flatMap(List::stream)
            .filter(this::hasEnded));
  }

  /** Returns the test clients' grants that have not ended. */
  List<Grant> testGrants() {
    return withoutUsedPrefixes(customers.testGrants().stream().filter(grant -> !hasEnded(grant)));
  }

  private List<Grant> withoutUsedPrefixes(Stream<Grant> grants) {
    Set<String> used =
        customers.grants().stream()
            .filter(grant -> !hasEnded(grant))
            .map(Grant::prefix)
            .collect(toSet());
    return grants.filter(grant -> !used.contains(grant.prefix())).toList();
  }

  private boolean hasEnded(Grant grant) {
    return Math.max(grant.end(), grant.serverEnd()) < time.now() - MARGIN_SECONDS;
  }

  /** Returns why a live grant may lack a route now. */
  Optional<RouteExcuse> excuse(Grant grant) {
    return excuses(grant).findFirst();
  }

  private Stream<RouteExcuse> excuses(Grant grant) {
    return Stream.of(RouteExcuse.values()).filter(excuse -> applies(excuse, grant));
  }

  private boolean applies(RouteExcuse excuse, Grant grant) {
    return switch (excuse) {
      case NO_QUORUM -> !mustAnswer();
      case NOT_ACKNOWLEDGED -> !isLive(acknowledged.get(grant.prefix()));
      case JUST_BEFORE_A_CRASH ->
          !cluster.hasQuorum()
              && cluster.runningNodes().size() == 1
              && !isLive(wellBeforeCrash.get(grant.prefix()));
      case NEWER_THAN_THE_SNAPSHOT -> !isLive(stored.get(grant.prefix()));
      case EXPIRED_AT_THE_SERVER -> isExpiredAtServer(grant);
      // Here Kea loses all leases, or some in a takeover, so the sweep is always held.
      case OLDER_LEASE_FILE, LOST_BY_THE_SERVER -> false;
    };
  }

  private boolean isLive(@Nullable Grant grant) {
    return grant != null && grant.end() > time.now() + MARGIN_SECONDS;
  }

  // The slower clock of a pair decides, and a lead counts only while it is reported.
  private boolean isExpiredAtServer(Grant grant) {
    long slowest = hosts.stream().mapToLong(host -> host.clock().now()).min().orElseThrow();
    return grant.serverEnd()
        <= (isFed() ? slowest : Math.min(slowest, time.now())) + MARGIN_SECONDS;
  }
}
