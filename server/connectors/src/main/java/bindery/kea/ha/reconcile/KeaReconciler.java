package bindery.kea.ha.reconcile;

import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.feed.DeliveryResult;
import bindery.kea.ha.feed.SyncAbortedException;
import bindery.kea.ha.server.KeaServer;
import bindery.kea.ha.server.KeaServerMonitor;
import bindery.kea.ha.server.KeaServerPoller.PollResult;
import bindery.kea.ha.server.LeaseScan;
import bindery.kea.ha.server.LeaseVersions;
import bindery.kea.ha.server.UnsyncedServerTracker;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.UnreportedLeaseDetector;
import bindery.kea.lease.InvalidClientException;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.util.Plural;
import bindery.v1.Conflict;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resyncs the cluster with Kea by reading all leases page by page and feeding the held ones as
 * copies, so that the sweep removes the others. A held lease is fed even if it seems to have
 * expired, because Kea's clock may be wrong. {@code KeaServerPoller} decides which servers are
 * read. A copy that loses to a different stored lease becomes a conflict for {@link
 * LeaseCorrector}. Updates that arrive meanwhile count as part of the resync, and Kea keeps
 * serving. Not thread-safe.
 */
public final class KeaReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(KeaReconciler.class);
  private static final int LOGGED_FAILURES_MAX = 20;

  private final HaContext context;
  private final ClusterFeed feed;
  private final int pageLeases;
  private final KeaServerMonitor monitor;
  private final ConflictQueue conflicts;
  private final LeaseCorrector corrector;
  private final UnreportedLeaseDetector unreported;
  private final UnsyncedServerTracker unsyncedServers;
  private final ObjLongConsumer<Outcome> reporter;
  private long longestLifetimeSeconds;
  private long readNanos;

  // Counted by the feed's thread as the acknowledgements arrive.
  private final AtomicLong updatedLeases = new AtomicLong();

  /**
   * Creates a reconciler.
   *
   * @param pageLeases leases per request; Kea serves no clients while it reads a page
   * @param reporter receives each outcome, and how many leases were added or changed
   */
  public KeaReconciler(
      HaContext context,
      ClusterFeed feed,
      int pageLeases,
      KeaServerMonitor monitor,
      ConflictQueue conflicts,
      LeaseCorrector corrector,
      UnreportedLeaseDetector unreported,
      UnsyncedServerTracker unsyncedServers,
      ObjLongConsumer<Outcome> reporter) {
    this.context = context;
    this.feed = feed;
    this.pageLeases = pageLeases;
    this.monitor = monitor;
    this.conflicts = conflicts;
    this.corrector = corrector;
    this.unreported = unreported;
    this.unsyncedServers = unsyncedServers;
    this.reporter = reporter;
  }

  /** Counts the leases that could not be fed and logs the first few. */
  private static final class Failures {
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();

    /** Reports a lease that is skipped because of its client; the resync stays complete. */
    void skip(String address, String reason) {
      if (skipped.incrementAndGet() <= LOGGED_FAILURES_MAX) {
        LOG.warn(
            "event=kea_lease_refused {}: {}; the cluster cannot store this lease from"
                + " Kea; skipped",
            address,
            reason);
      }
    }

    void recordRejects(KeaLease lease, DeliveryResult delivery) {
      for (String reason : delivery.rejects().values()) {
        String address = addressOf(lease);
        if (!delivery.skipped().isEmpty()) {
          skip(address, reason);
        } else {
          add(address, reason);
        }
      }
    }

    void add(String subject, String reason) {
      if (count.incrementAndGet() <= LOGGED_FAILURES_MAX) {
        LOG.warn(
            "event=kea_lease_refused {}: {}; it is not stored in the cluster, so this"
                + " reconciliation with Kea removes no leases",
            subject,
            reason);
      }
    }

    void addMalformed(String address, MalformedLeaseException cause) {
      if (cause instanceof InvalidClientException) {
        skip(address, String.valueOf(cause.getMessage()));
      } else {
        add(address, String.valueOf(cause.getMessage()));
      }
    }

    long count() {
      return count.get();
    }
  }

  /**
   * The result of a reconciliation. The names are metric labels. Leases are removed only for {@code
   * WHOLE}.
   */
  public enum Outcome {
    /** Every lease was fed, so the cluster matches Kea. */
    WHOLE("complete"),
    /** All servers were read, but some leases were refused. */
    REFUSED("failed, because some leases were refused"),
    /** One server was read, but another that may hold leases was not. */
    INCOMPLETE("failed, because a Kea server could not be read"),
    /** No server was read, or the feed stream ended. */
    BROKEN_OFF("failed, because Kea could not be read or the cluster was unreachable");

    private final String description;

    Outcome(String description) {
      this.description = description;
    }

    String description() {
      return description;
    }
  }

  /** Returns the time from one reconciliation to the next scheduled one. Thread-safe. */
  Duration interval() {
    return unreported.interval();
  }

  /**
   * Runs one reconciliation, blocking until it ends. If not every lease could be fed, the resync
   * ends as incomplete. That still ends a source's first sync: relays get the known bindings, and
   * only empty answers are withheld.
   *
   * @param isAfterGap whether updates may have been missed, which explains leases that are new to
   *     the cluster
   * @return empty if the cluster has found that Kea has gone back, so that the caller must repeat
   *     the reconciliation on the next stream
   */
  Optional<Outcome> run(PollResult pollResult, boolean isAfterGap) throws InterruptedException {
    long startNanos = context.scheduler().nanoTime();
    Failures failures = new Failures();
    List<String> serverSummaries = new ArrayList<>();
    List<String> incompleteReasons = pollResult.incompleteReasons();
    longestLifetimeSeconds = 0;
    readNanos = 0;
    updatedLeases.set(0);
    unreported.begin(keaNow(), isAfterGap);
    boolean isFinished = false;
    try {
      long generation = feed.awaitStream();
      put(generation, ClusterFeed.BEGIN_SYNC, failures);
      // A grant that the other feeder commits before the resync begins must be in the pages.
      feed.awaitSyncItems(generation);
      LeaseScan scan =
          new LeaseScan(
              pollResult.toRead(),
              pageLeases,
              context.relayVariables().get(),
              failures::addMalformed);
      Map<KeaServer, Long> activeLeases = feedAll(scan, pollResult, generation, failures);
      for (KeaServer kea : pollResult.toRead()) {
        IOException failure = scan.failures().get(kea);
        if (failure == null) {
          serverSummaries.add(
              kea.uri() + ": " + Plural.of(activeLeases.getOrDefault(kea, 0L), "active lease"));
        } else {
          LOG.warn(
              "event=kea_reconcile_broken {}; cannot read all leases of this Kea server, so"
                  + " this reconciliation removes no leases and will be retried",
              failure.getMessage());
          incompleteReasons.add(String.valueOf(failure.getMessage()));
        }
      }
      feed.awaitSyncItems(generation);
      if (incompleteReasons.isEmpty() && !pollResult.isStillComplete()) {
        incompleteReasons.add("a Kea server that was stopped may have started");
      }
      boolean isIncomplete = !incompleteReasons.isEmpty() || failures.count() > 0;
      EndSync end = EndSync.newBuilder().setIncomplete(isIncomplete).build();
      put(generation, Item.newBuilder().setEndSync(end).build(), failures);
      feed.awaitSyncItems(generation);
      isFinished = !serverSummaries.isEmpty();
    } catch (SyncAbortedException e) {
      if (e.isForHold()) {
        return Optional.empty();
      }
      LOG.warn(
          "event=kea_reconcile_broken {}; aborting this reconciliation with Kea; it"
              + " will be retried",
          e.getMessage());
    }
    Outcome outcome = Outcome.BROKEN_OFF;
    if (isFinished && !incompleteReasons.isEmpty()) {
      outcome = Outcome.INCOMPLETE;
    } else if (isFinished) {
      outcome = failures.count() > 0 ? Outcome.REFUSED : Outcome.WHOLE;
    }
    if (outcome == Outcome.WHOLE) {
      unsyncedServers.setLongestLifetime(longestLifetimeSeconds);
      unreported.end();
    }
    long millis = (context.scheduler().nanoTime() - startNanos) / 1_000_000;
    log(
        outcome,
        String.join("; ", serverSummaries),
        String.join("; ", incompleteReasons),
        failures.count(),
        millis);
    reporter.accept(outcome, updatedLeases.get());
    return Optional.of(outcome);
  }

  private static void log(
      Outcome outcome,
      String serverSummaries,
      String incompleteReasons,
      long refused,
      long millis) {
    switch (outcome) {
      case WHOLE ->
          LOG.info("event=kea_reconciled {}; reconciliation took {} ms", serverSummaries, millis);
      case REFUSED ->
          LOG.warn(
              "event=kea_reconcile_refused {}; {} refused; reconciliation took {} ms; no"
                  + " leases are removed from the cluster until all leases can be stored; the"
                  + " kea_lease_refused lines name the refused leases",
              serverSummaries,
              refused,
              millis);
      case INCOMPLETE ->
          LOG.warn(
              "event=kea_reconcile_incomplete {}; could not read: {}; reconciliation took {} ms; it"
                  + " removes no leases and will be retried",
              serverSummaries,
              incompleteReasons,
              millis);
      case BROKEN_OFF ->
          LOG.warn(
              "event=kea_reconcile_broken {}; reconciliation failed after {} ms; it removes no"
                  + " leases and will be retried",
              incompleteReasons.isEmpty()
                  ? "lost the connection to the cluster"
                  : incompleteReasons,
              millis);
    }
  }

  private long keaNow() {
    return context.keaClock().instant().getEpochSecond();
  }

  private static String addressOf(KeaLease lease) {
    return lease.key().prefix().address().toString();
  }

  /** Feeds each address once, and returns the number of active leases on each server. */
  private Map<KeaServer, Long> feedAll(
      LeaseScan scan, PollResult poll, long generation, Failures failures)
      throws SyncAbortedException, InterruptedException {
    Map<KeaServer, Long> activeLeases = new HashMap<>();
    boolean isComplete = poll.incompleteReasons().isEmpty();
    long count = 0;
    for (LeaseVersions versions = readNext(scan); versions != null; versions = readNext(scan)) {
      long now = keaNow();
      versions
          .byServer()
          .forEach(
              (kea, lease) -> activeLeases.merge(kea, lease.isActive(now) ? 1L : 0L, Long::sum));
      isComplete &= scan.failures().isEmpty();
      Optional<KeaLease> held = versions.held();
      if (held.isPresent()) {
        // The only server's state needs no lookups to overrule the cluster.
        boolean isCurrent = isComplete && poll.toRead().size() == 1;
        feedCopy(held.get(), isComplete, isCurrent, generation, failures);
      } else if (versions.byServer().size() < poll.toRead().size()) {
        for (KeaLease end : versions.ends().toList()) {
          feedEnd(end, generation);
        }
      }
      if (++count % pageLeases == 0) {
        monitor.refreshClockIfDue();
        corrector.makeRoom(poll);
      }
    }
    return activeLeases;
  }

  private @Nullable LeaseVersions readNext(LeaseScan scan) throws InterruptedException {
    long startNanos = context.scheduler().nanoTime();
    LeaseVersions next = scan.next();
    readNanos += context.scheduler().nanoTime() - startNanos;
    return next;
  }

  /** Returns how long the last reconciliation has spent reading Kea's pages. */
  Duration readTime() {
    return Duration.ofNanos(readNanos);
  }

  private void feedCopy(
      KeaLease lease, boolean isComplete, boolean isCurrent, long generation, Failures failures)
      throws SyncAbortedException, InterruptedException {
    longestLifetimeSeconds = Math.max(longestLifetimeSeconds, lease.valid());
    // The cluster decides whether a lease has expired. But if it seems so, it must not replace a
    // newer grant: an old lease file would then end all leases, without the sweep limit.
    boolean isActive = lease.isActive(keaNow());
    try {
      Exchange copy =
          lease.toExchange().toBuilder()
              .setCopy(true)
              .setCurrent(isCurrent && isActive)
              .setReportConflicts(isActive)
              .build();
      feed.putSyncItem(
          generation,
          ClusterFeed.checkSize(Item.newBuilder().setExchange(copy).build()),
          result -> {
            failures.recordRejects(lease, result);
            queueConflicts(result, isComplete ? Long.MAX_VALUE : lease.cltt());
            if (isActive && result.isAllNew()) {
              updatedLeases.incrementAndGet();
              unreported.recordNewLease(addressOf(lease), lease.cltt());
            } else if (isActive && !result.stale().isEmpty()) {
              unreported.recordKnownLease(lease.cltt());
            }
          });
    } catch (MalformedLeaseException e) {
      failures.addMalformed(addressOf(lease), e);
    }
  }

  // The sweep usually removes an ended lease. But if the scan returns the versions apart, the
  // partner's older copy would keep it.
  private void feedEnd(KeaLease end, long generation)
      throws SyncAbortedException, InterruptedException {
    try {
      feed.putSyncItem(
          generation,
          LeaseCorrector.toCorrection(end.toRemoval(), 0),
          result -> queueConflicts(result, end.cltt()));
    } catch (MalformedLeaseException e) {
      LOG.debug("event=kea_lease_refused {}; skipping this ended lease from Kea", e.getMessage());
    }
  }

  // A newer stored lease is left to a complete reconciliation and its sweep.
  private void queueConflicts(DeliveryResult result, long newestCltt) {
    for (Conflict conflict : result.conflicts()) {
      if (conflict.getCltt() <= newestCltt) {
        conflicts.add(conflict);
      }
    }
  }

  private void put(long generation, Item item, Failures failures)
      throws SyncAbortedException, InterruptedException {
    feed.putSyncItem(
        generation,
        item,
        result ->
            result
                .rejects()
                .values()
                .forEach(reason -> failures.add("a resync control item", reason)));
  }
}
