package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Job;
import bindery.log.v1.Lease;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.apply.AnswerProperties.Answered;
import bindery.store.apply.LogEntryArbitraries.FeederName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Tracks the leases that a store has acknowledged, and checks its answers against them. It takes
 * from each result which updates won, so it repeats none of those rules. Times are seconds since
 * 1970.
 */
final class AcceptedLeases {
  private final Map<LeaseKey, Grant> grants = new HashMap<>();
  private final Set<LeaseKey> everGranted = new HashSet<>();

  // Positions count the applied items of all feeders.
  private long position;
  private final Map<FeederName, Long> openResyncs = new HashMap<>();
  private final Map<String, Long> completedResyncs = new HashMap<>();

  private final Map<String, Integer> sweptSinceResync = new HashMap<>();
  private final Set<String> approvedSweeps = new HashSet<>();
  private final Set<String> takenOver = new HashSet<>();
  private List<Job> jobsBefore = List.of();
  private long largestLead;
  private boolean hasGuestClock;
  private long now;

  /** Holds the last accepted put of a lease. */
  private static final class Grant {
    final Exchange exchange;
    final Lease lease;
    final long earliestExpiry;

    /** The position at which each source last reported the lease. */
    final Map<String, Long> reports = new HashMap<>();

    /** True once the lease may have expired or been replaced, even if time is then set back. */
    boolean mayBeGone;

    boolean isFromGuest;

    Grant(Exchange exchange, Lease lease, long now) {
      this.exchange = exchange;
      this.lease = lease;
      earliestExpiry = Math.min(now, lease.getGranted()) + Integer.toUnsignedLong(lease.getValid());
    }
  }

  void record(RandomLog.Entry entry) {
    Command command = entry.sent();
    now = entry.result().getClusterTimeMillis() / 1_000;
    if (command.getOpenSession().getTakesOver() || command.getOpenSession().getHost() != 0) {
      takenOver.add(command.getOpenSession().getSource());
    } else if (command.getRemoveFeeder().getFeeder().equals(RandomLog.GUEST.feeder())) {
      takenOver.add(command.getRemoveFeeder().getSource());
    } else if (command.hasRemoveSource()) {
      grants.values().forEach(grant -> grant.reports.remove(command.getRemoveSource().getSource()));
    } else if (command.hasAcceptSweep() && !entry.result().hasRefusal()) {
      approvedSweeps.add(command.getAcceptSweep().getSource());
    }
    for (int i = 0; i < command.getApply().getGroupsCount(); i++) {
      GroupResult result = entry.result().getApply().getGroups(i);
      if (!result.hasRefusal()) {
        recordGroup(command.getApply().getGroups(i), result);
      }
    }
  }

  private void recordGroup(Group group, GroupResult results) {
    largestLead = Math.max(largestLead, group.getSourceClockMillis() / 1_000 - now);
    FeederName feeder = new FeederName(group.getSource(), group.getFeeder());
    Map<Integer, ItemResult> byIndex = new HashMap<>();
    results.getItemsList().forEach(result -> byIndex.put(result.getIndex(), result));
    for (int i = 0; i < group.getItemsCount(); i++) {
      Item item = group.getItems(i);
      ItemResult result = byIndex.getOrDefault(i, ItemResult.getDefaultInstance());
      if (result.getOutcome() == ItemResult.Outcome.REJECTED
          || result.getOutcome() == ItemResult.Outcome.SEEN_BEFORE) {
        continue;
      }
      position++;
      if (feeder.equals(RandomLog.GUEST)) {
        hasGuestClock |= group.getSourceClockMillis() != 0;
        checkGuest(item.getExchange(), result.getStaleLeasesList());
        recordExchange(feeder, item.getExchange(), result.getStaleLeasesList());
      } else if (item.hasBeginSync()) {
        openResyncs.put(feeder, position);
      } else if (item.hasEndSync() && !item.getEndSync().getIncomplete()) {
        completedResyncs.merge(feeder.source(), openResyncs.get(feeder), Math::max);
        sweptSinceResync.remove(feeder.source());
        approvedSweeps.remove(feeder.source());
      } else if (item.hasExchange()) {
        recordExchange(feeder, item.getExchange(), result.getStaleLeasesList());
      }
    }
  }

