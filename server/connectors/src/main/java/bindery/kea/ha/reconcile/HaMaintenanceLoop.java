package bindery.kea.ha.reconcile;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.feeder.HeartbeatSender;
import bindery.feeder.ResyncState;
import bindery.kea.ha.feed.ClusterFeed;
import bindery.kea.ha.server.KeaServerMonitor;
import bindery.kea.ha.server.KeaServerPoller.PollResult;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.UnreportedLeaseDetector;
import bindery.util.Backoff;
import bindery.v1.Alive;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the HA feeder's periodic work on one thread: polls the Kea servers every ten seconds, and
 * starts heartbeats, corrections and reconciliations when they are due or requested. Closing
 * interrupts the thread without waiting for it.
 */
public final class HaMaintenanceLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HaMaintenanceLoop.class);
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration RETRY_DELAY_MIN = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY_MAX = Duration.ofMinutes(2);
  // Kea serves no clients while it reads a page, so scans take at most a fifth of the time.
  static final int PAUSE_FACTOR = 4;
  private static final Duration COMMIT_ALLOWANCE = Duration.ofSeconds(5);
  // Allows for an update that Kea has not sent yet.
  private static final Duration CONFIRMATION_MARGIN = Duration.ofMillis(500);

  private static final long NONE = -1;

  private final Scheduler scheduler;
  private final KeaServerMonitor monitor;
  private final HaContext context;
  private final UnreportedLeaseDetector unreported;
  private final LeaseCorrector corrector;
  private final KeaReconciler reconciler;
  private final LostGrantDetector lostGrants;
  private final GapTracker gaps;
  private final ClusterFeed feed;
  private final Duration reconcileEvery;
  private final BooleanSupplier isReady;
  private final BackgroundRunner runner;
  private final BacklogFollowUp followUp = new BacklogFollowUp();
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final AtomicBoolean isPollRequested = new AtomicBoolean();

  private @Nullable Long lastPollNanos;
  private @Nullable Long lastHeartbeatNanos;
  private Duration heartbeatInterval = Duration.ZERO;
  private @Nullable Long lastSuccessNanos;
  private @Nullable Long lastAttemptEndNanos;
  private Duration minimumPause = Duration.ZERO;
  // The gap's cause count when a reconciliation failed in a way that an early retry cannot fix.
  private long stalledCauseCount = NONE;
  private Duration retryDelay = RETRY_DELAY_MIN;

  /**
   * Creates the loop without starting it.
   *
   * @param reconcileEvery the retry delay when an earlier retry cannot help
   * @param isReady whether leases may be fed yet
   */
  public HaMaintenanceLoop(
      HaContext context,
      KeaServerMonitor monitor,
      UnreportedLeaseDetector unreported,
      LeaseCorrector corrector,
      KeaReconciler reconciler,
      LostGrantDetector lostGrants,
      ClusterFeed feed,
      Duration reconcileEvery,
      BooleanSupplier isReady) {
    this.context = context;
    scheduler = context.scheduler();
    runner = scheduler.newRunner("kea-watch", 1, HaMaintenanceLoop::logFailure);
    this.monitor = monitor;
    this.unreported = unreported;
    this.corrector = corrector;
    this.reconciler = reconciler;
    this.lostGrants = lostGrants;
    gaps = context.gaps();
    this.feed = feed;
    this.reconcileEvery = reconcileEvery;
    this.isReady = isReady;
  }

  public void start() {
    runner.repeat("kea-maintenance", Duration.ZERO, TICK, this::run);
  }

  /**
   * Makes a reconciliation start without the usual pauses, once Kea and the cluster respond. If one
   * is running, another follows it. Thread-safe.
   */
  public void requestReconciliation() {
    isPollRequested.set(true); // Kea may have just been started
    isRequested.set(true);
  }

  /** Describes when the next reconciliation runs. Thread-safe. */
  public String describeNext() {
    if (context.coverage().resyncs().isRunning()) {
      return "running";
    }
    if (isRequested.get()) {
      return "requested; starts once Kea and the cluster respond";
    }
    return gaps.currentGap().isPresent()
        ? "pending, because of the gap"
        : reconciler.interval().toSeconds() + " s after the last complete one";
  }

  private void run() throws InterruptedException {
    try {
      tick();
    } catch (RuntimeException | Error e) {
      gaps.open("internal error (report a bug with the feeder's log): " + e);
      throw e;
    }
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.error(
        "event=kea_watch_failed {}; internal error while monitoring or reconciling with"
            + " Kea; the feeder continues and will reconcile all leases; this is a bug,"
            + " please report it",
        summary,
        failure);
  }

  /** Does the work that is due. A simulation calls this instead of {@link #start}. */
  public void tick() throws InterruptedException {
    boolean wasRequested = isRequested.get(); // read first, so that the poll follows the request
    Instant pollTime = context.keaClock().instant();
    boolean polls =
        isPollRequested.getAndSet(false) || isDue(lastPollNanos, monitor.pollInterval());
    if (polls) {
      lastPollNanos = scheduler.nanoTime();
      if (monitor.poll()) {
        retryDelay = RETRY_DELAY_MIN;
        stalledCauseCount = NONE;
      }
      lostGrants.check(monitor.lastResult());
    }
    PollResult pollResult = monitor.lastResult();
    if (pollResult.toRead().isEmpty() || feed.awaitsHold() || feed.isLagging()) {
      return;
    }
    if (pollResult.active() != null) {
      sendHeartbeatIfDue(polls);
    }
    corrector.run(pollResult);
    if (polls && pollResult.incompleteReasons().isEmpty()) {
      confirm(pollTime);
    }
    boolean isNeeded =
        gaps.currentGap().isPresent() || isDue(lastSuccessNanos, reconciler.interval());
    // If leases were refused or a server is unreachable, retrying early is useless until something
    // changes.
    Duration delay = gaps.causeCount() == stalledCauseCount ? reconcileEvery : retryDelay;
    boolean isScheduled =
        isNeeded && isDue(lastAttemptEndNanos, minimumPause) && isDue(lastAttemptEndNanos, delay);
    boolean followsBacklog = followUp.isDue(gaps.timeSinceLastCause());
    if ((wasRequested || isScheduled || followsBacklog) && isReady.getAsBoolean()) {
      if (followsBacklog) {
        followUp.onStarted();
      }
      if (!reconcile(pollResult)) {
        // Nothing has failed, so the pause before a retry would only delay the hold.
        var unusedGeneration = feed.awaitStream();
        var unused = reconcile(pollResult);
      }
    }
  }

  // Each poll sends one too, because its batch carries the clock that the poll has read.
  private void sendHeartbeatIfDue(boolean isAfterPoll) throws InterruptedException {
    HeartbeatSender heartbeats = context.coverage().heartbeats();
    Alive.Builder content = Alive.newBuilder().setUnreported(unreported.hasUnreportedLeases());
    gaps.currentGap().ifPresent(gap -> content.setMissingSince(gap.sinceSeconds()));
    boolean isDue = isDue(lastHeartbeatNanos, heartbeatInterval);
    if (isDue) {
      lastHeartbeatNanos = scheduler.nanoTime();
      heartbeatInterval = heartbeats.fetchInterval();
    }
    if (isDue || isAfterPoll) {
      heartbeats.request();
    }
    var unused = heartbeats.sendIfDue(content.build());
  }

  /** Confirms the time before a poll that has reached every server, and found no change. */
  private void confirm(Instant pollTime) {
    stopConfirmingIfUnreported();
    Duration margin = CONFIRMATION_MARGIN.plusMillis(context.arrivalDelay().millis());
    var unused = context.coverage().confirmations().confirm(pollTime, margin);
  }

  private void stopConfirmingIfUnreported() {
    if (unreported.hasUnreportedLeases()) {
      context.coverage().confirmations().stop();
    }
  }

  private boolean isDue(@Nullable Long lastNanos, Duration interval) {
    return lastNanos == null || scheduler.nanoTime() - lastNanos >= interval.toNanos();
  }

  /** Returns false if the reconciliation was ended so that the next one can start a hold. */
  private boolean reconcile(PollResult pollResult) throws InterruptedException {
    long startNanos = scheduler.nanoTime();
    long causeCount = gaps.causeCount();
    Optional<KeaReconciler.Outcome> outcome = Optional.empty();
    long now;
    ResyncState resyncs = context.coverage().resyncs();
    resyncs.begin();
    try {
      // A request usually follows an administrator's commands, for which Kea sends no updates.
      boolean mayLackUpdates = isRequested.getAndSet(false) || gaps.currentGap().isPresent();
      outcome = reconciler.run(pollResult, mayLackUpdates);
    } finally {
      stopConfirmingIfUnreported();
      resyncs.end(
          outcome.equals(Optional.of(KeaReconciler.Outcome.WHOLE)), context.keaClock().instant());
      now = scheduler.nanoTime();
      lastAttemptEndNanos = now;
      // An outage of the cluster prolongs a reconciliation without any load on Kea, and the next
      // one is then urgent.
      Duration withoutOutage = reconciler.readTime().multipliedBy(2).plus(COMMIT_ALLOWANCE);
      minimumPause =
          Duration.ofNanos(Math.min(now - startNanos, withoutOutage.toNanos()))
              .multipliedBy(PAUSE_FACTOR);
    }
    if (outcome.isEmpty()) {
      return false;
    }
    switch (outcome.get()) {
      case WHOLE -> {
        followUp.onReconciled(gaps.currentGap().isPresent());
        lastSuccessNanos = now;
        retryDelay = RETRY_DELAY_MIN;
      }
      case REFUSED -> {
        stalledCauseCount = causeCount;
        retryDelay = RETRY_DELAY_MIN;
      }
      case INCOMPLETE, BROKEN_OFF -> {
        lastPollNanos = null; // poll now: a server may have stopped
        if (gaps.currentGap().isEmpty()) {
          gaps.open("a reconciliation with Kea did not complete");
          causeCount++;
        }
        stalledCauseCount = pollResult.incompleteReasons().isEmpty() ? NONE : causeCount;
        retryDelay = Backoff.longer(retryDelay, RETRY_DELAY_MAX);
      }
    }
    return true;
  }

  @Override
  public void close() {
    runner.close();
  }
}
