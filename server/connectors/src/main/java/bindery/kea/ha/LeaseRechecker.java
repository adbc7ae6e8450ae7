package bindery.kea.ha;

import bindery.kea.KeaLease;
import bindery.kea.LeaseJsonParser;
import bindery.kea.MalformedLeaseException;
import bindery.kea.ha.KeaServerPoller.PollResult;
import bindery.kea.ha.LeaseRollbackDetector.Report;
import bindery.model.LeaseKey;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries Kea for individual leases whose state in the cluster may be wrong, and feeds the newest
 * state found. These leases come from {@link ReorderDetector} and {@link LeaseRollbackDetector}.
 * The result is sent as an update, which overrides earlier ones in any order.
 *
 * <p>A lease that no server holds is left to the next reconciliation, because no copy could undo a
 * wrong end. An end is resent only if Kea reported it and the cluster considered it stale. Not
 * thread-safe.
 */
final class LeaseRechecker {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRechecker.class);
  private final ReorderDetector reorderDetector;
  private final LeaseRollbackDetector rollbackDetector;
  private final ClusterFeed feed;
  private final GapTracker gaps;
  private final HaMetrics metrics;
  private final InstantSource keaClock;
  // Leases last reported as granted that no server held in the previous run.
  private Set<Exchange> absent = Set.of();

  LeaseRechecker(
      LeaseTrackers trackers,
      ClusterFeed feed,
      GapTracker gaps,
      HaMetrics metrics,
      InstantSource keaClock) {
    reorderDetector = trackers.reorderDetector();
    rollbackDetector = trackers.rollbackDetector();
    this.feed = feed;
    this.gaps = gaps;
    this.metrics = metrics;
    this.keaClock = keaClock;
  }

  /**
   * Runs the due rechecks, blocking until done. A failed recheck opens a gap. After a server fails,
   * the remaining rechecks are skipped.
   */
  void run(PollResult pollResult) throws InterruptedException {
    boolean hasFailed = false;
    Set<Exchange> absentBefore = absent;
    absent = new HashSet<>();
    for (Exchange update : reorderDetector.takeDue()) {
      metrics.countRecheck();
      try {
        if (hasFailed) {
          reorderDetector.markUnresolved(update);
        } else {
          recheck(pollResult, update, absentBefore.contains(update));
        }
      } catch (IOException e) {
        hasFailed = true;
        markUnresolved(update, String.valueOf(e.getMessage()));
      } catch (MalformedLeaseException e) {
        markUnresolved(update, String.valueOf(e.getMessage()));
      }
    }
    reorderDetector.onRechecksDone();
    if (hasFailed || !pollResult.incompleteReasons().isEmpty()) {
      return; // an unreachable server may hold the reported lease
    }
    try {
      for (Map.Entry<LeaseKey, Report> rollback : rollbackDetector.takeRollbacks().entrySet()) {
        metrics.countRecheck();
        applyRollback(pollResult, rollback.getKey(), rollback.getValue());
      }
      for (Map.Entry<LeaseKey, Exchange> staleEnd : rollbackDetector.takeStaleEnds().entrySet()) {
        metrics.countRecheck();
        resendEnd(pollResult, staleEnd.getKey(), staleEnd.getValue());
      }
    } catch (IOException e) {
      // A reconciliation detects the rollbacks again and removes the ended leases.
      gaps.open("could not query Kea for all leases that need a recheck: " + e.getMessage());
    }
  }

  // Dated one second ago, which overrides all earlier reports but no future grant.
  private void resendEnd(PollResult pollResult, LeaseKey key, Exchange end)
      throws IOException, InterruptedException {
    long cltt = keaClock.instant().getEpochSecond() - 1;
    try {
      KeaLease newest = fetchNewest(pollResult, key);
      if (newest == null || !newest.isHeld()) {
        endForAnyClient(end.toBuilder().setCltt(cltt));
      }
    } catch (MalformedLeaseException e) {
      // the reconciliation removes it
      gaps.open("could not query Kea for lease " + key + ": " + e.getMessage());
    }
  }

  // Dated one second after the report, because nothing older overrides the report or another
  // feeder's update of that second. The lifetimes still count from the grant.
  private void applyRollback(PollResult pollResult, LeaseKey key, Report report)
      throws IOException, InterruptedException {
    try {
      KeaLease newest = fetchNewest(pollResult, key);
      if (newest == null
          || report.isConfirmedBy(newest.cltt())
          || (newest.isHeld() && newest.cltt() == report.rollbackCltt())) {
        return;
      }
      if (!newest.isHeld()) {
        endRolledBack(newest, report);
        return;
      }
      Exchange.Builder held = newest.toExchange().toBuilder().setCltt(report.cltt() + 1);
      held.getLeasesBuilder(0).setGranted(newest.cltt());
      rollbackDetector.recordRollback(key, report, newest.cltt());
      LOG.info(
          "event=kea_lease_back {}: Kea reverted to an older lease than the one it last reported;"
              + " sending the older lease to the cluster",
          key);
      var unused = feed.submit(List.of(Item.newBuilder().setExchange(held).build()));
    } catch (MalformedLeaseException e) {
      // the reconciliation detects it again
      gaps.open("could not query Kea for lease " + key + ": " + e.getMessage());
    }
  }

  // One server granted or extended a lease that the other had ended, and now holds only an older
  // one: the end is the newest state.
  private void endRolledBack(KeaLease newest, Report report) throws MalformedLeaseException {
    if (!report.isEnd()) {
      endForAnyClient(newest.toRemoval().toBuilder().setCltt(report.cltt() + 1));
    }
  }

  // If both servers leased the address, the cluster may have another client, whose lease only a
  // decline can end. The removal comes first, so that history does not show a decline otherwise.
  private void endForAnyClient(Exchange.Builder end) {
    if (!end.getClient().isEmpty()) {
      end.getLeasesBuilder(0).setEndReason(EndReason.REMOVED).setEndReasonAssumed(true);
      submitEnd(end.build());
    }
    end.clearClient().getLeasesBuilder(0).setEndReason(EndReason.DECLINED);
    submitEnd(end.build());
  }

  private void submitEnd(Exchange end) {
    Exchange adjusted = rollbackDetector.recordUpdate(end);
    rollbackDetector.save(adjusted);
    var unused = feed.submit(List.of(Item.newBuilder().setExchange(adjusted).build()));
  }

  private void markUnresolved(Exchange update, String reason) {
    reorderDetector.markUnresolved(update);
    gaps.open(
        "could not query Kea for lease %s: %s"
            .formatted(LeaseRollbackDetector.keyOf(update.getLeases(0)), reason));
  }

  private void recheck(PollResult pollResult, Exchange update, boolean wasAbsent)
      throws IOException, MalformedLeaseException, InterruptedException {
    LeaseUpdate lease = update.getLeases(0);
    LeaseKey key = LeaseRollbackDetector.keyOf(lease);
    KeaLease newest = fetchNewest(pollResult, key);
    if (newest != null) {
      Exchange found = newest.toExchange();
      Item item = Item.newBuilder().setExchange(found).build();
      // A put loses to another feeder's put of the same second, but a SEEN still corrects the line.
      boolean hasLine = newest.isHeld() && found.getRelaysCount() > 0;
      var unused =
          feed.submit(
              hasLine ? List.of(item, StaleLeaseProbe.seenItem(found, key)) : List.of(item));
    } else if (!pollResult.incompleteReasons().isEmpty()) {
      reorderDetector.markUnresolved(update); // left to the reconciliation once all servers respond
      if (gaps.currentGap().isEmpty()) {
        gaps.open(
            "could not query Kea for lease %s: %s"
                .formatted(key, String.join("; ", pollResult.incompleteReasons())));
      }
    } else if (lease.getOperation() != Operation.END && !wasAbsent) {
      absent.add(update); // its end may still arrive
      reorderDetector.requeue(update);
    } else if (lease.getOperation() != Operation.END) {
      gaps.open("Kea last reported lease " + key + " as granted, but no Kea server has it");
    }
  }

  // Returns the newest version on any server, active or ended; null if no server has the lease.
  // A reclaimed version does not count, because its server's clock may be ahead.
  static @Nullable KeaLease fetchNewest(PollResult pollResult, LeaseKey key)
      throws IOException, MalformedLeaseException, InterruptedException {
    KeaLease newest = null;
    for (KeaServer kea : pollResult.toRead()) {
      Optional<JsonNode> held = kea.fetchLease(key);
      if (held.isPresent()) {
        KeaLease lease = LeaseJsonParser.parse(held.get());
        newest = lease.isReclaimed() ? newest : newer(newest, lease);
      }
    }
    return newest;
  }

  // A lease keeps its CLT when it ends, so at equal CLT the end is newer.
  private static KeaLease newer(@Nullable KeaLease one, KeaLease other) {
    if (one == null || other.cltt() > one.cltt()) {
      return other;
    }
    boolean isEnd = !other.isHeld();
    return other.cltt() == one.cltt() && isEnd ? other : one;
  }
}