  /**
   * Checks that a guest has ended, shortened, reassigned or covered no other feeder's live lease.
   */
  private void checkGuest(Exchange exchange, List<Integer> stale) {
    for (int i = 0; i < exchange.getLeasesCount(); i++) {
      Lease update = exchange.getLeases(i);
      if (!stale.contains(i)) {
        grants.values().stream()
            .filter(
                grant ->
                    !grant.isFromGuest
                        && !grant.mayBeGone
                        && grant.earliestExpiry > now + largestLead)
            .forEach(grant -> checkGuestUpdate(exchange, update, grant));
      }
    }
  }

  private void checkGuestUpdate(Exchange exchange, Lease update, Grant grant) {
    LeaseKey changed = ExchangeGenerator.keyOf(update);
    LeaseKey live = ExchangeGenerator.keyOf(grant.lease);
    if (!changed.equals(live)) {
      Grant renewed = grants.get(changed);
      boolean isNew =
          update.getOperation() == Lease.Operation.PUT
              && (renewed == null || !renewed.exchange.getClient().equals(exchange.getClient()));
      if (isNew
          && (changed.prefix().contains(live.prefix())
              || live.prefix().contains(changed.prefix()))) {
        assertThat(exchange.getClient())
            .as("the client of a guest's %s, which overlaps %s", changed, live)
            .isEqualTo(grant.exchange.getClient());
      }
      return;
    }
    assertThat(exchange.getClient())
        .as("the client for which a guest changed %s", live)
        .isEqualTo(grant.exchange.getClient());
    if (!hasGuestClock) { // otherwise the two times are by different clocks
      assertThat(exchange.getCltt())
          .as("the guest's CLT of %s", live)
          .isGreaterThanOrEqualTo(grant.exchange.getCltt());
    }
    if (update.getOperation() == Lease.Operation.END) {
      assertThat(update.getEndReason()).isIn(Lease.EndReason.RELEASED, Lease.EndReason.DECLINED);
      assertThat(update.getEndReasonAssumed()).isFalse();
    }
  }

  private void recordExchange(FeederName feeder, Exchange exchange, List<Integer> stale) {
    String source = feeder.source();
    boolean isGuest = feeder.equals(RandomLog.GUEST);
    Set<LeaseKey> granted = new HashSet<>();
    for (int i = 0; i < exchange.getLeasesCount(); i++) {
      Lease lease = exchange.getLeases(i);
      LeaseKey key = ExchangeGenerator.keyOf(lease);
      Grant before = grants.get(key);
      if (before != null && !before.exchange.getClient().equals(exchange.getClient())) {
        before = null;
      }
      if (lease.getOperation() == Lease.Operation.END) {
        if (!stale.contains(i)) {
          grants.remove(key);
        }
      } else if (lease.getOperation() == Lease.Operation.PUT && !stale.contains(i)) {
        Grant grant = new Grant(exchange, lease, now);
        if (before != null && !before.mayBeGone) {
          grant.reports.putAll(before.reports);
        }
        grant.reports.put(source, position);
        grant.isFromGuest = isGuest;
        // Leasequery omits registered addresses.
        grant.mayBeGone = lease.getRegistered() && key.kind() == LeaseKey.Kind.ADDRESS;
        granted.add(key);
        grants.put(key, grant);

      } else if (before != null
          && !isGuest
          && !isOlderThanUnseen(source, lease, before)
          && !(exchange.getCopy() && new Grant(exchange, lease, now).earliestExpiry <= now)) {
        before.reports.put(source, position);
      }
    }
    everGranted.addAll(granted);
    grants.forEach(
        (key, grant) ->
            grant.mayBeGone |=
                (isOmitted(grant) || (grant.isFromGuest && !isGuest)) && isInsideAny(key, granted));
    if (exchange.getOneLeasePerAddress()) {
      grants.forEach((key, grant) -> grant.mayBeGone |= mayBeReplaced(key, granted));
    }
  }

