package bindery.kea.ha.reconcile;

import bindery.apiclient.ApiException;
import bindery.apiclient.StatusReader;
import bindery.kea.config.Cooldown;
import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.feed.DeliveryResult;
import bindery.kea.ha.reconcile.UnreportedRows.Row;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.MissedUpdateDetector;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.model.LeaseKey;
import bindery.v1.Conflict;
import bindery.v1.Item;
import bindery.v1.SourceStatus;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the {@link UnreportedRows} with the cluster, and queues each difference for {@link
 * LeaseCorrector}. Only Kea's answer changes a lease, so an outdated file or that of another server
 * does no harm. A row that the cluster already has, as on a standby, costs Kea nothing.
 *
 * <p>Kea's updates come first: nothing is compared while a feeder of the source is behind. If too
 * many leases have changed for single lookups, it opens a gap, at most once a minute. Only one
 * thread may call {@link #run}.
 */
public final class RowComparer {
  /** More removals in a minute, as after lease6-wipe, must pass the limits of a sweep. */
  static final int REMOVALS_MAX = 20;

  private static final Duration MINUTE = Duration.ofMinutes(1);

  // Limits what a standby's feeder adds to the cluster's load: 50 rows a second, in two batches.
  private static final Duration BATCH_INTERVAL = Duration.ofMillis(500);
  private static final Duration TIME_PER_ROW = Duration.ofMillis(20);
  private static final int BATCH_MAX = 250;

  // Updates with less lag still arrive before their rows are due.
  private static final Duration LAG_MAX = Duration.ofMillis(1_500);
  private static final Duration SKEW_MAX = Duration.ofSeconds(5);

  // Shorter than the wait of a row, so that the status is from after that row.
  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(2);

  private static final Duration CLIENT_GRANT_AGE_MAX = Duration.ofSeconds(60);

  private final HaContext context;
  private final UnreportedRows rows;
  private final ClusterFeed feed;
  private final ConflictQueue conflicts;
  private final MissedUpdateDetector missed;
  private final StatusReader cluster;
  private final String source;

  // Confined to the thread of run().
  private final Cooldown nextStatus;
  private boolean isSourceBehind;
  private boolean isClockAhead;
  private long lastRunNanos;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  @GuardedBy("this") private final Cooldown nextGap;

  @GuardedBy("this") private boolean needsGap;

  @GuardedBy("this") private long gapNanos;

  @GuardedBy("this") private final Cooldown removalMinute;

  @GuardedBy("this") private int removals;

  public RowComparer(
      HaContext context,
      UnreportedRows rows,
      ClusterFeed feed,
      ConflictQueue conflicts,
      MissedUpdateDetector missed,
      StatusReader cluster,
      String source) {
    this.context = context;
    this.rows = rows;
    this.feed = feed;
    this.conflicts = conflicts;
    this.missed = missed;
    this.cluster = cluster;
    this.source = source;
    nextStatus = new Cooldown(context.scheduler()::nanoTime);
    nextGap = new Cooldown(context.scheduler()::nanoTime);
    removalMinute = new Cooldown(context.scheduler()::nanoTime);
    lastRunNanos = context.scheduler().nanoTime();
    gapNanos = lastRunNanos;
  }

  /** Sends one batch of due rows, without waiting for the result. May block for the status. */
  void run() throws InterruptedException {
    openGapIfDue();
    long now = context.scheduler().nanoTime();
    if (now - lastRunNanos < BATCH_INTERVAL.toNanos()) {
      return;
    }
    long limit = Math.min(BATCH_MAX, (now - lastRunNanos) / TIME_PER_ROW.toNanos());
    lastRunNanos = now;
    if (rows.hasDue() || isClockAhead) {
      refreshStatus();
    }
    // Without a flush timer, Kea deletes what has expired by its clock, even if that is wrong.
    if (isClockAhead || context.keaClock().knownMillis() == 0) {
      rows.removeEnds();
    }
    if (!inFlight.isDone() || !rows.hasDue() || isBehind()) {
      return;
    }
    Map<LeaseKey, Row> sent = new HashMap<>();
    List<Item> items = new ArrayList<>();
    for (Row row : rows.takeDue(limit)) {
      try {
        items.add(LeaseCorrector.toCorrection(row.lease().toExchange(), 0));
        sent.put(row.lease().key(), row);
      } catch (MalformedLeaseException e) {
        // A reconciliation reports the lease if Kea really has an invalid one.
      }
    }
    inFlight = feed.submit(items).thenAccept(result -> onCompared(sent, result));
  }

  private boolean isBehind() {
    return isSourceBehind
        || feed.isLagging()
        || context.arrivalDelay().millis() > LAG_MAX.toMillis();
  }

  private void refreshStatus() throws InterruptedException {
    if (!nextStatus.isOver() || feed.isLagging()) {
      return;
    }
    nextStatus.start(STATUS_INTERVAL);
    try {
      SourceStatus status =
          cluster.status().getSourcesList().stream()
              .filter(each -> each.getName().equals(source))
              .findAny()
              .orElse(SourceStatus.getDefaultInstance());
      isSourceBehind = status.getLagMillis() > LAG_MAX.toMillis();
      isClockAhead = status.getSkewMillis() > SKEW_MAX.toMillis();
    } catch (ApiException e) {
      isSourceBehind = false; // the feed works, and only the partner's lag is unknown
    }
  }

  private synchronized void onCompared(Map<LeaseKey, Row> sent, DeliveryResult result) {
    if (result.state() != DeliveryResult.State.COMMITTED) {
      return; // the feed has opened a gap
    }
    List<Conflict> ended = new ArrayList<>();
    for (Conflict stored : result.conflicts()) {
      LeaseKey key =
          ConflictQueue.keyOf(stored.getKind(), stored.getAddress(), stored.getPrefixLength());
      Row row = sent.remove(key);
      // A newer stored lease is left to a reconciliation, which notices if Kea has gone back.
      if (row == null || stored.getCltt() > row.lease().cltt()) {
        continue;
      }
      if (row.lease().isHeld()) {
        conflicts.offer(stored, () -> onMissed(row));
      } else if (!stored.getClient().isEmpty() && stored.getSuccessorsCount() == 0) {
        // With a successor, Kea has replaced the lease, and that grant has raised the conflict.
        ended.add(stored);
      }
    }
    // A reconciliation has had time to deliver a sample, so that says nothing about updates.
    missed.onDelivered(
        sent.values().stream().filter(row -> row.lease().isHeld() && !row.isSample()).count());
    if (!ended.isEmpty()) {
      queueRemovals(ended);
    }
  }

  @GuardedBy("this") private void queueRemovals(List<Conflict> ended) {
    if (removalMinute.isOver()) {
      removalMinute.start(MINUTE);
      removals = 0;
    }
    removals += ended.size();
    // The waiting ends count too, so that no part of a wipe gets through.
    if (removals + rows.countEnds() <= REMOVALS_MAX) {
      ended.forEach(conflicts::offer);
    } else {
      removals = REMOVALS_MAX;
      rows.removeEnds();
      needsGap = true;
      openGapIfDue();
    }
  }

  /** Handles Kea's confirmation of a grant that the cluster lacked. */
  private synchronized void onMissed(Row row) {
    // The reconciliation after a gap finds all rows that were dropped before it.
    boolean meansMore = row.isSample() && row.readNanos() - gapNanos >= 0;
    if (isFromClient(row)) {
      missed.onMissed(row.lease().key(), meansMore);
    }
    needsGap |= meansMore;
    openGapIfDue();
  }

  // A command writes a lease without relay data, or copies one that has an old CLT.
  private boolean isFromClient(Row row) {
    KeaLease lease = row.lease();
    long readSeconds =
        context
            .keaClock()
            .instant()
            .minusNanos(context.scheduler().nanoTime() - row.readNanos())
            .getEpochSecond();
    try {
      return readSeconds - lease.cltt() <= CLIENT_GRANT_AGE_MAX.toSeconds()
          && !lease.relays().read().isEmpty();
    } catch (MalformedLeaseException e) {
      return false;
    }
  }

  private synchronized void openGapIfDue() {
    if (needsGap && nextGap.isOver()) {
      needsGap = false;
      nextGap.start(MINUTE);
      gapNanos = context.scheduler().nanoTime();
      rows.clear();
      context.gaps().open("Kea has changed many leases without sending updates");
    }
  }
}
