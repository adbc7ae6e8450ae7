package bindery.kea.ha.reconcile;

import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.feed.SyncAbortedException;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.server.KeaServer;
import bindery.kea.ha.server.KeaServerPoller.PollResult;
import bindery.kea.ha.server.LeaseBatchReader;
import bindery.kea.ha.server.LeaseVersions;
import bindery.kea.ha.server.UnsyncedServerTracker;
import bindery.kea.ha.state.HaContext;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.model.LeaseKey;
import bindery.v1.Conflict;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the conflicts that the cluster reports. It reads each lease from the Kea servers, and
 * sends their state as a correction. The cluster applies that only if its version is unchanged, and
 * otherwise reports a new conflict. So a correction never undoes an update that came after it.
 *
 * <p>If Kea's state is unknown, it opens a gap, and the reconciliation finds the conflict again. A
 * correction that the cluster rejects is only logged, because a retry would fail too. Not
 * thread-safe.
 */
public final class LeaseCorrector {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseCorrector.class);

  // A batch delays the polls and heartbeats by about a second.
  private static final int BATCH_MAX = 500;

  private static final Duration WAIT = Duration.ofMillis(100);

  private final HaContext context;
  private final ConflictQueue queue;
  private final ClusterFeed feed;
  private final UnsyncedServerTracker unsyncedServers;
  private final HaOptions options;
  private long pausedUntilNanos;

  public LeaseCorrector(
      HaContext context,
      ConflictQueue queue,
      ClusterFeed feed,
      UnsyncedServerTracker unsyncedServers,
      HaOptions options) {
    this.context = context;
    this.queue = queue;
    this.feed = feed;
    this.unsyncedServers = unsyncedServers;
    this.options = options;
    pausedUntilNanos = context.scheduler().nanoTime();
  }

  /** Resolves conflicts until a reconciliation may add more. */
  void makeRoom(PollResult poll) throws InterruptedException {
    run(poll);
    // Kea's updates may refill the queue for ever, and the reconciliation must still end.
    for (int left = queue.size(); left > 0 && queue.isHalfFull(); left -= run(poll)) {
      context.scheduler().sleep(WAIT);
    }
  }

  /** Looks up one batch of due conflicts, and returns how many have left the queue. Blocks. */
  @CanIgnoreReturnValue
  int run(PollResult poll) throws InterruptedException {
    long startNanos = context.scheduler().nanoTime();
    List<ConflictQueue.Entry> due =
        startNanos - pausedUntilNanos < 0 ? List.of() : queue.takeDue(BATCH_MAX);
    if (due.isEmpty()) {
      return 0;
    }
    Set<LeaseKey> keys = new LinkedHashSet<>();
    for (ConflictQueue.Entry entry : due) {
      context.metrics().countRecheck();
      keys.add(entry.key());
      keys.addAll(successorsOf(entry));
    }
    int resolved = due.size();
    try {
      long generation = feed.awaitStream();
      LeaseBatchReader found =
          new LeaseBatchReader(
              poll.toRead(), keys, options.pageLeases(), context.relayVariables().get());
      long now = context.scheduler().nanoTime();
      pausedUntilNanos =
          now + (found.hasScanned() ? HaMaintenanceLoop.PAUSE_FACTOR * (now - startNanos) : 0);
      boolean isComplete = poll.isStillComplete();
      for (ConflictQueue.Entry entry : due) {
        try {
          if (entry.hasPropagated() || found.get(entry.key()).isUnanimous(poll.toRead().size())) {
            correct(entry, found, isComplete, generation);
          } else {
            queue.postpone(entry);
            resolved--;
          }
        } catch (MalformedLeaseException e) {
          context
              .gaps()
              .openIfClosed("cannot read lease " + entry.key() + " from Kea: " + e.getMessage());
        }
      }
    } catch (IOException | SyncAbortedException e) {
      // Each further call might wait for its timeout.
      queue.clear();
      context.gaps().open("cannot compare single leases with Kea: " + e.getMessage());
    }
    return resolved;
  }

  // Only needed once the servers have disagreed. Kea finds a lease by its address alone.
  private static List<LeaseKey> successorsOf(ConflictQueue.Entry entry) {
    Conflict conflict = entry.conflict();
    return entry.hasPropagated()
        ? conflict.getSuccessorsList().stream()
            .map(address -> ConflictQueue.keyOf(conflict.getKind(), address, 128))
            .toList()
        : List.of();
  }

  private void correct(
      ConflictQueue.Entry entry, LeaseBatchReader found, boolean isComplete, long generation)
      throws IOException, MalformedLeaseException, SyncAbortedException, InterruptedException {
    Conflict stored = entry.conflict();
    LeaseVersions versions = found.get(entry.key());
    KeaLease held = versions.held().filter(lease -> lease.key().equals(entry.key())).orElse(null);
    boolean isEnded = held == null || isReplaced(held, entry, found);
    boolean isOlder =
        versions.byServer().values().stream().allMatch(lease -> lease.cltt() < stored.getCltt());
    if (isEnded && stored.getClient().isEmpty()) {
      return;
    }
    if (!isComplete && (isOlder || isEnded)) {
      // The stored version may come from the server that cannot be read.
      context.gaps().openIfClosed("cannot compare lease " + entry.key() + " with every Kea server");
    } else if (held != null && !isEnded) {
      // Only the sweep, with its limit, may end leases because of an old lease file or a clock.
      boolean isExpired = isOlder && !held.isActive(context.keaClock().instant().getEpochSecond());
      Optional<KeaLease> state = breakTie(held, versions, stored);
      if (!isExpired && state.isPresent()) {
        send(entry, grantOf(state.get(), stored), isOlder, generation);
      }
    } else if (versions.byServer().values().stream().noneMatch(KeaLease::isReclaimed)) {
      Duration waited = Duration.ofNanos(context.scheduler().nanoTime() - entry.reportedNanos());
      if (found.hasRestartedWithin(waited)) {
        // Kea may have lost all leases, so the sweep's limit must apply.
        context.gaps().open("Kea restarted before lease " + entry.key() + " was compared");
      } else {
        send(entry, removalOf(stored), false, generation);
      }
    }
  }

  /**
   * Returns whether one server has replaced the lease, and its partner has only an old copy. Kea
   * reports no deletion when a reservation changes a client's prefix. If the servers have been
   * apart since the grant, the first may never have known the lease, so the client may still use
   * it.
   */
  private boolean isReplaced(KeaLease held, ConflictQueue.Entry entry, LeaseBatchReader found)
      throws MalformedLeaseException {
    if (unsyncedServers.hasAnyServedAloneSince(held.cltt())) {
      return false;
    }
    Set<KeaServer> holders = found.get(entry.key()).byServer().keySet();
    for (LeaseKey successor : successorsOf(entry)) {
      for (Map.Entry<KeaServer, KeaLease> version : found.get(successor).byServer().entrySet()) {
        KeaLease next = version.getValue();
        if (!holders.contains(version.getKey())
            && next.isHeld()
            && next.duid().equals(held.duid())
            && (int) next.iaid() == (int) held.iaid()
            && next.cltt() > held.cltt()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns the grant to send. If the servers have different grants of one second, Kea does not
   * record which is later, so the stored client stays. Returns empty if both grants are that
   * client's.
   */
  private static Optional<KeaLease> breakTie(KeaLease held, LeaseVersions versions, Conflict stored)
      throws MalformedLeaseException {
    Map<Exchange, KeaLease> ofStoredClient = new HashMap<>();
    for (KeaLease lease : versions.byServer().values()) {
      if (lease.isHeld()
          && lease.key().equals(held.key())
          && lease.cltt() == held.cltt()
          && lease.cltt() == stored.getCltt()
          && lease.toExchange().getClient().equals(stored.getClient())) {
        ofStoredClient.putIfAbsent(lease.toExchange(), lease);
      }
    }
    return ofStoredClient.size() > 1
        ? Optional.empty()
        : Optional.of(ofStoredClient.values().stream().findAny().orElse(held));
  }

  /**
   * Converts a held lease to a grant. Binding variables have no timestamp, and a server without
   * them leaves the old values in the lease. So the stored line stays if another server can write
   * leases, the variables contradict Kea's relay data, and the cluster already has this exchange.
   */
  private Exchange grantOf(KeaLease lease, Conflict stored) throws MalformedLeaseException {
    Exchange grant = lease.toExchange();
    boolean hasSingleWriter =
        options.keaUrls().size() == 1 && context.relayVariables().get().hasSingleWriter();
    if (hasSingleWriter
        || lease.cltt() != stored.getCltt()
        || !grant.getClient().equals(stored.getClient())
        || !lease.relays().areChangedByVariables()) {
      return grant;
    }
    LOG.warn(
        "event=kea_variable_ignored {}: the binding variables differ from Kea's relay data and"
            + " may be outdated; the lease keeps its stored line; check that all Kea servers of"
            + " this source have the same binding variables",
        lease.key());
    return grant.toBuilder().clearRelays().setRelaysUnknown(true).build();
  }

  private static Exchange removalOf(Conflict stored) {
    return Exchange.newBuilder()
        .setClient(stored.getClient())
        .setCltt(stored.getCltt())
        .addLeases(
            LeaseUpdate.newBuilder()
                .setOperation(LeaseUpdate.Operation.END)
                .setKind(stored.getKind())
                .setAddress(stored.getAddress())
                .setPrefixLength(stored.getPrefixLength())
                .setEndReason(EndReason.REMOVED)
                .setEndReasonAssumed(true))
        .build();
  }

  /** Returns an item that applies this state of one lease only over the given version. */
  static Item toCorrection(Exchange state, long version) {
    Exchange.Builder correction = state.toBuilder().setReportConflicts(true);
    correction.getLeasesBuilder(0).setExpectedVersion(version);
    return Item.newBuilder().setExchange(correction).build();
  }

  private void send(ConflictQueue.Entry entry, Exchange state, boolean isRollback, long generation)
      throws MalformedLeaseException, SyncAbortedException, InterruptedException {
    feed.putSyncItem(
        generation,
        ClusterFeed.checkSize(toCorrection(state, entry.conflict().getVersion())),
        result -> {
          result.conflicts().forEach(queue::add);
          for (String reason : result.rejects().values()) {
            LOG.warn(
                "event=kea_lease_refused {}: {}; the cluster keeps another version of this lease;"
                    + " check the lease in Kea",
                entry.key(),
                reason);
          }
          if (result.isAllNew() && state.getCltt() > entry.conflict().getCltt()) {
            entry.onNewerGrant().run();
          }
          if (isRollback && result.isAllNew()) {
            LOG.info(
                "event=kea_lease_back {}: Kea has an older lease than the one it last reported;"
                    + " the cluster now has that lease too",
                entry.key());
          }
        });
  }
}
