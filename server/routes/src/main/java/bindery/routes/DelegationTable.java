package bindery.routes;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.routes.kernel.Expiry;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.Neighbor;
import bindery.util.Plural;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the answers and changes of all subjects into one route for each prefix, and updates the
 * {@link RoutePlan}. Not thread-safe.
 *
 * <p>Messages about different subjects arrive in any order. So each subject has its own claim on a
 * prefix, and can withdraw only that claim. The latest claim determines the route. Once every
 * subject is up to date, the remaining claims agree.
 *
 * <p>A bulk answer may be older than a change that arrives during its round. So the change wins;
 * the subscription reports any later change too.
 *
 * <p>Kea's answer for a link omits the other subnets of a shared network, and the leases that Kea
 * has lost. Kea also has no relay data for a lease that was released and granted again, so the
 * claim has the only next hop. The silence of such a fallback server therefore withdraws no claim
 * that the cluster reported. The server must say that the client has moved, or give the prefix, or
 * one around it, to another client.
 *
 * <p>The claims that stay in this way add up, and the next answer of a node lacks them all. So the
 * remove limit is applied to the fallback server's answer that first omits them, and not again.
 *
 * <p>A leased address is claimed as a prefix of length 128, even while a connected route leads to
 * it. So its host route follows the interfaces without a new query.
 */
final class DelegationTable {
  /** The number of prefixes that are stored beyond the route limit. */
  static final int SKIPPED_MAX = 10_000;

  static final int CHANGES_MAX = 50_000;

  private final RoutePlan plan;
  private final RouteCalculator calculator;
  private final List<Duid> relayIds;
  private final IntSupplier seconds;
  private final InstantSource wallClock;
  private final PortChecks checks;

  // The latest claim on each prefix, which links to earlier ones.
  private final Map<Ipv6Prefix, Claim> claims = new HashMap<>();
  private final PrefixLengths lengths = new PrefixLengths();
  private final PrefixWarnings skipped = new PrefixWarnings();
  private final PrefixWarnings uncertain = new PrefixWarnings();
  private final PrefixWarnings uncertainPorts = new PrefixWarnings();
  private final Set<QuerySubject> unconfirmed = new HashSet<>();
  private final Set<QuerySubject> inconsistent = new HashSet<>();

  // The claimed prefixes that a fallback server has stopped reporting, within the remove limit.
  private final Set<Ipv6Prefix> droppedByFallback = new HashSet<>();

  // The last holders of the prefixes whose routes the remove limit may hold.
  private final Map<Ipv6Prefix, Long> formerHolders = new HashMap<>();

  private final AmbiguousPorts ambiguities = new AmbiguousPorts();

  // The global addresses of the relays through which prefixes are routed. Linux refuses a route
  // whose next hop has a host route through a gateway.
  private final Set<Ipv6Address> relayNextHops = new HashSet<>();

  private Map<Target, Change> changes = new HashMap<>();
  private int separateCount; // the latest claims that are isSeparate
  private boolean hasAddressOverflow;
  private boolean isInRound;
  private boolean hasDroppedChanges;
  private int round;

  /**
   * States that a subject contains a prefix.
   *
   * @param holder a hash of the client's DUID
   * @param exchangeTime the client's last exchange; see {@link #exchangeTime}
   * @param isFromCluster whether a node has reported the prefix for this client
   * @param isFromFallback whether the last report came from another server than a node
   */
  private record Claim(
      QuerySubject subject,
      long holder,
      long expiry,
      long exchangeTime,
      ClientLocation location,
      int round,
      boolean isFromCluster,
      boolean isFromFallback,
      boolean isAddress,
      @Nullable Claim earlier) {
    Claim withEarlier(@Nullable Claim other) {
      return new Claim(
          subject,
          holder,
          expiry,
          exchangeTime,
          location,
          round,
          isFromCluster,
          isFromFallback,
          isAddress,
          other);
    }

    boolean isOtherDevice(Claim other) {
      return isOtherDevice(other.holder, other.location);
    }

    // A device that gets a new DUID keeps its relay data. Without relay data, only the DUID counts.
    boolean isOtherDevice(long otherHolder, ClientLocation otherLocation) {
      return holder != otherHolder
          && (location.hops().isEmpty() || !location.hasSamePath(otherLocation));
    }
  }

