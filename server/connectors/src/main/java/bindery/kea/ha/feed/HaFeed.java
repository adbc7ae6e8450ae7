package bindery.kea.ha.feed;

import bindery.apiclient.ApiException;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederLifecycle;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.FeederRuntime;
import bindery.feeder.ItemTracker;
import bindery.feeder.SessionErrors;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.state.EpochFile;
import bindery.kea.ha.state.GapFile;
import bindery.kea.ha.state.HaContext;
import bindery.v1.Item;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the HA feeder's items to the current session, and limits how long callers wait for the
 * commit.
 *
 * <p>Queued items are kept until they are committed, even if a node fails. After a timeout or a
 * full window, it opens a gap and stops making callers wait until everything queued so far is
 * committed. Reconciliation items share the stream, at most {@value #SYNC_ITEMS_MAX} at a time, so
 * that they do not delay updates for long. Memory is bounded by the stream's window. Thread-safe.
 */
public final class HaFeed implements ClusterFeed, FeederLifecycle.Feeder, AutoCloseable {
  /** How long a stop waits for the items in flight. */
  public static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(HaFeed.class);
  private static final int SYNC_ITEMS_MAX = 1_000;
  private static final long POLL_MILLIS = 200;

  // Longer than an election or the failover from a frozen node. The queued updates are not lost
  // then, but they would be if this process ended.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final FeederRuntime runtime;
  private final Scheduler scheduler;
  private final ItemTracker items;
  private final HaOptions options;
  private final HaContext context;
  private final GapFile gapFile;
  private final Runnable onStopping;
  private final BackgroundRunner timer;

  @GuardedBy("this") private @Nullable FeedStream stream;

  // Numbers the streams: a resync is aborted when its stream ends.
  @GuardedBy("this") private long generation = 1;

  // The last stream that has ended because Kea has gone back; 0 if none.
  @GuardedBy("this") private long generationBeforeHold;

  @GuardedBy("this") private int syncItemsInFlight;

  @GuardedBy("this") private boolean isLagging;

  @GuardedBy("this") private long laggingThrough;

  /**
   * Creates the feed, for the runtime's lifecycle to run.
   *
   * @param onStopping ends the flow of new items, before a stop waits for those in flight
   */
  public HaFeed(
      FeederRuntime runtime,
      HaOptions options,
      HaContext context,
      GapFile gapFile,
      Runnable onStopping) {
    this.runtime = runtime;
    this.options = options;
    this.context = context;
    this.gapFile = gapFile;
    this.onStopping = onStopping;
    scheduler = runtime.scheduler();
    items = runtime.items();
    timer = scheduler.newRunner("kea-ha-timer");
    items.onProgress(this::onProgress);
  }

  /** Waits up to {@code ackWithin} for the first session. */
  public synchronized void awaitOpen() throws InterruptedException {
    long deadline = scheduler.nanoTime() + options.ackWithin().toNanos();
    while (stream == null && scheduler.nanoTime() - deadline < 0) {
      scheduler.await(this, POLL_MILLIS);
    }
  }

  @Override
  public synchronized CompletableFuture<DeliveryResult> submit(List<Item> updates) {
    PendingItems pending = new PendingItems(updates, /* needsFollowUps= */ false);
    for (int i = 0; i < updates.size(); i++) {
      if (stream == null || !items.offer(updates.get(i), pending.receiver(i))) {
        markLagging(
            "cannot queue a lease update because the feed to the cluster is disconnected or full");
        return CompletableFuture.completedFuture(DeliveryResult.of(DeliveryResult.State.NOT_TAKEN));
      }
    }
    return pending.delivery;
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
    laggingThrough = stream == null ? 0 : stream.nextSequence() - 1;
    isLagging = stream == null || items.hasInFlight();
    context.gaps().open(reason, scheduler.instant().minusMillis(queueAgeMillis()));
  }

  @GuardedBy("this") private long queueAgeMillis() {
    return stream == null ? 0 : stream.oldestAgeMillis();
  }

  private synchronized void onProgress() {
    if (isLagging && stream != null && items.ackedSequence() >= laggingThrough) {
      isLagging = false;
      LOG.info("event=kea_feed_acknowledges the cluster acknowledges lease updates again");
    }
    scheduler.signalAll(this);
  }

  @Override
  public synchronized boolean isLagging() {
    return isLagging || stream == null;
  }

  @Override
  public void holdLostLeases(String evidence) {
    runtime.lifecycle().holdLostLeases(evidence);
  }

  @Override
  public boolean awaitsHold() {
    return runtime.lifecycle().awaitsHold();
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
    PendingItems pending = new PendingItems(List.of(item), /* needsFollowUps= */ true);
    // The item counts until its callback has run, because a waiting caller then reads the rejects.
    var unused =
        pending
            .delivery
            .thenAccept(onResult)
            .whenComplete((done, error) -> onSyncItemDone(syncGeneration));
    synchronized (this) {
      continueSync(syncGeneration);
      while (syncItemsInFlight >= SYNC_ITEMS_MAX || !items.offer(item, pending.receiver(0))) {
        scheduler.await(this, POLL_MILLIS);
        continueSync(syncGeneration);
      }
      syncItemsInFlight++;
    }
  }

  private synchronized void onSyncItemDone(long syncGeneration) {
    if (syncGeneration == generation) {
      syncItemsInFlight--;
    }
  }

  @Override
  public synchronized void awaitSyncItems(long syncGeneration)
      throws SyncAbortedException, InterruptedException {
    continueSync(syncGeneration);
    while (syncItemsInFlight > 0) {
      scheduler.await(this, POLL_MILLIS);
      continueSync(syncGeneration);
    }
  }

  /** Sends the pending follow-ups, or throws if the stream of this generation has ended. */
  @GuardedBy("this") private void continueSync(long syncGeneration) throws SyncAbortedException {
    if (generation != syncGeneration) {
      throw new SyncAbortedException(
          "the feed stream to the cluster was closed during the reconciliation",
          syncGeneration == generationBeforeHold);
    }
    items.sendFollowUps();
  }

  @Override
  public long reserveEpoch(long minimum) {
    return new EpochFile(options.stateDirectory()).reserve(minimum);
  }

  @Override
  public void feed(FeedStream opened, boolean isResuming)
      throws ApiException, InterruptedException {
    LOG.info(
        "event=kea_feed_opened opened a feed session as {} on {}",
        opened.feeder(),
        opened.currentAddress());
    opened.reportLag(context.arrivalDelay()::millis);
    opened.paceBatches(context.commitWait()::waitsForCommit);
    boolean isForHold = false;
    try {
      submitUntilStopped(opened);
      onStopping.run();
      items.drain(DRAIN_TIMEOUT);
    } catch (ApiException e) {
      isForHold = SessionErrors.hasServerGoneBack(e);
      throw e;
    } finally {
      abandonStream(isForHold);
    }
  }

  private synchronized void submitUntilStopped(FeedStream opened)
      throws ApiException, InterruptedException {
    stream = opened;
    isLagging = false;
    // Send first, so that queries get no empty answers while a new source is only partly fed.
    var unused = items.trySend(BEGIN_SYNC);
    scheduler.signalAll(this);
    while (!runtime.stopSignal().isStopping()) {
      opened.throwIfFailed();
      if (!isLagging && queueAgeMillis() > STALL_TIMEOUT.toMillis()) {
        markUnacknowledged(STALL_TIMEOUT);
      }
      scheduler.await(this, POLL_MILLIS);
    }
  }

  private synchronized void abandonStream(boolean isForHold) {
    if (!runtime.stopSignal().isStopping() || items.hasInFlight()) {
      markLagging("the feed stream to the cluster was closed");
    }
    if (isForHold) {
      generationBeforeHold = generation;
    }
    stream = null;
    generation++;
    syncItemsInFlight = 0;
    scheduler.signalAll(this);
  }

  @Override
  public void onTakeover(FeederNameGuard.Takeover takeover) {
    gapFile.onTakeover(takeover.missingSince().orElseGet(scheduler::instant));
  }

  @Override
  public void onItemsLost(ApiException reason) {
    logBroken(reason);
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

  @Override
  public void close() {
    timer.close();
  }
}
