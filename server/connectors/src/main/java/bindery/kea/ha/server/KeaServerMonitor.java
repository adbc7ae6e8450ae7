package bindery.kea.ha.server;

import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.kea.ha.server.KeaServerPoller.ActiveServer;
import bindery.kea.ha.server.KeaServerPoller.PollResult;
import bindery.kea.ha.state.HaMetrics;
import bindery.kea.ha.state.KeaClock;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the Kea servers: logs changes in their availability and clock skew, updates the metrics,
 * and opens a gap when a change may have lost updates. Not thread-safe.
 */
public final class KeaServerMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(KeaServerMonitor.class);

  // The feeder's service starts before Kea's, and a pair needs time to synchronize.
  private static final Duration STARTUP_GRACE = Duration.ofMinutes(1);
  private static final Duration SKEW_WARNING_THRESHOLD = Duration.ofSeconds(5);

  private final Scheduler scheduler;
  private final Duration pollInterval;
  private final long startedNanos;
  private final KeaServerPoller poller;
  private final GapTracker gaps;
  private final HaMetrics metrics;
  private final KeaClock clock;

  private PollResult lastResult = PollResult.NONE;
  private Set<KeaServer> unreachable = Set.of(); // as last logged
  private long clockReadNanos;
  private boolean hasFoundServer;
  private boolean isSilent;
  private boolean isSkewLogged;

  public KeaServerMonitor(
      KeaServerPoller poller,
      GapTracker gaps,
      HaMetrics metrics,
      KeaClock clock,
      Scheduler scheduler,
      Duration pollInterval) {
    this.pollInterval = pollInterval;
    this.scheduler = scheduler;
    startedNanos = scheduler.nanoTime();
    this.poller = poller;
    this.gaps = gaps;
    this.metrics = metrics;
    this.clock = clock;
  }

  public Duration pollInterval() {
    return pollInterval;
  }

  public PollResult lastResult() {
    return lastResult;
  }

  /**
   * Returns the earliest start of the servers that the last poll would read, in seconds since 1970;
   * 0 if there is none.
   */
  public long earliestStart() {
    return poller.earliestStart(lastResult.toRead());
  }

  /**
   * Polls every server, blocking until all have responded or failed.
   *
   * @return whether something changed, so that a failed reconciliation may now succeed
   */
  public boolean poll() throws InterruptedException {
    lastResult = poller.poll();
    long skewMillis = clock.update(lastResult.clocks());
    clockReadNanos = scheduler.nanoTime();
    lastResult.changes().forEach(gaps::open);
    metrics.setUnreachableServers(lastResult.unreachable().size());
    boolean hasChanged = logUnreachableChange() || !lastResult.changes().isEmpty();
    ActiveServer active = lastResult.active();
    if (active != null) {
      onActiveServer(active, skewMillis);
      return hasChanged;
    }
    metrics.setKeaStatus(false, 0);
    if (!hasFoundServer && scheduler.nanoTime() - startedNanos < STARTUP_GRACE.toNanos()) {
      return hasChanged;
    }
    if (!isSilent) {
      LOG.warn(
          "event=kea_silent {} (until a Kea server is serving clients, no heartbeats"
              + " are sent to the cluster and reconciliation removes no leases); check Kea",
          String.join("; ", lastResult.inactiveReasons()));
    }
    isSilent = true;
    return hasChanged;
  }

  /** Keeps Kea's clock up to date during a reconciliation, which delays the polls. May block. */
  public void refreshClockIfDue() throws InterruptedException {
    if (scheduler.nanoTime() - clockReadNanos >= pollInterval.toNanos()) {
      var unused = clock.update(poller.readClocks(lastResult.toRead()));
      clockReadNanos = scheduler.nanoTime();
    }
  }

  private boolean logUnreachableChange() {
    Set<KeaServer> current = lastResult.unreachable().keySet();
    if (lastResult.active() == null || current.equals(unreachable)) {
      return false; // if no server is serving, that is logged instead
    }
    unreachable = Set.copyOf(current);
    if (current.isEmpty()) {
      LOG.info("event=kea_pair all Kea servers that may hold leases are reachable again");
    } else {
      LOG.warn(
          "event=kea_pair {}; an unreachable Kea server may hold leases that no other server has,"
              + " so reconciliation removes no leases until it responds (if it was shut down"
              + " permanently, remove its URL from --kea)",
          String.join("; ", lastResult.unreachable().values()));
    }
    return true;
  }

  private void onActiveServer(ActiveServer active, long skewMillis) {
    KeaServer kea = active.server();
    HaStatus status = active.status();
    if (isSilent) {
      LOG.info(
          "event=kea_answers {} is serving clients in HA state {}", kea.uri(), status.stateText());
    }
    isSilent = false;
    metrics.setKeaStatus(true, skewMillis / 1e3);
    boolean isSkewed = Math.abs(skewMillis) >= SKEW_WARNING_THRESHOLD.toMillis();
    if (isSkewed != isSkewLogged) {
      LOG.warn(
          "event=kea_clock_skew Kea's clock differs from this host's clock by {} ms; {}",
          skewMillis,
          isSkewed
              ? "lease times from Kea may be wrong by that much (positive: Kea is ahead);"
                  + " synchronize both clocks"
              : "the difference is acceptable again");
      isSkewLogged = isSkewed;
    }
    if (!hasFoundServer) {
      LOG.info(
          "event=kea_found {} is serving clients in HA state {}", kea.uri(), status.stateText());
    }
    hasFoundServer = true;
  }
}
