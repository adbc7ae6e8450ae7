package bindery.kea.ha;

import bindery.base.Plural;
import bindery.feeder.FeedStream;
import bindery.feeder.OversizedClientMarker;
import bindery.kea.InvalidClientException;
import bindery.kea.KeaLease;
import bindery.kea.LeaseJsonParser;
import bindery.kea.MalformedLeaseException;
import bindery.kea.ha.KeaServerPoller.PollResult;
import bindery.model.LeaseKey;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resyncs the cluster with Kea by reading all leases page by page and feeding the held ones as
 * copies, so that the sweep removes the others. A held lease is fed even if it seems to have
 * expired, because Kea's clock may be wrong. {@link KeaServerPoller} decides which servers are
 * read. Updates that arrive meanwhile count as part of the resync, and Kea keeps serving. Not
 * thread-safe.
 */
final class KeaReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(KeaReconciler.class);
  private static final int PAGES_MAX = 1_000_000;
  private static final int LOGGED_FAILURES_MAX = 20;
  private static final int MARKERS_MAX = 100_000;

  private final Scheduler scheduler;
  private final ClusterFeed feed;
  private final int pageLeases;
  private final int endedMax;
  private final InstantSource keaClock;
  private final KeaServerMonitor monitor;
  private final ObjLongConsumer<Outcome> reporter;
  private final ReorderDetector reorderDetector;
  private final LeaseRollbackDetector rollbackDetector;
  private final UnreportedLeaseDetector unreported;
  private final UnsyncedServerTracker unsyncedServers;
  private final StaleLeaseProbe staleProbe;
  private final RecentGrantTracker recentGrants;
  private long longestLifetimeSeconds;
  // Whether the leases of one server are all that the source has.
  private boolean isOnlyServer;
  // Counted by the feed's thread as the acknowledgements arrive.
  private final AtomicLong updatedLeases = new AtomicLong();

  /**
   * Creates a reconciler.
   *
   * @param pageLeases leases per request; Kea serves no clients while it reads a page
   * @param endedMax the number of ended leases to buffer until all servers are read
   */
  KeaReconciler(
      ClusterFeed feed,
      int pageLeases,
      int endedMax,
      InstantSource keaClock,
      KeaServerMonitor monitor,
      ObjLongConsumer<Outcome> reporter,
      LeaseTrackers trackers,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.feed = feed;
    this.pageLeases = pageLeases;
    this.endedMax = endedMax;
    this.keaClock = keaClock;
    this.monitor = monitor;
    this.reporter = reporter;
    reorderDetector = trackers.reorderDetector();
    rollbackDetector = trackers.rollbackDetector();
    unreported = trackers.unreported();
    unsyncedServers = trackers.unsyncedServers();
    staleProbe = trackers.staleProbe();
    recentGrants = trackers.recentGrants();
  }

  /** Counts the leases that could not be fed and logs the first few. */
  private static final class Failures {
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private final Queue<Item> markers = new LinkedBlockingQueue<>(MARKERS_MAX);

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

    void recordRejects(String address, Exchange copy, DeliveryResult delivery) {
      for (String reason : delivery.rejects().values()) {
        if (!delivery.overLimit().isEmpty() && markers.offer(OversizedClientMarker.marker(copy))) {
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

    long count() {
      return count.get();
    }
  }

  /** The names are metric labels. Leases are removed only for {@code WHOLE}. */
  enum Outcome {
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
   */
  Outcome run(PollResult pollResult, boolean isAfterGap) throws InterruptedException {
    long startNanos = scheduler.nanoTime();
    Failures failures = new Failures();
    List<String> serverSummaries = new ArrayList<>();
    List<String> incompleteReasons = pollResult.incompleteReasons();
    longestLifetimeSeconds = 0;
    isOnlyServer = pollResult.toRead().size() == 1 && incompleteReasons.isEmpty();
    updatedLeases.set(0);
    unreported.begin(keaClock.instant().getEpochSecond(), isAfterGap);
    rollbackDetector.begin();
    recentGrants.begin();
    staleProbe.begin(pollResult.clockAheadSeconds(), scheduler.millis() / 1_000);
    boolean isFinished = false;
    try {
      long generation = feed.awaitStream();
      put(generation, ClusterFeed.BEGIN_SYNC, failures);
      EndedLeaseBuffer ended = new EndedLeaseBuffer(endedMax);
      for (KeaServer kea : pollResult.toRead()) {
        try {
          boolean isNewServer = staleProbe.needsProbe(kea);
          long result =
              readPages(kea, lease -> feedLease(lease, isNewServer, generation, failures, ended));
          serverSummaries.add(kea.uri() + ": " + Plural.of(result, "active lease"));
        } catch (IOException e) {
          LOG.warn(
              "event=kea_reconcile_broken {}; cannot read all leases of this Kea server, so"
                  + " this reconciliation removes no leases and will be retried",
              e.getMessage());
          incompleteReasons.add(String.valueOf(e.getMessage()));
        }
      }
      if (incompleteReasons.isEmpty() && serverSummaries.size() > 1) {
        feedEndedLeases(pollResult.toRead(), ended, generation, incompleteReasons);
      }
      feed.awaitSyncItems(generation);
      for (Item marker : failures.markers) {
        put(generation, marker, failures);
      }
      feed.awaitSyncItems(generation);
      if (incompleteReasons.isEmpty() && staleProbe.hasSuspects()) {
        probeStaleLeases(pollResult.toRead(), generation, incompleteReasons);
      }
      if (incompleteReasons.isEmpty() && !isOnlyServer) {
        feedBackdatedLeases(pollResult, generation, incompleteReasons);
      }
      boolean isIncomplete = !incompleteReasons.isEmpty() || failures.count() > 0;
      EndSync end = EndSync.newBuilder().setIncomplete(isIncomplete).build();
      put(generation, Item.newBuilder().setEndSync(end).build(), failures);
      feed.awaitSyncItems(generation);
      isFinished = !serverSummaries.isEmpty();
    } catch (SyncAbortedException e) {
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
      reorderDetector.onReconciled();
      rollbackDetector.onReconciled();
      staleProbe.end(pollResult.toRead());
      unsyncedServers.setLongestLifetime(longestLifetimeSeconds);
      recentGrants.end();
      unreported.end();
    }
    long millis = (scheduler.nanoTime() - startNanos) / 1_000_000;
    log(
        outcome,
        String.join("; ", serverSummaries),
        String.join("; ", incompleteReasons),
        failures.count(),
        millis);
    reporter.accept(outcome, updatedLeases.get());
    return outcome;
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

  private interface LeaseVisitor {
    /** Processes a lease and returns whether to count it as active. */
    boolean visit(JsonNode lease) throws SyncAbortedException, InterruptedException;
  }

  private long readPages(KeaServer kea, LeaseVisitor visitor)
      throws IOException, SyncAbortedException, InterruptedException {
    long held = 0;
    String from = KeaServer.FIRST_PAGE;
    for (int page = 0; page < PAGES_MAX; page++) {
      monitor.refreshClockIfDue();
      List<JsonNode> leases = kea.fetchPage(from, pageLeases);
      for (JsonNode lease : leases) {
        held += visitor.visit(lease) ? 1 : 0;
      }
      if (leases.size() < pageLeases) {
        return held;
      }
      String last = leases.get(leases.size() - 1).path("ip-address").asText("");
      if (last.isEmpty() || last.equals(from)) {
        throw new IOException(
            kea.uri()
                + ": cannot continue reading leases, because the page after "
                + from
                + " does not end with a new address");
      }
      from = last;
    }
    throw new IOException(
        "%s: Kea returned more than %s pages of leases (increase --page, or kea-ha.page on a node)"
            .formatted(kea.uri(), PAGES_MAX));
  }

  private void feedEndedLeases(
      List<KeaServer> servers,
      EndedLeaseBuffer ended,
      long generation,
      List<String> incompleteReasons)
      throws SyncAbortedException, InterruptedException {
    if (!ended.hasOverflowed()) {
      for (Item item : ended.items()) {
        putEnd(generation, item);
      }
      return;
    }
    for (KeaServer kea : servers) {
      try {
        readPages(kea, lease -> feedIfEnded(lease, generation));
      } catch (IOException e) {
        incompleteReasons.add(String.valueOf(e.getMessage()));
      }
    }
  }

  private void probeStaleLeases(
      List<KeaServer> servers, long generation, List<String> incompleteReasons)
      throws SyncAbortedException, InterruptedException {
    long now = keaClock.instant().getEpochSecond();
    for (KeaServer kea : servers) {
      try {
        readPages(kea, this::recordSecondRead);
      } catch (IOException e) {
        incompleteReasons.add(String.valueOf(e.getMessage()));
      }
    }
    for (Map.Entry<LeaseKey, Item> probe : staleProbe.secondProbes().entrySet()) {
      feed.putSyncItem(
          generation,
          probe.getValue(),
          result -> {
            if (!result.stale().isEmpty()) {
              // One server's clock may be ahead of the other's.
              long cltt = probe.getValue().getExchange().getCltt();
              rollbackDetector.recordStale(probe.getKey(), Math.max(now, cltt));
            }
          });
    }
    feed.awaitSyncItems(generation);
  }

  // No single server of a pair has the current state. Without it, the sweep would remove the lease.
  private void feedBackdatedLeases(
      PollResult pollResult, long generation, List<String> incompleteReasons)
      throws SyncAbortedException, InterruptedException {
    try {
      for (LeaseKey key : rollbackDetector.rolledBackLeases()) {
        KeaLease newest = LeaseRechecker.fetchNewest(pollResult, key);
        if (newest != null && isActive(newest)) {
          Exchange.Builder copy = newest.toExchange().toBuilder().setCopy(true).setCurrent(true);
          feed.putSyncItem(generation, Item.newBuilder().setExchange(copy).build(), result -> {});
        }
      }
    } catch (IOException | MalformedLeaseException e) {
      incompleteReasons.add(String.valueOf(e.getMessage()));
    }
  }

  private boolean recordSecondRead(JsonNode lease) {
    try {
      KeaLease parsed = LeaseJsonParser.parse(lease);
      if (isActive(parsed)) {
        staleProbe.recordActive(parsed.toExchange());
        rollbackDetector.recordFound(parsed.key(), parsed.cltt());
      }
    } catch (MalformedLeaseException e) {
      // already logged in the first pass
      LOG.debug(
          "event=kea_lease_refused {}; skipping this malformed lease from Kea", e.getMessage());
    }
    return false;
  }

  private boolean feedIfEnded(JsonNode lease, long generation)
      throws SyncAbortedException, InterruptedException {
    try {
      KeaLease parsed = LeaseJsonParser.parse(lease);
      Optional<Item> end = EndedLeaseBuffer.toEndItem(parsed);
      if (end.isPresent()) {
        putEnd(generation, end.get());
      }
    } catch (MalformedLeaseException e) {
      // already logged in the first pass
      LOG.debug(
          "event=kea_lease_refused {}; skipping this malformed lease from Kea", e.getMessage());
    }
    return false;
  }

  private void putEnd(long generation, Item end) throws SyncAbortedException, InterruptedException {
    feed.putSyncItem(
        generation,
        end,
        result -> {
          if (result.isAllNew()) { // an end that the cluster refused changed nothing
            rollbackDetector.recordEnd(end.getExchange());
          }
        });
  }

  private boolean isActive(KeaLease lease) {
    return lease.isActive(keaClock.instant().getEpochSecond());
  }

  // Only held leases may be fed as copies; the resync removes the others. For a server that is
  // read for the first time, also probe whether the cluster accepts its leases.
  private boolean feedLease(
      JsonNode lease,
      boolean isNewServer,
      long generation,
      Failures failures,
      EndedLeaseBuffer ended)
      throws SyncAbortedException, InterruptedException {
    String address = lease.path("ip-address").asText("a lease without ip-address");
    try {
      KeaLease parsed = LeaseJsonParser.parse(lease);
      if (!parsed.isHeld()) {
        ended.add(parsed);
        return false;
      }
      longestLifetimeSeconds = Math.max(longestLifetimeSeconds, parsed.valid());
      Exchange held = parsed.toExchange();
      if (!isActive(parsed)) {
        // The cluster decides whether it has expired. It must not replace a newer grant: an old
        // lease file would then end all leases, without the sweep limit.
        Item copy = Item.newBuilder().setExchange(held.toBuilder().setCopy(true)).build();
        if (checkSize(copy, address, failures)) {
          feed.putSyncItem(
              generation, copy, result -> failures.recordRejects(address, held, result));
        }
        return false;
      }
      rollbackDetector.recordFound(parsed.key(), parsed.cltt());
      if (rollbackDetector.isFromEndOfEarlierRun(parsed.cltt())) {
        reorderDetector.requeue(held);
      }
      long now = keaClock.instant().getEpochSecond();
      boolean isResentAsUpdate =
          recentGrants.recordRead(parsed.key(), parsed.cltt(), now)
              && unreported.hasUnreportedLeases();
      boolean isCopy = !isResentAsUpdate && !reorderDetector.isUnresolved(held);
      Item item =
          Item.newBuilder()
              .setExchange(held.toBuilder().setCopy(isCopy).setCurrent(isCopy && isOnlyServer))
              .build();
      if (!checkSize(item, address, failures)) {
        return false;
      }
      feed.putSyncItem(
          generation,
          item,
          result -> {
            failures.recordRejects(address, held, result);
            if (isCopy && result.isAllNew()) {
              updatedLeases.incrementAndGet();
              unreported.recordNewLease(address, parsed.cltt());
            }
            // A lease from a clock that is ahead is followed by older ones once that is corrected.
            boolean isAhead = LeaseRollbackDetector.isAhead(parsed.cltt());
            if (isAhead && parsed.cltt() > now && result.isAllNew()) {
              // The clock is already corrected, so this copy may have replaced a renewal.
              rollbackDetector.recordCopy(parsed.key(), parsed.cltt());
              rollbackDetector.recheckIfAhead(parsed.key());
            } else if (!item.getExchange().getCurrent() && (result.isAllNew() || isAhead)) {
              rollbackDetector.recordCopy(parsed.key(), parsed.cltt());
            }
            if (isNewServer
                && result.newerCltt() > 0
                && rollbackDetector.recordStored(parsed.key(), result.newerCltt())) {
              staleProbe.addSuspect(parsed.key(), held.getClient());
            }
          });
      if (isNewServer && staleProbe.isClockAhead()) {
        staleProbe.addSuspect(parsed.key(), held.getClient());
      } else if (isNewServer) {
        feed.putSyncItem(
            generation,
            StaleLeaseProbe.seenItem(held, parsed.key()),
            result -> {
              if (!result.stale().isEmpty()) {
                staleProbe.addSuspect(parsed.key(), held.getClient());
              }
            });
      }
      return true;
    } catch (InvalidClientException e) {
      failures.skip(address, String.valueOf(e.getMessage()));
      return false;
    } catch (MalformedLeaseException e) {
      failures.add(address, String.valueOf(e.getMessage()));
      return false;
    }
  }

  /** Returns whether the item can be sent, and otherwise records a failure. */
  private static boolean checkSize(Item item, String address, Failures failures) {
    int size = item.getSerializedSize();
    if (size > FeedStream.ITEM_BYTES_MAX) {
      failures.add(address, "the lease and its relay data are too large: " + size + " bytes");
      return false;
    }
    return true;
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
