package bindery.kea.ha.feed;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.AckListener;
import bindery.feeder.AckListener.Committed;
import bindery.feeder.ArrivalDelay;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederLifecycle;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.SessionErrors;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.state.CommitWaitPolicy;
import bindery.kea.ha.state.GapTracker;
import bindery.kea.ha.state.HaContext;
import bindery.v1.Item;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the HA connector's items to the cluster over a feed stream that it reopens as needed, and
 * limits how long callers wait for the commit.
 *
 * <p>Queued items are kept until they are committed, even if a node fails. After a timeout or a
 * full window, it opens a gap and stops making callers wait until everything queued so far is
 * committed. Reconciliation items share the stream, at most {@value #SYNC_ITEMS_MAX} at a time, so
 * that they do not delay updates for long. Memory is bounded by the stream's window. Thread-safe.
 * Closing it leaves the server list open.
 */
public final class HaFeed implements ClusterFeed, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HaFeed.class);
  private static final int SYNC_ITEMS_MAX = 1_000;
  private static final long POLL_MILLIS = 200;

  public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(6);

  // Longer than an election or the failover from a frozen node. The queued updates are not lost
  // then, but they would be if this process ended.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final Scheduler scheduler;
  private final ServerList servers;
  private final HaOptions options;
  private final FeederLifecycle lifecycle;
  private final GapTracker gaps;
  private final ArrivalDelay arrivalDelay;
  private final CommitWaitPolicy commitWait;
  private final Runnable onRestored;
  private final Consumer<ApiException> onFatalError;
  private final Thread streamThread;
  private final BackgroundRunner timer;

  @GuardedBy("this") private @Nullable FeedStream stream;

  @GuardedBy("this") private final Deque<PendingItems> pending = new ArrayDeque<>();

  // Resync items whose acknowledgement was lost and that still need a probe.
  @GuardedBy("this") private final Deque<PendingItems> awaitingProbe = new ArrayDeque<>();

  // Numbers the streams: a resync is aborted when its stream ends.
  @GuardedBy("this") private long generation;

  // The last stream that has ended because Kea has gone back; 0 if none.
  @GuardedBy("this") private long generationBeforeHold;

  @GuardedBy("this") private int syncItemsInFlight;

  @GuardedBy("this") private boolean isLagging;

  @GuardedBy("this") private long laggingThrough;

  @GuardedBy("this") private long revision;

  @GuardedBy("this") private boolean closed;

  @GuardedBy("this") private boolean isStreamThreadRunning;

  /**
   * Creates the feed without starting it.
   *
   * @param onRestored called when the cluster has lost its data, or another feeder may have
   *     overwritten it
   * @param onFatalError called once if this feeder is refused or fenced permanently, or its thread
   *     dies
   */
  public HaFeed(
      ServerList servers,
      HaOptions options,
      FeederLifecycle lifecycle,
      HaContext context,
      Runnable onRestored,
      Consumer<ApiException> onFatalError) {
    this.servers = servers;
    this.options = options;
    this.lifecycle = lifecycle;
    scheduler = context.scheduler();
    gaps = context.gaps();
    arrivalDelay = context.arrivalDelay();
    commitWait = context.commitWait();
    this.onRestored = onRestored;
    this.onFatalError = onFatalError;
    timer = scheduler.newRunner("kea-ha-timer");
    streamThread = scheduler.newThread("kea-ha-feed", this::runStreams);
    streamThread.setUncaughtExceptionHandler((thread, error) -> onThreadDied(error));
  }

  public synchronized void start() {
    isStreamThreadRunning = true;
    streamThread.start();
  }

  public synchronized void awaitOpen() {
    long deadline = scheduler.nanoTime() + options.ackWithin().toNanos();
    try {
      while (stream == null && scheduler.nanoTime() - deadline < 0) {
        scheduler.await(this, POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized boolean trySend(Item item) {
    return offer(List.of(item), false) != null;
  }

  @Override
  public synchronized CompletableFuture<DeliveryResult> submit(List<Item> items) {
    PendingItems entry = offer(items, false);
    if (entry == null) {
      markLagging(
          "cannot queue a lease update because the feed to the cluster is disconnected or full");
      return CompletableFuture.completedFuture(DeliveryResult.of(DeliveryResult.State.NOT_TAKEN));
    }
    return entry.delivery;
  }

  @Override
  public synchronized CompletableFuture<DeliveryResult> limitWait(
      CompletableFuture<DeliveryResult> delivery) {
    CompletableFuture<DeliveryResult> limited = delivery.copy();
    if (isLagging()) {
      limited.complete(DeliveryResult.of(DeliveryResult.State.LATE));
    } else {
      Future<?> timeout =
          timer.schedule("commit-timeout", options.ackWithin(), () -> expire(limited));
      var unused = limited.thenRun(() -> timeout.cancel(false));
    }
    return limited;
  }

  private void expire(CompletableFuture<DeliveryResult> limited) {
    synchronized (this) {
      if (!limited.isDone()) {
        markUnacknowledged(options.ackWithin());
      }
    }
    limited.complete(DeliveryResult.of(DeliveryResult.State.LATE));
  }

  @GuardedBy("this") private void markUnacknowledged(Duration timeout) {
    markLagging(
        "the cluster did not acknowledge a lease update within " + timeout.toMillis() + " ms");
  }

  @GuardedBy("this") private void markLagging(String reason) {
    // Nothing would end the lag if the acknowledgement has just arrived.
    isLagging = stream == null || !pending.isEmpty();
    laggingThrough = stream == null ? 0 : stream.nextSequence() - 1;
    gaps.open(reason, scheduler.instant().minusMillis(queueAgeMillis()));
  }

  @GuardedBy("this") private long queueAgeMillis() {
    return stream == null ? 0 : stream.oldestAgeMillis();
  }

  /** Returns the age of the updates that are being committed, counted from Kea's grant. */
  public synchronized long lagMillis() {
    return arrivalDelay.millis() + queueAgeMillis();
  }

  // Returns null unless all items were queued.
  @GuardedBy("this") private @Nullable PendingItems offer(List<Item> items, boolean isSyncItem) {
    FeedStream current = stream;
    if (current == null) {
      return null;
    }
    long first = current.nextSequence();
    long queued = 0;
    try {
      for (Item item : items) {
        OptionalLong sequence = current.offer(item);
        if (sequence.isEmpty()) {
          break;
        }
        queued++;
      }
    } catch (ApiException e) {
      // the stream thread handles the failure
      LOG.debug(
          "event=kea_feed_over {}; cannot queue lease updates, because the feed session"
              + " has failed",
          e.getMessage());
    }
    PendingItems entry = new PendingItems(items, first, first + queued - 1, isSyncItem);
    if (queued > 0) {
      pending.add(entry);
    } else if (items.isEmpty()) {
      entry.delivery.complete(DeliveryResult.of(DeliveryResult.State.COMMITTED));
    }
    if (queued == items.size()) {
      return entry;
    }
    entry.delivery.complete(
        DeliveryResult.of(DeliveryResult.State.NOT_TAKEN)); // even if some were queued
    return null;
  }

  @Override
  public synchronized boolean isLagging() {
    return isLagging || stream == null;
  }

  @Override
  public void holdLostLeases(String evidence) {
    lifecycle.holdLostLeases(evidence);
  }

  @Override
  public boolean awaitsHold() {
    return lifecycle.awaitsHold();
  }

  /** Returns the revision of the last acknowledgement. */
  public synchronized long revision() {
    return revision;
  }

  @Override
  public synchronized long awaitStream() throws InterruptedException {
    while (stream == null || isLagging) {
      scheduler.await(this, POLL_MILLIS);
    }
    return generation;
  }

  @Override
  public void putSyncItem(long syncGeneration, Item item, Consumer<DeliveryResult> onResult)
      throws SyncAbortedException, InterruptedException {
    PendingItems entry = null;
    synchronized (this) {
      while (entry == null) {
        checkGeneration(syncGeneration);
        sendProbes();
        entry = syncItemsInFlight < SYNC_ITEMS_MAX ? offer(List.of(item), true) : null;
        if (entry == null) {
          scheduler.await(this, POLL_MILLIS);
        }
      }
      syncItemsInFlight++;
    }
    var unused = entry.delivery.whenComplete((result, failure) -> onResult.accept(result));
  }

  @Override
  public synchronized void awaitSyncItems(long syncGeneration)
      throws SyncAbortedException, InterruptedException {
    while (syncItemsInFlight > 0) {
      checkGeneration(syncGeneration);
      sendProbes();
      scheduler.await(this, POLL_MILLIS);
    }
    checkGeneration(syncGeneration);
  }

  // The probe's result completes the original item; together they count as one resync item.
  @GuardedBy("this") private void sendProbes() {
    while (!awaitingProbe.isEmpty()) {
      PendingItems original = awaitingProbe.element();
      PendingItems probe = offer(List.of(original.probe().orElseThrow()), true);
      if (probe == null) {
        return; // window full; the waiting caller retries
      }
      awaitingProbe.remove();
      var unused = probe.delivery.thenAccept(original.delivery::complete);
    }
  }

  @GuardedBy("this") private void checkGeneration(long syncGeneration) throws SyncAbortedException {
    if (closed || generation != syncGeneration || stream == null) {
      throw new SyncAbortedException(
          "the feed stream to the cluster was closed during the reconciliation",
          !closed && syncGeneration == generationBeforeHold);
    }
  }

  private void onCommitted(long streamGeneration, Committed items) {
    List<PendingItems> done = new ArrayList<>();
    int doneSyncItems = 0;
    synchronized (this) {
      if (streamGeneration != generation) {
        return; // from an old stream, whose sequences no longer apply
      }
      revision = items.revision();
      PendingItems.assignResults(pending, items.results());
      while (!pending.isEmpty() && pending.element().lastSequence <= items.throughSequence()) {
        PendingItems entry = pending.remove();
        if (entry.probe().isPresent()) {
          awaitingProbe.add(entry);
          continue;
        }
        doneSyncItems += entry.isSyncItem ? 1 : 0;
        done.add(entry);
      }
      if (isLagging && items.throughSequence() >= laggingThrough) {
        isLagging = false;
        LOG.info("event=kea_feed_acknowledges the cluster acknowledges lease updates again");
      }
      scheduler.signalAll(this);
    }
    done.forEach(PendingItems::completeAsCommitted);
    synchronized (this) {
      // Only after the callbacks: a waiting caller then counts the rejects.
      syncItemsInFlight -= streamGeneration == generation ? doneSyncItems : 0;
      scheduler.signalAll(this);
    }
  }

  private void runStreams() {
    try {
      lifecycle.run(new Sessions(), OptionalLong.empty());
    } catch (ApiException e) {
      onFatalError.accept(e);
    } catch (IOException e) {
      onThreadDied(e);
    } catch (InterruptedException e) {
      if (!isClosed()) {
        onThreadDied(e);
      }
    } finally {
      onThreadEnding();
    }
  }

  private synchronized void onThreadEnding() {
    isStreamThreadRunning = false;
    scheduler.signalAll(this);
  }

  // Otherwise the connector would keep acknowledging Kea's updates, and feed none.
  private void onThreadDied(Throwable error) {
    onFatalError.accept(
        new ApiException(
            ApiException.Kind.OTHER,
            "internal error in the feeding thread (report a bug): " + error,
            error));
    LOG.error(
        "event=kea_feed_died the feeding thread has died, so the feeder stops; report a bug",
        error);
  }

  /** Makes each session of the lifecycle the stream that updates are submitted to. */
  private final class Sessions implements FeederLifecycle.Feeder {
    @Override
    public boolean isStopping() {
      return isClosed();
    }

    @Override
    public long reserveEpoch(long minimum) {
      return gaps.nextEpoch(minimum - 1);
    }

    @Override
    public AckListener beforeSession(boolean isResuming) {
      long streamGeneration = nextGeneration();
      return new AckListener() {
        @Override
        public void committed(Committed items) {
          onCommitted(streamGeneration, items);
        }

        @Override
        public void failed() {
          wakeStreamThread();
        }
      };
    }

    @Override
    public void feed(FeedStream opened, boolean isResuming)
        throws ApiException, InterruptedException {
      try {
        runStream(opened);
      } catch (ApiException e) {
        if (SessionErrors.hasServerGoneBack(e)) {
          onEndedForHold();
        }
        throw e;
      } finally {
        abandon();
      }
    }

    @Override
    public void onTakeover(FeederNameGuard.Takeover takeover) {
      gaps.onTakeover(takeover.missingSince());
      onRestored.run();
    }

    @Override
    public void onItemsLost(ApiException reason) {
      logBroken(reason);
      onRestored.run();
    }

    // Never give up on the cluster, because Kea keeps serving.
    @Override
    public void onFailure(ApiException failure) throws InterruptedException {
      logBroken(failure);
      scheduler.sleep(Duration.ofMillis(POLL_MILLIS));
    }

    @Override
    public void onEpochRaised(FeederLifecycle.EpochConflict reason, ApiException refusal) {
      LOG.info("event=kea_epoch_raised {}; using a higher epoch", reason.description());
    }

    private static void logBroken(ApiException reason) {
      LOG.warn(
          "event=kea_feed_broken {}; the feed session to the cluster failed;"
              + " reconnecting, and then reconciling with Kea; check the cluster if this"
              + " repeats",
          reason.getMessage());
    }
  }

  private void runStream(FeedStream opened) throws ApiException, InterruptedException {
    LOG.info(
        "event=kea_feed_opened opened a feed session as {} on {}",
        opened.feeder(),
        servers.currentAddress());
    opened.reportLag(arrivalDelay::millis);
    opened.paceBatches(commitWait::waitsForCommit);
    synchronized (this) {
      stream = opened;
      isLagging = false;
      // Send first, so that queries get no empty answers while a new source is only partly fed.
      var unused = offer(List.of(BEGIN_SYNC), false);
      scheduler.signalAll(this);
      while (!closed) {
        opened.throwIfFailed();
        if (!isLagging && queueAgeMillis() > STALL_TIMEOUT.toMillis()) {
          markUnacknowledged(STALL_TIMEOUT);
        }
        scheduler.await(this, POLL_MILLIS);
      }
    }
  }

  private synchronized void wakeStreamThread() {
    scheduler.signalAll(this);
  }

  private synchronized void onEndedForHold() {
    generationBeforeHold = generation;
  }

  private synchronized long nextGeneration() {
    return ++generation;
  }

  private void abandon() {
    List<PendingItems> abandoned;
    synchronized (this) {
      if (stream != null && (!closed || !pending.isEmpty())) {
        markLagging("the feed stream to the cluster was closed");
      }
      stream = null;
      generation++; // ignore late acknowledgements
      syncItemsInFlight = 0;
      abandoned = new ArrayList<>(pending);
      abandoned.addAll(awaitingProbe);
      pending.clear();
      awaitingProbe.clear();
      scheduler.signalAll(this);
    }
    abandoned.forEach(
        entry -> entry.delivery.complete(DeliveryResult.of(DeliveryResult.State.LATE)));
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Waits for items in flight and closes the session, within {@link #CLOSE_TIMEOUT}. */
  @Override
  public void close() {
    long deadline = scheduler.nanoTime() + CLOSE_TIMEOUT.toNanos() / 2;
    try {
      synchronized (this) {
        while (!pending.isEmpty() && scheduler.nanoTime() - deadline < 0) {
          scheduler.await(this, POLL_MILLIS);
        }
        closed = true;
        if (stream == null) {
          streamThread.interrupt(); // it may be waiting for a reachable node
        }
        scheduler.signalAll(this);
        awaitStreamThread();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    streamThread.interrupt();
    timer.close();
  }

  @GuardedBy("this") private void awaitStreamThread() throws InterruptedException {
    long deadline = scheduler.nanoTime() + CLOSE_TIMEOUT.toNanos() / 2;
    long leftMillis = CLOSE_TIMEOUT.toMillis() / 2;
    while (isStreamThreadRunning && leftMillis > 0) {
      scheduler.await(this, leftMillis);
      leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline - scheduler.nanoTime());
    }
  }
}