  // Such a version does not show that its server has the stored lease.
  private boolean isOlderThanUnseen(String source, Lease lease, Grant stored) {
    long reported = stored.reports.getOrDefault(source, 0L);
    return lease.getGranted() < stored.lease.getGranted()
        && (stored.isFromGuest
            || takenOver.contains(source)
            || completedResyncs.getOrDefault(source, 0L) > reported);
  }

  private static boolean mayBeReplaced(LeaseKey key, Set<LeaseKey> granted) {
    return !granted.contains(key)
        && granted.stream()
            .anyMatch(
                other ->
                    !other.equals(key) && other.prefix().address().equals(key.prefix().address()));
  }

  /** Checks that the answers have exactly the accepted leases that nothing has ended. */
  void checkAnswered(Map<LeaseKey, Answered> answers, Command command, StoreView view) {
    answers.forEach(
        (key, answered) -> {
          assertThat(grants).as("the accepted leases that have not ended").containsKey(key);
          assertThat(answered.binding().client().octets().toArray())
              .as("the holder of %s", key)
              .isEqualTo(
                  Objects.requireNonNull(grants.get(key)).exchange.getClient().toByteArray());
        });
    grants.forEach(
        (key, grant) -> {
          grant.mayBeGone |= grant.earliestExpiry <= now + largestLead;
          if (!grant.mayBeGone && !answers.containsKey(key)) {
            checkRemoval(key, grant, command);
            grant.mayBeGone = true;
          }
        });
    jobsBefore = view.jobs();
  }

  private void checkRemoval(LeaseKey key, Grant grant, Command command) {
    assertThat(isOmitted(grant))
        .as("%s is missing, so each of its sources must have omitted it", key)
        .isTrue();
    if (command.hasAcceptSweep() || command.hasRemoveSource() || isInsideAny(key, everGranted)) {
      return;
    }
    Job job =
        jobsBefore.stream()
            .filter(each -> each.getId() == command.getStep().getJob() && !each.hasRehome())
            .findAny()
            .orElseThrow(() -> new AssertionError(key + " is missing without a sweep"));
    String source = job.getSweep().getSource();
    if (job.hasSweep() && !approvedSweeps.contains(source)) {
      assertThat(sweptSinceResync.merge(source, 1, Integer::sum))
          .as("the live leases that one sweep of %s has ended", source)
          .isLessThanOrEqualTo(RandomLog.JOB_LIMITS.sweepAllowance());
    }
  }

  private boolean isOmitted(Grant grant) {
    return grant.reports.entrySet().stream()
        .allMatch(report -> completedResyncs.getOrDefault(report.getKey(), 0L) > report.getValue());
  }

  // A held sweep does not keep such a prefix.
  private static boolean isInsideAny(LeaseKey key, Set<LeaseKey> granted) {
    return granted.stream()
        .anyMatch(
            other ->
                other.prefix().length() < key.prefix().length()
                    && other.prefix().contains(key.prefix().address()));
  }

  void checkLifetimes(LeaseKey key, Answered answered) {
    Lease granted = Objects.requireNonNull(grants.get(key)).lease;
    assertThat(answered.valid())
        .as("the valid lifetime of %s", key)
        .isBetween(1L, Integer.toUnsignedLong(granted.getValid()));
    assertThat(answered.preferred())
        .as("the preferred lifetime of %s", key)
        .isLessThanOrEqualTo(Integer.toUnsignedLong(granted.getPreferred()));
  }
}