  private record NextHop(Ipv6Address address, String device) {}

  /** A prefix in one subject, or in all subjects if that is null. */
  private record Target(@Nullable QuerySubject subject, Ipv6Prefix prefix) {}

  /** The last change of a prefix during a round; see {@link #isOutdated}. */
  private record Change(long holder, boolean isDecisive) {}

  /** Creates an empty table for this host's relay-IDs, on the clock of the plan. */
  DelegationTable(
      RoutePlan plan,
      RouteCalculator calculator,
      List<Duid> relayIds,
      IntSupplier seconds,
      InstantSource wallClock) {
    this.plan = plan;
    this.calculator = calculator;
    this.relayIds = relayIds;
    this.seconds = seconds;
    this.wallClock = wallClock;
    checks = new PortChecks(plan, seconds);
  }

  // FNV-1a. Duid.hashCode collides for MAC addresses that are close together.
  private static long holder(ClientData data) {
    long hash = 0xcbf29ce484222325L;
    for (byte b : data.client().octets().toArray()) {
      hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }

  // In seconds since 1970. The plan's clock stops while a virtual machine is paused, and a lease
  // that is reported afterwards would look older than it is.
  private long exchangeTime(ClientData data) {
    return wallClock.instant().getEpochSecond() - data.cltAge();
  }

  private List<LeaseOption> prefixes(ClientData data) {
    return data.leases().stream()
        .filter(
            lease ->
                plan.addresses() != AddressRouting.OFF
                    || lease.key().kind() == LeaseKey.Kind.PREFIX)
        .toList();
  }

  private boolean isSeparate(LeaseKey lease) {
    return lease.kind() != LeaseKey.Kind.PREFIX && plan.addresses() == AddressRouting.SEPARATE;
  }

  private boolean isSeparate(@Nullable Claim claim) {
    return claim != null && claim.isAddress() && plan.addresses() == AddressRouting.SEPARATE;
  }

  /** Returns whether {@code --explain} must find a route for this lease. */
  boolean wantsRoute(LeaseKey lease, ClientData data) {
    if (!isSeparate(lease)) {
      return lease.kind() == LeaseKey.Kind.PREFIX || plan.addresses() == AddressRouting.AS_PREFIXES;
    }
    int now = seconds.getAsInt();
    ClientLocation location = ClientLocation.of(data, relayIds, now);
    RouteCalculator.Result result =
        calculator.compute(lease.prefix(), Long.MAX_VALUE, location, List.of(), now);
    return !(result instanceof RouteCalculator.Skipped)
        && needsHostRoute(lease.prefix().address(), result);
  }

  private boolean needsHostRoute(Ipv6Address address, RouteCalculator.Result result) {
    return calculator.needsHostRoute(address, result)
        && (plan.addresses() == AddressRouting.AS_PREFIXES
            || (calculator.isHarmless(address, result) && !relayNextHops.contains(address)));
  }

  void retain(Set<QuerySubject> subjects) {
    unconfirmed.retainAll(subjects);
    removeAll((prefix, claim) -> !subjects.contains(claim.subject()), plan::remove);
  }

  void beginRound() {
    round++;
    isInRound = true;
    hasDroppedChanges = false;
  }

  void onAnswer(QuerySubject subject, ClientData data, boolean isFromFallback) {
    for (LeaseOption lease : prefixes(data)) {
      if (!isOutdated(subject, lease.key().prefix(), holder(data))) {
        apply(subject, data, lease, isFromFallback, claim -> claim.subject().equals(subject));
      }
    }
  }

  // Returns true if a change in this round overrides the answer. A change in which one client lost
  // the prefix does not show whether another client holds it.
  private boolean isOutdated(QuerySubject subject, Ipv6Prefix prefix, long holder) {
    Change change = changes.get(new Target(null, prefix));
    change = change == null ? changes.get(new Target(subject, prefix)) : change;
    if (change == null) {
      return false;
    }
    if (change.isDecisive() || change.holder() == holder) {
      return true;
    }
    inconsistent.add(subject);
    return false;
  }

  boolean endRound(
      Set<QuerySubject> complete, Set<QuerySubject> byFallback, Set<QuerySubject> unanswered) {
    isInRound = false;
    changes = new HashMap<>();
    formerHolders.keySet().removeIf(prefix -> !plan.contains(prefix));
    unconfirmed.removeAll(complete);
    unconfirmed.addAll(unanswered);
    if (!complete.isEmpty()) {
      removeAll(
          (prefix, claim) ->
              claim.round() != round
                  && complete.contains(claim.subject())
                  && !(byFallback.contains(claim.subject()) && survivesFallback(prefix, claim)),
          this::withdraw);
      recordDropped(byFallback);
    }
    return !hasDroppedChanges;
  }

  private void withdraw(Ipv6Prefix prefix) {
    if (droppedByFallback.contains(prefix)) {
      plan.remove(prefix);
    } else {
      formerHolders.put(prefix, Objects.requireNonNull(claims.get(prefix)).holder());
      plan.markMissing(prefix);
    }
  }

  private void recordDropped(Set<QuerySubject> byFallback) {
    Set<Ipv6Prefix> dropped = omittedByFallback(byFallback);
    dropped.removeIf(
        prefix ->
            droppedByFallback.contains(prefix)
                || !Objects.requireNonNull(claims.get(prefix)).isFromFallback());
    if (!plan.exceedsRemoveLimit(dropped.size(), /* ofAddresses= */ false)) {
      droppedByFallback.addAll(dropped);
    }
  }

  private boolean survivesFallback(Ipv6Prefix prefix, Claim claim) {
    Claim latest = claims.getOrDefault(prefix, claim);
    return claim.isFromCluster()
        && latest.holder() == claim.holder()
        && latest.round() != round
        && !lengths.anyEnclosing(
            prefix, outer -> claims.containsKey(outer) && !claims.get(outer).isFromCluster());
  }

  /** Returns the prefixes of these subjects that the last answer lacked, as a new set. */
  Set<Ipv6Prefix> omittedByFallback(Set<QuerySubject> subjects) {
    Set<Ipv6Prefix> omitted = new HashSet<>();
    if (!subjects.isEmpty()) {
      claims.forEach(
          (prefix, claim) -> {
            if (isOmitted(claim) && !isSeparate(claim) && subjects.contains(claim.subject())) {
              omitted.add(prefix);
            }
          });
    }
    return omitted;
  }

  private boolean isOmitted(Claim claim) {
    return claim.round() != round;
  }

  /** Withdraws an omitted prefix if another device has got it since, or if its client has moved. */
  void onHolder(Ipv6Prefix prefix, ClientData data) {
    Claim claim = claims.get(prefix);
    boolean isHeld =
        prefixes(data).stream()
            .anyMatch(
                lease ->
                    lease.validLifetime() > 0 && lease.key().prefix().contains(prefix.address()));
    if (claim == null || !isOmitted(claim) || !isHeld) {
      return;
    }
    ClientLocation location = ClientLocation.of(data, relayIds, seconds.getAsInt());
    // Kea's relay data can be older than the cluster's, so it is compared only with Kea's own.
    boolean hasMoved =
        claim.isFromFallback()
            && !location.hops().isEmpty()
            && !location.hasSamePath(claim.location());
    // A spare or a former host can still have the prefix's previous holder.
    boolean isReassigned =
        claim.isOtherDevice(holder(data), location)
            && (claim.isFromFallback() || exchangeTime(data) >= claim.exchangeTime());
    if (hasMoved || isReassigned) {
      withdraw(prefix);
      removeClaims(prefix);
    }
  }

  Set<QuerySubject> claimingSubjects() {
    return claims.values().stream().map(Claim::subject).collect(Collectors.toSet());
  }

  void onChange(QuerySubject subject, ClientData data) {
    for (LeaseOption lease : prefixes(data)) {
      recordChange(subject, data, lease, lease.validLifetime() > 0);
      apply(
          subject,
          data,
          lease,
          /* isFromFallback= */ false,
          claim -> claim.subject().equals(subject));
    }
  }

  /** Returns whether the plan may have changed. */
  boolean onSharedChange(Optional<QuerySubject> subject, ClientData data) {
    boolean isRelevant = false;
    for (LeaseOption lease : prefixes(data)) {
      Ipv6Prefix prefix = lease.key().prefix();
      Claim known = claims.get(prefix);
      boolean isLive = lease.validLifetime() > 0;
      boolean lacksLink = subject.isEmpty() && ScopeFilter.lacksLinkAddress(data);
      if (lacksLink && isLive && known != null && known.holder() == holder(data)) {
        renewWithoutLink(known, data, lease);
        isRelevant = true;
        continue;
      }
      boolean isRelayed = data.relayData().isPresent() && !lacksLink;
      QuerySubject owner = subject.orElse(null);
      if (owner == null
          && known != null
          && (!isLive || (!isRelayed && known.holder() == holder(data)))) {
        owner = known.subject();
      }
      if (owner != null) {
        recordChange(null, data, lease, isLive);
        apply(owner, data, lease, /* isFromFallback= */ false, claim -> true);
        isRelevant = true;
      } else if (!isLive || isRelayed || known != null) {
        // For any other prefix, only a bulk answer can show which link it is on.
        recordChange(null, data, lease, isLive);
        if (known != null && !isRelayed) {
          inconsistent.add(known.subject());
        }
        removeClaims(prefix);
        isRelevant |= plan.remove(prefix);
      }
    }
    return isRelevant;
  }

  // The client stays on its links, unless its line has changed. Then a bulk answer must decide.
  private void renewWithoutLink(Claim known, ClientData data, LeaseOption lease) {
    if (!ClientLocation.of(data, relayIds, seconds.getAsInt()).hasSamePath(known.location())) {
      inconsistent.add(known.subject());
    } else {
      apply(
          known.subject(),
          data,
          lease,
          /* isFromFallback= */ false,
          claim -> claim.subject().equals(known.subject()));
    }
  }

  private void recordChange(
      @Nullable QuerySubject subject, ClientData data, LeaseOption lease, boolean isDecisive) {
    if (!isInRound) {
      return;
    }
    if (changes.size() >= CHANGES_MAX) {
      hasDroppedChanges = true;
      return;
    }
    changes.merge(
        new Target(subject, lease.key().prefix()),
        new Change(holder(data), isDecisive),
        (earlier, later) -> earlier.isDecisive() ? earlier : later);
  }

  /** Applies one lease in place of the claims that it supersedes. */
  private void apply(
      QuerySubject subject,
      ClientData data,
      LeaseOption lease,
      boolean isFromFallback,
      Predicate<Claim> superseded) {
    Ipv6Prefix prefix = lease.key().prefix();
    long holder = holder(data);
    Claim latest = claims.get(prefix);
    boolean isKnownToCluster =
        !isFromFallback || (latest != null && latest.isFromCluster() && latest.holder() == holder);
    if (lease.validLifetime() == 0) {
      if (isKnownToCluster && isFromFallback) {
        return;
      }
      Claim rest = without(latest, superseded.and(claim -> claim.holder() == holder));
      // A server may report only the last of several clients that held the prefix.
      for (Claim claim = rest; claim != null; claim = claim.earlier()) {
        if (superseded.test(claim)) {
          inconsistent.add(claim.subject());
        }
      }
      if (rest == null) {
        removeClaims(prefix);
        plan.remove(prefix);
      } else {
        store(prefix, rest);
      }
      return;
    }
    boolean isSeparate = isSeparate(lease.key());
    int count = isSeparate ? separateCount : claims.size() - separateCount;
    if (latest == null && count >= plan.capacity(isSeparate) + SKIPPED_MAX) {
      if (isSeparate) {
        hasAddressOverflow |= wantsRoute(lease.key(), data);
      } else {
        skipped.report(prefix, routeLimitReason());
      }
      return;
    }
    int now = seconds.getAsInt();
    ClientLocation location = ClientLocation.of(data, relayIds, now);
    // A renewal by unicast has no relay data, and leaves the client where it was.
    for (Claim claim = latest;
        claim != null && location.hops().isEmpty();
        claim = claim.earlier()) {
      if (claim.subject().equals(subject)
          && claim.holder() == holder
          && !claim.location().hops().isEmpty()) {
        location = claim.location();
      }
    }
    Long formerHolder = formerHolders.remove(prefix);
    if (latest != null
        ? latest.holder() != holder
        : formerHolder != null && formerHolder != holder) {
      plan.invalidateAdopted(prefix);
    }
    droppedByFallback.remove(prefix);
    // Otherwise the claim of a subject that no longer answers would outlive the lease.
    Claim rest = without(latest, superseded.or(claim -> unconfirmed.contains(claim.subject())));
    store(
        prefix,
        new Claim(
            subject,
            holder,
            Expiry.of(lease.validLifetime(), now),
            exchangeTime(data),
            location,
            round,
            isKnownToCluster,
            isFromFallback,
            lease.key().kind() == LeaseKey.Kind.ADDRESS,
            rest));
  }

  private static @Nullable Claim without(@Nullable Claim latest, Predicate<Claim> unwanted) {
    if (latest == null) {
      return null;
    }
    Claim rest = without(latest.earlier(), unwanted);
    return unwanted.test(latest) ? rest : latest.withEarlier(rest);
  }

  private static boolean any(Claim latest, Predicate<Claim> wanted) {
    Claim earlier = latest.earlier();
    return wanted.test(latest) || (earlier != null && any(earlier, wanted));
  }

  /** Removes these claims, and reports each prefix that has no claim left. */
  private void removeAll(BiPredicate<Ipv6Prefix, Claim> test, Consumer<Ipv6Prefix> onUnclaimed) {
    List<Ipv6Prefix> unclaimed = new ArrayList<>();
    for (Map.Entry<Ipv6Prefix, Claim> entry : claims.entrySet()) {
      Predicate<Claim> unwanted = claim -> test.test(entry.getKey(), claim);
      if (any(entry.getValue(), unwanted)) {
        Claim rest = without(entry.getValue(), unwanted);
        if (rest == null) {
          unclaimed.add(entry.getKey());
        } else {
          count(entry.setValue(rest), rest);
          updatePlan(entry.getKey(), rest);
        }
      }
    }
    unclaimed.forEach(onUnclaimed.andThen(this::removeClaims));
  }

  private void store(Ipv6Prefix prefix, Claim latest) {
    count(claims.put(prefix, latest), latest);
    lengths.add(prefix);
    updatePlan(prefix, latest);
  }

  private void count(@Nullable Claim removed, @Nullable Claim added) {
    separateCount += (isSeparate(added) ? 1 : 0) - (isSeparate(removed) ? 1 : 0);
  }

  private void removeClaims(Ipv6Prefix prefix) {
    count(claims.remove(prefix), null);
    droppedByFallback.remove(prefix);
    clearStatus(prefix);
  }

  private void clearStatus(Ipv6Prefix prefix) {
    checks.remove(prefix);
    ambiguities.remove(prefix);
    skipped.remove(prefix);
    uncertain.remove(prefix);
    uncertainPorts.remove(prefix);
  }

  private RouteCalculator.Result compute(Ipv6Prefix prefix, Claim latest, int now) {
    List<Ipv6Address> links = latest.location().lacksLinkAddress() ? linksOf(latest) : List.of();
    return calculator.compute(prefix, latest.expiry(), latest.location(), links, now);
  }

  // Several ports can belong to one link of the server, and each of their answers has the client.
  private static List<Ipv6Address> linksOf(Claim latest) {
    return Stream.iterate(latest, Objects::nonNull, Claim::earlier)
        .filter(claim -> claim.subject().isLink() && claim.holder() == latest.holder())
        .filter(claim -> claim.location().hasSamePath(latest.location()))
        .map(claim -> claim.subject().link())
        .toList();
  }

  /** Returns the route of a claimed prefix, or why it has none; empty if it needs none. */
  Optional<RouteCalculator.Result> resultOf(Ipv6Prefix prefix) {
    Claim claim = Objects.requireNonNull(claims.get(prefix));
    return Optional.ofNullable(resolve(prefix, claim, seconds.getAsInt()));
  }

  // Never returns an undecided result. Returns null for an address that needs no host route.
  private RouteCalculator.@Nullable Result resolve(Ipv6Prefix prefix, Claim claim, int now) {
    RouteCalculator.Result result = compute(prefix, claim, now);
    if (claim.isAddress() && !needsHostRoute(prefix.address(), result)) {
      return null;
    }
    if (result instanceof RouteCalculator.Undecided undecided) {
      InterfaceChooser.Choice choice =
          checks.choose(prefix, undecided.evidence(), claim.location().lastExchange());
      return calculator.decide(prefix, claim.expiry(), undecided.evidence().nextHop(), choice);
    }
    checks.remove(prefix);
    return unlessAmbiguous(prefix, claim, result);
  }

  private RouteCalculator.Result unlessAmbiguous(
      Ipv6Prefix prefix, Claim claim, RouteCalculator.Result result) {
    boolean hasSeveralPorts =
        result instanceof RouteCalculator.Skipped none && none.cause() == SkipCause.SEVERAL_PORTS;
    if (hasSeveralPorts
        || (claim.location().lacksLinkAddress() && claim.location().addresses().isEmpty())) {
      return ambiguities.filter(
          prefix, claim.exchangeTime(), linksOf(claim), calculator.host(), result);
    }
    ambiguities.remove(prefix);
    return result;
  }

  private void updatePlan(Ipv6Prefix prefix, Claim claim) {
    int now = seconds.getAsInt();
    RouteCalculator.Result result = resolve(prefix, claim, now);
    if (result == null) {
      clearStatus(prefix);
      plan.remove(prefix);
      return;
    }
    if (isSeparate(claim)) {
      updateAddress(prefix, claim, result, now);
      return;
    }
    checks
        .doubt(prefix)
        .ifPresentOrElse(
            doubt -> uncertainPorts.add(prefix, doubt), () -> uncertainPorts.remove(prefix));
    if (result instanceof RouteCalculator.Routed routed && routed.isUncertain()) {
      uncertain.add(prefix, "via " + routed.route().nextHop());
    } else {
      uncertain.remove(prefix);
    }
    if (result instanceof RouteCalculator.Routed routed) {
      if (!claim.location().hops().isEmpty()) {
        protectNextHop(routed.route().nextHop());
      }
      if (plan.put(routed.route(), Expiry.lifetime(routed.expiry(), now))) {
        skipped.remove(prefix);
      } else {
        skipped.add(prefix, routeLimitReason());
      }
    } else if (result instanceof RouteCalculator.Skipped skippedResult) {
      if (skippedResult.cause() == SkipCause.NO_NEXT_HOP
          && plan.keepAdopted(prefix, Expiry.lifetime(claim.expiry(), now))) {
        skipped.remove(prefix);
      } else {
        plan.remove(prefix);
        skipped.add(prefix, skippedResult.reason());
      }
    }
  }

  // An address without a route causes no warning, because it may be reachable in another way.
  private void updateAddress(
      Ipv6Prefix address, Claim claim, RouteCalculator.Result result, int now) {
    if (result instanceof RouteCalculator.Routed routed) {
      hasAddressOverflow |=
          !plan.put(routed.route(), Expiry.lifetime(routed.expiry(), now), /* isAddress= */ true);
    } else if (!(result instanceof RouteCalculator.Skipped none
        && none.cause() == SkipCause.NO_NEXT_HOP
        && plan.keepAdopted(address, Expiry.lifetime(claim.expiry(), now)))) {
      plan.remove(address);
    }
  }

  private void protectNextHop(Ipv6Address nextHop) {
    if (!nextHop.isLinkLocal() && relayNextHops.add(nextHop)) {
      Ipv6Prefix address = new Ipv6Prefix(nextHop, 128);
      if (isSeparate(claims.get(address))) {
        plan.remove(address);
      }
    }
  }

  private String routeLimitReason() {
    return "the limit of "
        + Plural.of(plan.capacity(/* ofAddresses= */ false), "route")
        + " is reached; raise --routes-max";
  }

  /** Removes expired claims and recomputes all routes, for example after interfaces changed. */
  void recompute() {
    int now = seconds.getAsInt();
    removeAll((prefix, claim) -> claim.expiry() <= now, plan::remove);
    relayNextHops.clear();
    claims.forEach(this::updatePlan);
  }

  PortChecks checks() {
    return checks;
  }

  /** Updates the routes from the answers to the last probes of {@link #checks}. */
  void onProbed(Set<Neighbor> answered) {
    Map<NextHop, List<Claim>> holders = holdersAt(checks.ambiguousAnswers(answered));
    BiPredicate<Ipv6Prefix, Neighbor> isOtherClient =
        (prefix, neighbor) ->
            holders
                .getOrDefault(new NextHop(neighbor.address(), neighbor.port().name()), List.of())
                .stream()
                .anyMatch(Objects.requireNonNull(claims.get(prefix))::isOtherDevice);
    for (Ipv6Prefix prefix : checks.record(answered, isOtherClient)) {
      updatePlan(prefix, Objects.requireNonNull(claims.get(prefix)));
    }
  }

  /**
   * Returns the claims that the relay data places at the addresses of these neighbors. A doubtful
   * index counts only if the link-address identifies no port.
   */
  private Map<NextHop, List<Claim>> holdersAt(Set<Neighbor> neighbors) {
    Map<NextHop, List<Claim>> holders = new HashMap<>();
    if (neighbors.isEmpty()) {
      return holders;
    }
    Set<Ipv6Address> addresses =
        neighbors.stream().map(Neighbor::address).collect(Collectors.toSet());
    claims.forEach(
        (prefix, claim) -> {
          if (claim.location().hops().stream().anyMatch(hop -> addresses.contains(hop.peer()))) {
            reportedNextHop(prefix, claim)
                .ifPresent(
                    hop -> holders.computeIfAbsent(hop, key -> new ArrayList<>()).add(claim));
          }
        });
    return holders;
  }

  private Optional<NextHop> reportedNextHop(Ipv6Prefix prefix, Claim claim) {
    RouteCalculator.Result result = compute(prefix, claim, seconds.getAsInt());
    if (result instanceof RouteCalculator.Undecided undecided) {
      InterfaceChooser.Unverified evidence = undecided.evidence();
      HostInterface port = Objects.requireNonNullElse(evidence.linkPort(), evidence.identified());
      return Optional.of(new NextHop(evidence.nextHop(), port.name()));
    }
    return result instanceof RouteCalculator.Routed routed
        ? Optional.of(new NextHop(routed.route().nextHop(), routed.route().device()))
        : Optional.empty();
  }

  Set<QuerySubject> takeInconsistent() {
    Set<QuerySubject> taken = Set.copyOf(inconsistent);
    inconsistent.clear();
    return taken;
  }

  /** Returns whether an address got no route because of the route limit since the last call. */
  boolean takeAddressOverflow() {
    boolean had = hasAddressOverflow;
    hasAddressOverflow = false;
    return had;
  }

  /** Returns how many delegated prefixes get no route. */
  int skippedCount() {
    return skipped.size();
  }

  /** Returns the first prefixes that were skipped since the last call, each with its reason. */
  List<String> takeUnreported() {
    return skipped.takeUnreported();
  }

  /** Returns the first prefixes whose next hop became uncertain since the last call. */
  List<String> takeUncertain() {
    return uncertain.takeUnreported();
  }

  /** Returns the first prefixes whose port became uncertain since the last call, with reasons. */
  List<String> takeUncertainPorts() {
    return uncertainPorts.takeUnreported();
  }
}
