package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.AckListener.Committed;
import bindery.model.HostPort;
import bindery.model.UpdateLimits;
import bindery.v1.Ack;
import bindery.v1.Batch;
import bindery.v1.CheckFeederResponse;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Item;
import bindery.v1.Open;
import bindery.v1.Opened;
import bindery.v1.Ping;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a feeder's numbered items to the cluster exactly once, failing over between nodes.
 *
 * <p>Items are sent in batches and kept until acknowledged. After a lost connection, unacknowledged
 * items are resent to the next server with the same sequence numbers. Fencing and PERMISSION_DENIED
 * are permanent failures. After UNAUTHENTICATED the stream reconnects with the current certificate
 * files, unless it is a one-time feeder that never had a session. Memory is bounded by the window
 * in {@link FeedOptions}.
 *
 * <p>{@link #put}, {@link #flush} and {@link #close} are thread-safe; sequence numbers follow the
 * order of the calls to {@link #put}. The caller closes the stream, which leaves the server list
 * open.
 */
public final class FeedStream implements ItemStream, AutoCloseable {
  public static final int ITEM_BYTES_MAX = UpdateLimits.BATCH_OF_ONE_BYTES_MAX - (1 << 10);

  private static final Logger LOG = LoggerFactory.getLogger(FeedStream.class);
  // Retries are logged only above this deadline; below it, the caller soon gets the reason as an
  // exception.
  private static final Duration RETRY_WARNING_THRESHOLD = Duration.ofHours(1);
  private static final long TICK_MILLIS = 200;
  private static final Duration PING_INTERVAL = Duration.ofSeconds(1);
  private static final long BACKLOG_MILLIS_MIN = 1_000;
  // The cluster takes a feeder for stopped if it gets no clock sample for several such intervals.
  private static final Duration CLOCK_SAMPLE_INTERVAL = Duration.ofSeconds(20);

  private final Scheduler scheduler;
  private final ServerList servers;
  private final FeederId feeder;
  private final FeedOptions options;
  private final AckListener listener;
  private final FeedCall.Listener callbacks = new Callbacks();
  private final BackgroundRunner timer;

  // Held while calling the listener, to keep the calls in order. Acquired before the monitor.
  private final ReentrantLock deliveryLock = new ReentrantLock();

  @GuardedBy("this") private @Nullable FeedOutbox outbox; // null until the first session opens

  @GuardedBy("this") private @Nullable FeedCall call;

  @GuardedBy("this") private @Nullable Opened opened;

  @GuardedBy("this") private @Nullable ApiException failure;

  @GuardedBy("this") private boolean closed;

  @GuardedBy("this") private boolean hasUnconfirmedOpen; // an open request may still be committed

  @GuardedBy("this") private int flushers;

  @GuardedBy("this") private long deliveredThrough;

  @GuardedBy("this") private final FeedRetryPolicy retryPolicy;

  @GuardedBy("this") private Supplier<OptionalDouble> syncShare = OptionalDouble::empty;

  @GuardedBy("this") private @Nullable LongSupplier arrivalDelayMillis;

  @GuardedBy("this") private @Nullable BatchPacer pacer;

  @GuardedBy("this") private boolean isSendScheduled;

  @GuardedBy("this") private long clockSampleNanos;

  private FeedStream(
      ServerList servers, FeederId feeder, FeedOptions options, AckListener listener) {
    this.servers = servers;
    this.feeder = feeder;
    this.options = options;
    this.listener = listener;
    scheduler = options.scheduler();
    timer = scheduler.newRunner("feed-stream", 1, this::onTaskFailed);
    clockSampleNanos = scheduler.nanoTime();
    retryPolicy = new FeedRetryPolicy(options, servers.addresses().size());
  }

  /**
   * Opens a session on the first server that grants one.
   *
   * @throws ApiException {@code UNREACHABLE} if none does within {@code giveUpAfter}, {@code
   *     FENCED} if the cluster has a higher epoch or the name is in use, {@code REFUSED} if the
   *     name or epoch is invalid
   */
  public static FeedStream open(
      ServerList servers, FeederId feeder, FeedOptions options, AckListener listener)
      throws ApiException, InterruptedException {
    FeedStream stream = new FeedStream(servers, feeder, options, listener);
    try {
      stream.begin();
      return stream;
    } catch (ApiException | InterruptedException | RuntimeException e) {
      stream.close();
      throw e;
    }
  }

  private void begin() throws ApiException, InterruptedException {
    connect();
    Duration tick = Duration.ofMillis(TICK_MILLIS);
    timer.repeat("feed-timeout", tick, tick, this::checkTimeout);
    timer.repeat("feed-ping", PING_INTERVAL, PING_INTERVAL, this::ping);
    Set<HostPort> probed = new HashSet<>();
    Set<HostPort> wrongPorts = new HashSet<>();
    Optional<FeedCall> unanswered = awaitSession();
    while (unanswered.isPresent()) {
      FeedCall call = unanswered.get();
      // Probe outside the monitor: it may take a second.
      if (probed.add(call.server().address())) {
        Optional<String> diagnosis = servers.diagnoseWrongPort(call.server());
        diagnosis.ifPresent(
            text -> {
              wrongPorts.add(call.server().address());
              leaveWrongPort(call, text, wrongPorts.size() == servers.addresses().size());
            });
      }
      unanswered = awaitSession();
    }
  }

  /**
   * Waits for the first session. Returns early with the current call if that stays unanswered for a
   * while.
   */
  private synchronized Optional<FeedCall> awaitSession() throws ApiException, InterruptedException {
    FeedCall watched = call;
    long sinceNanos = scheduler.nanoTime();
    while (outbox == null) {
      throwIfFailed();
      if (watched != null
          && watched == call
          && scheduler.nanoTime() - sinceNanos > ServerList.PROBE_DELAY.toNanos()) {
        return Optional.of(watched);
      }
      if (watched != call || (watched != null && isResolving(watched))) {
        watched = call;
        sinceNanos = scheduler.nanoTime();
      }
      scheduler.await(this, TICK_MILLIS);
    }
    return Optional.empty();
  }

  /** Fails over to the next server, or fails the stream if no address is a node's API port. */
  private synchronized void leaveWrongPort(FeedCall from, String text, boolean isLast) {
    if (isLast) {
      fail(new ApiException(Kind.UNREACHABLE, from.server().address() + ": " + text));
    } else if (from == call) {
      from.cancel(text);
      onCallFailed(from, Status.UNAVAILABLE.withDescription(text));
    }
  }

  /** Returns the node that the stream uses, or tries to reach. */
  public HostPort currentAddress() {
    return servers.currentAddress();
  }

  public FeederId feeder() {
    return feeder;
  }

  public synchronized Opened opened() {
    if (opened == null) {
      throw new IllegalStateException("the feed stream was never opened");
    }
    return opened;
  }

  @Override
  public synchronized void reportSyncProgress(Supplier<OptionalDouble> share) {
    syncShare = share;
  }

  @Override
  public synchronized long lagMillis() {
    return (arrivalDelayMillis == null ? 0 : arrivalDelayMillis.getAsLong()) + oldestAgeMillis();
  }

  /**
   * Reports the feeder's lag with each batch from now on.
   *
   * @param delayMillis returns how long the server's updates take to reach this stream; called from
   *     any thread, and must not block
   */
  public synchronized void reportLag(LongSupplier delayMillis) {
    arrivalDelayMillis = delayMillis;
  }

  /**
   * Collects a steady flow of items into fewer batches from now on; see {@link BatchPacer}.
   *
   * @param isCommitAwaited whether the items' writers wait for the acknowledgement; must not block
   */
  public synchronized void paceBatches(BooleanSupplier isCommitAwaited) {
    pacer = new BatchPacer(isCommitAwaited, scheduler.nanoTime());
  }

  /** Returns how long the oldest item has waited for its acknowledgement; 0 if there is none. */
  public synchronized long oldestAgeMillis() {
    return outbox().oldestAgeMillis();
  }

  /** Returns whether the source's clock should be sent again. Any item sends it. */
  public synchronized boolean isClockSampleDue(long nowNanos) {
    return nowNanos - clockSampleNanos >= CLOCK_SAMPLE_INTERVAL.toNanos();
  }

  public synchronized long nextSequence() {
    return outbox().nextSequence();
  }

  /**
   * Queues an item, blocking while the window is full. The cluster validates it and reports errors
   * in the acknowledgement.
   *
   * @return its sequence number
   * @throws ApiException if the stream has failed permanently; unacknowledged items may or may not
   *     be stored
   * @throws IllegalArgumentException if the item exceeds {@link #ITEM_BYTES_MAX}; the stream stays
   *     usable
   */
  public synchronized long put(Item item) throws ApiException, InterruptedException {
    OptionalLong sequence = offer(item);
    while (sequence.isEmpty()) {
      scheduler.await(this, TICK_MILLIS);
      sequence = offer(item);
    }
    return sequence.getAsLong();
  }

  @Override
  public synchronized OptionalLong offer(Item item) throws ApiException {
    int size = FeedOutbox.sizeOf(item);
    throwIfFailed();
    if (!hasCapacity(size)) {
      return OptionalLong.empty();
    }
    options.onQueued().accept(item);
    if (pacer != null) {
      pacer.recordItem(item, scheduler.nanoTime());
    }
    long sequence = outbox().put(item);
    sendPending();
    return OptionalLong.of(sequence);
  }

  /**
   * Waits until all queued items are acknowledged and the listener has been called. The stream
   * stays usable.
   *
   * @throws ApiException if the stream has failed permanently
   */
  public synchronized void flush() throws ApiException, InterruptedException {
    long through = outbox().nextSequence() - 1;
    flushers++;
    try {
      sendPending();
      while (deliveredThrough < through) {
        throwIfFailed();
        scheduler.await(this, TICK_MILLIS);
      }
    } finally {
      flushers--;
    }
  }

  /** Closes the session. Unacknowledged items may or may not be stored. */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      if (call != null) {
        if (outbox != null && outbox.isEmpty()) {
          call.complete();
        } else {
          call.cancel("the feeder closed its stream");
        }
      }
      scheduler.signalAll(this);
    }
    timer.close();
  }

  @GuardedBy("this") private boolean hasCapacity(int size) {
    FeedOutbox buffer = outbox();
    return buffer.isEmpty()
        || (buffer.itemCount() < options.windowItems()
            && buffer.bytes() + size <= options.windowBytes());
  }

  @GuardedBy("this") private FeedOutbox outbox() {
    if (outbox == null) {
      throw new IllegalStateException("the feed stream was never opened");
    }
    return outbox;
  }

  /** Throws if the stream has failed permanently or is closed. */
  public synchronized void throwIfFailed() throws ApiException {
    if (failure != null) {
      throw new ApiException(failure.kind(), String.valueOf(failure.getMessage()), failure);
    }
    if (closed) {
      throw new IllegalStateException("the stream of feeder " + feeder.feeder() + " is closed");
    }
  }

  private synchronized void connect() {
    if (closed || failure != null) {
      return;
    }
    retryPolicy.startWaiting(scheduler.nanoTime());
    try {
      call = new FeedCall(callbacks, servers.current());
      call.start(
          outbox == null ? feeder : outbox.resume(feeder),
          options.isService() ? Open.Mode.LONG_RUNNING : Open.Mode.ONE_TIME,
          outbox != null);
    } catch (RuntimeException e) {
      fail(new ApiException(Kind.OTHER, "cannot start a feed call to a node", e));
    }
  }

  @GuardedBy("this") private void sendPending() {
    FeedCall current = call;
    // The transport is ready before the server has opened the session.
    if (current == null || !current.isOpened() || failure != null || closed) {
      return;
    }
    FeedOutbox buffer = outbox();
    while (current.isReady()) {
      // With nothing in flight, there is no acknowledgement to wait for.
      boolean idle = !buffer.hasSent();
      // The cluster cannot distinguish a batch that waited in a queue from a clock that is behind.
      boolean canSampleClock = idle || buffer.oldestAgeMillis() < BACKLOG_MILLIS_MIN;
      if (!canSampleClock && options.isService() && isClockSampleDue(scheduler.nanoTime())) {
        return; // continues with a sample once the batches in flight are acknowledged
      }
      FeedOutbox.SealedBatch next = buffer.next(flushers > 0 || (idle && !isPacing()));
      if (next == null) {
        return;
      }
      if (idle) {
        retryPolicy.startWaiting(scheduler.nanoTime());
      }
      Batch.Builder batch = next.batch().toBuilder();
      if (canSampleClock) {
        clockSampleNanos = scheduler.nanoTime();
        batch.setSourceClockMillis(options.sourceClockMillis().getAsLong());
      }
      syncShare.get().ifPresent(share -> batch.setSyncPermille((int) (1_000 * share)));
      if (arrivalDelayMillis != null) {
        batch.setLagMillis((int) Math.min(Integer.MAX_VALUE, lagMillis()));
      }
      current.send(FeedRequest.newBuilder().setBatch(batch).build());
    }
  }

  // If it returns true, the timer sends the held items.
  @GuardedBy("this") private boolean isPacing() {
    long holdNanos =
        pacer == null || outbox().isEmpty()
            ? 0
            : pacer.holdNanos(outbox().itemCount(), scheduler.nanoTime());
    if (holdNanos > 0 && !isSendScheduled) {
      isSendScheduled = true;
      // The hold can become shorter meanwhile, as when a writer begins to wait for its commit.
      Duration delay = Duration.ofNanos(Math.min(holdNanos, BatchPacer.PAUSE.toNanos()));
      var unused = timer.schedule("feed-send", delay, this::sendHeld);
    }
    return holdNanos > 0;
  }

  private synchronized void sendHeld() {
    isSendScheduled = false;
    sendPending();
  }

  // Without its timers, the stream would neither send nor fail over.
  private synchronized void onTaskFailed(String summary, Throwable error) {
    if (failure == null) {
      fail(
          new ApiException(
              Kind.OTHER, "internal error in the feed stream (report a bug): " + summary, error));
    }
  }

  /**
   * Fails the stream if a check shows a later session of another program. An idle stream gets no
   * error from its node.
   */
  synchronized void failIfDisplaced(CheckFeederResponse latest) {
    if (failure == null
        && latest.getSession() > opened().getSession()
        && latest.getState() != CheckFeederResponse.SessionState.SESSION_STATE_UNSPECIFIED
        && latest.getInstance() != feeder.instance()) {
      fail(new ApiException(Kind.FENCED, "a feeder with the same name opened a newer session"));
    }
  }

  /** Fails the stream of a feeder that needs a new session with another role. */
  synchronized void endForNewSession(String reason) {
    if (failure == null) {
      fail(new ApiException(Kind.FENCED, reason));
    }
  }

  /** Fails the stream of a feeder that must write everything again, to another cluster. */
  synchronized void endForResync(String reason) {
    if (failure == null && !closed) {
      fail(new ApiException(Kind.RESTORED, reason));
    }
  }

  /** Returns whether a node has this stream's session open at present. */
  synchronized boolean hasSession() {
    return !closed && call != null && call.isOpened();
  }

  private synchronized void ping() {
    if (!closed && call != null && call.isReady() && opened().hasPrevious()) {
      call.send(FeedRequest.newBuilder().setPing(Ping.getDefaultInstance()).build());
    }
  }

  private synchronized void checkTimeout() {
    FeedCall unanswered = call;
    if (unanswered == null || closed || failure != null || !isAwaiting(unanswered)) {
      return;
    }
    String reason =
        isResolving(unanswered)
            ? retryPolicy.lookupTimeoutMessage(scheduler.nanoTime())
            : retryPolicy.timeoutMessage(unanswered.isOpened(), scheduler.nanoTime());
    if (reason != null) {
      unanswered.cancel(reason);
      onCallFailed(unanswered, servers.timeoutStatus(unanswered.server(), reason));
    }
  }

  @GuardedBy("this") private boolean isResolving(FeedCall from) {
    return !from.isOpened() && servers.isResolving(from.server());
  }

  @GuardedBy("this") private boolean isAwaiting(FeedCall from) {
    return !from.isOpened() || outbox().hasSent();
  }

  @GuardedBy("this") private void fail(ApiException reason) {
    failure = reason;
    if (call != null) {
      call.cancel(String.valueOf(reason.getMessage()));
      call = null;
    }
    scheduler.signalAll(this);
  }

  @GuardedBy("this") private void onCallFailed(FeedCall failedCall, Status status) {
    String text =
        failedCall.server().address() + ": " + servers.describe(failedCall.server(), status);
    boolean wasAwaiting = isAwaiting(failedCall);
    call = null;
    if (outbox != null) {
      outbox.rewind();
    }
    hasUnconfirmedOpen |= !failedCall.isOpened();
    // After a first session the certificate is known to be the right one, and has only expired.
    boolean awaitsRenewal = options.isService() || outbox != null;
    Kind failureKind =
        FeedCall.permanentFailureKind(
            status, hasUnconfirmedOpen ? feeder.epoch() : 0, awaitsRenewal);
    boolean isUnauthenticated = status.getCode() == Status.Code.UNAUTHENTICATED;
    if (isUnauthenticated) {
      servers.reauthenticate();
    }
    if (failureKind == null && status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
      servers.failOver(failedCall.server());
    }
    if (failureKind == null
        && !retryPolicy.recordFailure(text, wasAwaiting, scheduler.nanoTime())) {
      failureKind = Kind.UNREACHABLE;
      text = "no progress for " + options.giveUpAfter().toMillis() + " ms; last error: " + text;
    }
    if (failureKind != null) {
      fail(new ApiException(failureKind, text, status.asException()));
      return;
    }
    boolean isPersistent =
        options.giveUpAfter().compareTo(RETRY_WARNING_THRESHOLD) > 0
            && retryPolicy.hasFailedRepeatedly();
    if (isPersistent || isUnauthenticated) {
      // the caller gets no exception, so log the reason
      LOG.warn("event=feed_tried_again cannot send to the cluster, retrying: {}", text);
    } else {
      LOG.debug("feeder {} retries after an error: {}", feeder, text);
    }
    // The stream is closed only under the monitor, so the timer still accepts tasks.
    var unused =
        timer.schedule(
            "feed-connect", Duration.ofMillis(retryPolicy.backoffMillis()), this::connect);
  }

  @GuardedBy("this") private void onSessionOpened(FeedCall from, Opened response) {
    if (outbox == null) {
      outbox = new FeedOutbox(response, scheduler::nanoTime);
      deliveredThrough = response.getLastSequence();
    }
    try {
      outbox.checkSession(response, feeder);
    } catch (ApiException mismatch) {
      fail(mismatch);
      return;
    }
    opened = response;
    from.setOpened();
    if (outbox().isEmpty()) {
      retryPolicy.recordProgress();
    }
    scheduler.signalAll(this);
    sendPending();
  }

  // Releases an acknowledged batch. Returns null and fails the stream if the acknowledgement
  // matches no batch.
  @GuardedBy("this") private @Nullable Committed onAck(FeedCall from, Ack ack) {
    if (pacer != null) {
      pacer.recordAck(outbox().itemCount(), scheduler.nanoTime());
    }
    FeedOutbox.SealedBatch batch = outbox().acknowledge(ack.getThroughSequence());
    if (batch == null) {
      String text =
          ": the node acknowledged sequence "
              + ack.getThroughSequence()
              + ", which is not the end of the oldest batch sent";
      fail(new ApiException(Kind.OTHER, from.server().address() + text));
      return null;
    }
    retryPolicy.recordProgress();
    retryPolicy.startWaiting(scheduler.nanoTime());
    scheduler.signalAll(this);
    sendPending();
    return batch.committed(ack);
  }

  private final class Callbacks implements FeedCall.Listener {
    @Override
    public void onReady(FeedCall from) {
      synchronized (FeedStream.this) {
        if (from == call) {
          sendPending();
        }
      }
    }

    @Override
    public void onResponse(FeedCall from, FeedResponse response) {
      deliveryLock.lock();
      try {
        Committed committed = null;
        synchronized (FeedStream.this) {
          if (from != call) {
            return;
          }
          if (response.hasOpened()) {
            onSessionOpened(from, response.getOpened());
          } else if (response.hasAck()) {
            committed = onAck(from, response.getAck());
          }
        }
        if (committed != null) {
          notifyListener(committed);
        }
      } finally {
        deliveryLock.unlock();
      }
    }

    private void notifyListener(Committed committed) {
      try {
        listener.committed(committed);
      } catch (RuntimeException e) {
        synchronized (FeedStream.this) {
          fail(new ApiException(Kind.OTHER, "the feeder failed to process an acknowledgement", e));
        }
      }
      synchronized (FeedStream.this) {
        deliveredThrough = committed.throughSequence();
        scheduler.signalAll(FeedStream.this);
      }
    }

    @Override
    public void onClosed(FeedCall from, Status status) {
      synchronized (FeedStream.this) {
        if (from != call || closed || failure != null) {
          return;
        }
        onCallFailed(from, status);
        if (failure == null) {
          return;
        }
      }
      listener.failed();
    }
  }
}
