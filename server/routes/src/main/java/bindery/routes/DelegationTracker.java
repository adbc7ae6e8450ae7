package bindery.routes;

import bindery.base.NextHopRule;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import bindery.wire.ClientData;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes access to the {@link DelegationTable}, logs missing and uncertain routes, and tracks
 * whether a server answers. Thread-safe.
 */
final class DelegationTracker implements DelegationReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(DelegationTracker.class);
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RECOMPUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RoutePlan plan;
  private final Runnable onPlanChanged;
  private final LongSupplier nanos;

  @GuardedBy("this") private final DelegationTable table;

  @GuardedBy("this") private String unavailableReason = "no server has answered yet";

  @GuardedBy("this") private int recoveries;

  @GuardedBy("this") private int heldBack;

  @GuardedBy("this") private boolean hasEndedRound;

  @GuardedBy("this") private long completedNanos;

  @GuardedBy("this") private long reportedNanos;

  @GuardedBy("this") private long recomputedNanos;

  /**
   * Creates a tracker that has received nothing yet.
   *
   * @param onPlanChanged runs when the plan may have changed
   * @param nanos a monotonic clock
   */
  DelegationTracker(
      RoutePlan plan, DelegationTable table, Runnable onPlanChanged, LongSupplier nanos) {
    this.plan = plan;
    this.table = table;
    this.onPlanChanged = onPlanChanged;
    this.nanos = nanos;
    completedNanos = nanos.getAsLong();
    recomputedNanos = completedNanos;
    reportedNanos = completedNanos - REPORT_NANOS;
  }

  @Override
  public synchronized void retain(Set<QuerySubject> subjects) {
    table.retain(subjects);
    onPlanChanged.run();
  }

  @Override
  public synchronized void beginRound() {
    table.beginRound();
  }

  @Override
  public synchronized void onAnswer(QuerySubject subject, ClientData data, boolean isFromFallback) {
    table.onAnswer(subject, data, isFromFallback);
    onPlanChanged.run();
  }

  @Override
  public synchronized boolean endRound(
      Set<QuerySubject> complete, Set<QuerySubject> byFallback, Set<QuerySubject> unanswered) {
    hasEndedRound = true;
    return table.endRound(complete, byFallback, unanswered);
  }

  @Override
  public synchronized Set<Ipv6Prefix> omittedByFallback(Set<QuerySubject> subjects) {
    return table.omittedByFallback(subjects);
  }

  @Override
  public synchronized void onHolder(Ipv6Prefix prefix, ClientData data) {
    table.onHolder(prefix, data);
  }

  @Override
  public synchronized void removeMissing(Predicate<String> isCovered, boolean isFullScope) {
    int held = plan.removeMissing(isCovered);
    if (held > 0 && held != heldBack) {
      LOG.warn(
          "event=routes_held_back {} of {} routes are missing from the server's answer, more than"
              + " --remove-limit allows to remove; keeping them until their leases expire. If the"
              + " answer is correct, restart once with --remove-limit 100%",
          held, plan.stats().wanted());
    }
    heldBack = held;
    logWarnings();
    if (isFullScope) {
      completedNanos = nanos.getAsLong();
    }
    if (!unavailableReason.isEmpty()) {
      unavailableReason = "";
      recoveries++;
    }
    onPlanChanged.run();
  }

  @Override
  public synchronized void onChange(QuerySubject subject, ClientData data) {
    table.onChange(subject, data);
    onPlanChanged.run();
  }

  @Override
  public synchronized void onSharedChange(Optional<QuerySubject> subject, ClientData data) {
    if (table.onSharedChange(subject, data)) {
      onPlanChanged.run();
    }
  }

  @Override
  public synchronized Set<QuerySubject> takeInconsistent() {
    return table.takeInconsistent();
  }

  @Override
  public synchronized Set<QuerySubject> withRoutes(
      Set<QuerySubject> links, InterfaceSnapshot host) {
    Set<QuerySubject> claiming = table.claimingSubjects();
    Set<String> devices = plan.devicesOfAdopted();
    return links.stream()
        .filter(
            link ->
                claiming.contains(link)
                    || host.onLink(link.link()).stream()
                        .anyMatch(port -> devices.contains(port.name())))
        .collect(Collectors.toSet());
  }

  @Override
  public synchronized void onUnavailable(String reason) {
    if (!reason.equals(unavailableReason)) {
      LOG.warn(
          "event=delegations_unknown no server gives a complete answer;"
              + " keeping existing routes: {}; routes stay until their leases expire. Prefixes in a"
              + " partial answer still get routes, but others may be missing; check the servers,"
              + " the network, and that"
              + " leasequery.requestors lists this relay",
          reason);
    }
    unavailableReason = reason;
  }

  synchronized boolean hasEndedRound() {
    return hasEndedRound;
  }

  synchronized void startProbes() {
    if (table.checks().start()) {
      table.recompute();
    }
  }

  synchronized boolean hasDueProbes() {
    return table.checks().hasDueProbes();
  }

  synchronized Set<Neighbor> takeProbes(InterfaceSnapshot host, int count) {
    return table.checks().takeProbes(host, count);
  }

  synchronized void onProbed(Set<Neighbor> answered) {
    table.onProbed(answered);
    onPlanChanged.run();
  }

  synchronized boolean areProbesSettled() {
    return table.checks().isSettled();
  }

  /** Logs the prefixes that the probes have left without a route so far. */
  synchronized void logProbeResults() {
    logWarnings();
    long pending = table.checks().pendingCount();
    if (pending > 0) {
      LOG.warn(
          "event=probes_pending {} of the delegated prefixes still wait for neighbor discovery,"
              + " because their Interface-ID is the index of another port; to avoid this delay {}",
          pending,
          InterfaceChooser.INDEX_REMEDY);
    }
  }

  /** Does the periodic work. Call it about once a second, and after the interfaces changed. */
  synchronized void maintain(boolean haveInterfacesChanged) {
    long now = nanos.getAsLong();
    if (haveInterfacesChanged || now - recomputedNanos >= RECOMPUTE_NANOS) {
      table.recompute();
      recomputedNanos = now;
    }
    if (recoveries > 0 && now - reportedNanos >= REPORT_NANOS) {
      logWarnings();
    }
  }

  @GuardedBy("this") private void logWarnings() {
    List<String> descriptions = table.takeUnreported();
    if (!descriptions.isEmpty()) {
      reportedNanos = nanos.getAsLong();
      LOG.warn(
          "event=prefixes_without_route no route for {} of the delegated prefixes: {};"
              + " the count is the current total, and the list names up to 10 new ones with"
              + " the reason",
          table.skippedCount(),
          String.join("; ", descriptions));
    }
    if (table.takeAddressOverflow()) {
      LOG.warn(
          "event=addresses_without_route this relay has more than {} leased addresses, so some get"
              + " no host route; prefixes are not affected. Raise --routes-max and -Xmx (see"
              + " --help), or set BINDERY_ADDRESSES=false if the addresses need no routes",
          plan.capacity(/* ofAddresses= */ true));
    }
    List<String> uncertain = table.takeUncertain();
    if (!uncertain.isEmpty()) {
      reportedNanos = nanos.getAsLong();
      LOG.warn(
          "event=next_hop_uncertain {}: {}. Give addresses and prefixes the same finite valid lifetime on the DHCP server",
          String.join("; ", uncertain),
          NextHopRule.UNCERTAIN);
    }
    List<String> uncertainPorts = table.takeUncertainPorts();
    if (!uncertainPorts.isEmpty()) {
      reportedNanos = nanos.getAsLong();
      LOG.warn(
          "event=port_uncertain routing these prefixes by their Interface-ID, which is right if the"
              + " relay program sends real interface indexes or current port names: {}",
          String.join("; ", uncertainPorts));
    }
  }

  synchronized int skippedCount() {
    return table.skippedCount();
  }

  /** Returns why no server answers; empty if one does. */
  synchronized String unavailableReason() {
    return unavailableReason;
  }

  /** Returns how often a complete answer followed startup or an outage. */
  synchronized int recoveries() {
    return recoveries;
  }

  /** Returns the time since all subjects were last queried, or since the start. */
  synchronized double ageSeconds() {
    return (nanos.getAsLong() - completedNanos) / 1e9;
  }
}
