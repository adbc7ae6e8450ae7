package bindery.kea.ha.reconcile;

import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.reconcile.RecentGrants.Grant;
import bindery.kea.ha.server.KeaServerMonitor;
import bindery.kea.ha.server.KeaServerPoller;
import bindery.kea.ha.server.KeaServerPoller.PollResult;
import bindery.kea.ha.server.LeaseBatchReader;
import bindery.kea.ha.state.HaContext;
import bindery.kea.lease.KeaLease;
import bindery.kea.lease.MalformedLeaseException;
import bindery.util.Plural;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that Kea has restarted without the last grants that it had reported, as after a power
 * cut, and then has the lost leases put on hold. After all servers have restarted, it asks them for
 * the {@link RecentGrants}.
 *
 * <p>A power cut loses the end of the lease file, so only the missing grants after the last one
 * that Kea still has are evidence. An administrator may have deleted or backdated the leases of the
 * newest client. So it takes {@value #CLIENTS_MIN} clients, unless the feeder has crashed too.
 * Times are seconds since 1970 by Kea's clock. Not thread-safe.
 */
public final class LostGrantDetector {
  private static final Logger LOG = LoggerFactory.getLogger(LostGrantDetector.class);

  // Linux writes a changed file to the disk within about 30 s. Virtual disks can take longer.
  private static final long UNSYNCED_SECONDS_MAX = 120;
  // If Kea has served for longer without this feeder, a missing lease may have been released.
  private static final long UNOBSERVED_SECONDS_MAX = 30;
  private static final int CLIENTS_MIN = 3;

  private final HaContext context;
  private final RecentGrants grants;
  private final KeaServerMonitor monitor;
  private final ClusterFeed feed;
  private final int pageLeases;
  private final long startNanos;
  private long checkedStart;
  // These grants are evidence. They stay in the file until the cluster has the hold.
  private List<Grant> reported = List.of();

  public LostGrantDetector(
      HaContext context,
      RecentGrants grants,
      KeaServerMonitor monitor,
      ClusterFeed feed,
      int pageLeases) {
    this.context = context;
    this.grants = grants;
    this.monitor = monitor;
    this.feed = feed;
    this.pageLeases = pageLeases;
    startNanos = context.scheduler().nanoTime();
  }

  /** Checks Kea after a poll, before anything else acts on its state. May block. */
  void check(PollResult poll) throws InterruptedException {
    if (!poll.incompleteReasons().isEmpty() || poll.toRead().isEmpty() || feed.awaitsHold()) {
      return;
    }
    grants.forget(reported);
    reported = List.of();
    long started = monitor.earliestStart();
    long now = context.keaClock().instant().getEpochSecond();
    if (Math.abs(started - checkedStart) <= KeaServerPoller.ROUNDING_SECONDS) {
      grants.forgetUntil(now - UNSYNCED_SECONDS_MAX);
      return;
    }
    try {
      List<Grant> last = grants.newestUntil(started + KeaServerPoller.ROUNDING_SECONDS);
      List<Grant> lost = findLost(poll, last, started, now);
      checkedStart = started;
      if (isEvidence(lost)) {
        feed.holdLostLeases(
            "Kea has restarted without at least %s that it had just reported, such as that of %s, as after a power cut"
                .formatted(Plural.of(lost.size(), "grant"), lost.get(0).lease()));
        reported = lost;
      } else {
        grants.forget(lost);
        grants.forgetUntil(now - UNSYNCED_SECONDS_MAX);
      }
    } catch (IOException e) {
      LOG.warn(
          "event=kea_grants_unreadable cannot ask Kea for its last grants before its restart: {};"
              + " until a retry succeeds, the feeder does not notice if Kea has lost them",
          e.getMessage());
    }
  }

  private static boolean isEvidence(List<Grant> lost) {
    return lost.stream().anyMatch(Grant::isInherited)
        || lost.stream().map(Grant::clientHash).distinct().count() >= CLIENTS_MIN;
  }

  private List<Grant> findLost(PollResult poll, List<Grant> newestFirst, long started, long now)
      throws IOException, InterruptedException {
    if (newestFirst.isEmpty()) {
      return List.of();
    }
    LeaseBatchReader found =
        new LeaseBatchReader(
            poll.toRead(),
            newestFirst.stream().map(Grant::lease).collect(Collectors.toSet()),
            pageLeases,
            context.relayVariables().get());
    long listenedSeconds =
        TimeUnit.NANOSECONDS.toSeconds(context.scheduler().nanoTime() - startNanos);
    boolean mayHaveMissedEnds =
        now - started - listenedSeconds > UNOBSERVED_SECONDS_MAX || hasBriefClients(newestFirst);
    List<Grant> lost = new ArrayList<>();
    // The CLT of the last row that Kea is known to have loaded. It then has all earlier rows too.
    long loaded = 0;
    for (Grant grant : newestFirst) {
      long cltt = newestCltt(found, grant);
      if (cltt >= grant.cltt()) {
        loaded =
            cltt < started - KeaServerPoller.ROUNDING_SECONDS ? Math.max(loaded, cltt) : loaded;
      } else if (loaded == 0
          && (cltt != 0 || !mayHaveMissedEnds)
          && grant.expiry() > now // Kea deletes expired leases
          && grants.contains(grant)) { // its end may have arrived during the lookup
        lost.add(grant);
      }
    }
    long lastLoaded = loaded;
    return lost.stream().filter(grant -> grant.cltt() >= lastLoaded).toList();
  }

  // A stopping Kea drops the updates that it has not sent. If some clients release soon after their
  // grants, those can be the releases of the last grants.
  private boolean hasBriefClients(List<Grant> newestFirst) {
    return newestFirst.stream().noneMatch(Grant::isInherited)
        && grants.lastEndedCltt() >= newestFirst.get(0).cltt() - UNSYNCED_SECONDS_MAX;
  }

  /** Returns 0 if no server has the lease. */
  private static long newestCltt(LeaseBatchReader found, Grant grant) {
    try {
      return found.get(grant.lease()).byServer().values().stream()
          .mapToLong(KeaLease::cltt)
          .max()
          .orElse(0);
    } catch (MalformedLeaseException e) {
      return Long.MAX_VALUE; // no evidence either way; the reconciliation reports the lease
    }
  }
}
