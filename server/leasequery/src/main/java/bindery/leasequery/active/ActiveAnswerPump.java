package bindery.leasequery.active;

import bindery.base.FutureFailure;
import bindery.leasequery.answer.PageWriter;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.query.QueryScope;
import bindery.query.active.ActiveAnswer;
import bindery.store.ReadPoint;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the answer to one active leasequery to its socket, one page at a time.
 *
 * <p>A scan thread fills a page when changes are pending and the socket has accepted the previous
 * page. A requestor that stops reading therefore holds one page, and gets the current state when it
 * resumes.
 *
 * <p>A <i>step</i> fills at most one page. The pump moves through these {@linkplain Phase phases}:
 *
 * <pre>
 * from         event                                                 to
 * ADMITTING    the admission succeeds or fails, or abandon()         READY
 * READY        no write is in progress, or the answer is abandoned   STEPPING
 * IDLE         wake() and no write is in progress, or abandon()      STEPPING
 * STEPPING     the scan queue was full, and the retry is due         READY
 * STEPPING     the step leaves more to send                          READY
 * STEPPING     the step leaves nothing to send                       IDLE
 * STEPPING     the step has released the answer                      FINISHING
 * FINISHING    no write is in progress, or the answer is abandoned   ENDED
 * </pre>
 *
 * <p>Writing is not a phase. A page is written in READY, IDLE or FINISHING, but an abandoned answer
 * does not wait for the socket: it takes its last step, and ends, during the write.
 *
 * <p>Confined to the connection's event loop, except {@link #wake} and {@link #step}. Steps run on
 * a scan thread, one at a time, with exclusive access to the answer.
 */
public final class ActiveAnswerPump {
  private static final Logger LOG = LoggerFactory.getLogger(ActiveAnswerPump.class);

  // Delay before retrying a step that the scan executor rejected.
  private static final long RETRY_MILLIS = 10;

  /** Receives the pump's events on the event loop. */
  public interface Listener {
    /** Called once, after the answer has ended and released the store. */
    void onActiveAnswerEnded();

    /** Called when a write fails; the connection is unusable. */
    void onWriteFailed(Throwable cause);
  }

  private enum Phase {
    /** The query waits for its read barrier. */
    ADMITTING,
    /** The next step is due. */
    READY,
    /** A step is queued, running or waiting for a retry, or its result is not handled yet. */
    STEPPING,
    /** The last step left nothing to send, so the next one needs a call of {@code wake}. */
    IDLE,
    /** The answer has released the store. Its last page may still be on its way to the socket. */
    FINISHING,
    /** The outcome is recorded, and the listener is notified. */
    ENDED
  }

  private final ActiveQuery query;
  private final QueryScope scope;
  private final ServerContext serverContext;
  private final ActiveQueryContext activeContext;
  private final QueryAudit audit;
  private final Channel channel;
  private final EventLoop loop;
  private final Listener listener;
  private final PageWriter writer;
  private final long startNanos;

  private Phase phase = Phase.ADMITTING;
  private boolean isWriting; // a page is passed to the channel, and not yet accepted by the socket
  private long bytesSent;
  private long lastProgressNanos;
  private long lastSendNanos;

  // Requests that can arrive in any phase, and that other threads set or read.
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private volatile @Nullable String endReason;
  private volatile boolean isAbandoned;

  // Owned by the step. The handoff between executor and event loop orders all accesses.
  private @Nullable ActiveAnswer answer;
  private long countedBindings;

  ActiveAnswerPump(
      ActiveQuery query,
      QueryScope scope,
      ServerContext serverContext,
      ActiveQueryContext activeContext,
      RequestorAddress requestor,
      Channel channel,
      Listener listener) {
    this.query = query;
    this.scope = scope;
    this.serverContext = serverContext;
    this.activeContext = activeContext;
    this.channel = channel;
    this.listener = listener;
    startNanos = serverContext.nanos().getAsLong();
    lastProgressNanos = startNanos;
    lastSendNanos = startNanos;
    loop = channel.eventLoop();
    writer = new PageWriter(channel, serverContext.stats(), this::onProgress, this::onPageWritten);
    audit = QueryAudit.of(requestor, new Incoming.Active(query));
  }

  /** Starts when the query's admission succeeds or fails. */
  public void start(CompletionStage<ReadPoint> admission) {
    admission.whenComplete(
        (point, failure) ->
            loop.execute(
                () -> {
                  if (failure != null) {
                    endReason = String.valueOf(FutureFailure.cause(failure).getMessage());
                  }
                  leaveAdmission();
                  resume();
                }));
  }

  // An abandoned query leaves this phase before its admission completes.
  private void leaveAdmission() {
    if (phase == Phase.ADMITTING) {
      phase = Phase.READY;
    }
  }

  /** Signals that there is something to send. Thread-safe and non-blocking. */
  private void wake() {
    if (!isWoken.getAndSet(true)) {
      try {
        loop.execute(this::resume);
      } catch (RejectedExecutionException e) {
        LOG.debug(
            "event=stopping the node is stopping; no more changes are sent to this requestor", e);
      }
    }
  }

  private void resume() {
    if (isWriting && !isAbandoned) {
      return; // the write checks again when it completes
    }
    switch (phase) {
      case READY, IDLE -> submitStep();
      case FINISHING -> end();
      case ADMITTING, STEPPING -> {} // the admission or the step checks again when it completes
      case ENDED -> {}
    }
  }

  private void submitStep() {
    isWoken.set(false);
    phase = Phase.STEPPING;
    try {
      serverContext.scanExecutor().execute(this::step);
    } catch (RejectedExecutionException e) {
      onStepRejected();
    }
  }

  private void onStepRejected() {
    if (!serverContext.scanExecutor().isClosed() && !loop.isShuttingDown()) {
      var unused =
          loop.schedule(
              () -> {
                phase = Phase.READY;
                resume();
              },
              RETRY_MILLIS,
              TimeUnit.MILLISECONDS);
      return;
    }
    isAbandoned = true; // the node has stopped, but the store must still be released
    step();
  }

  private void step() {
    ByteBuf page = null;
    boolean isFinished = true;
    boolean hasMorePages = false;
    try {
      if (!isAbandoned) {
        page = fill();
        ActiveAnswer current = answer;
        isFinished = current == null || current.hasEnded();
        hasMorePages = current != null && current.hasMore();
      }
    } catch (RuntimeException | Error e) {
      LOG.error(
          "event=answer_failed xid={} internal error; the leasequery answer with this"
              + " transaction ID is aborted, so the requestor must query again; report a bug",
          query.transactionId(),
          e);
      isAbandoned = true;
    }
    if (isFinished) {
      release();
    }
    ByteBuf filled = page;
    Phase next = isFinished ? Phase.FINISHING : hasMorePages ? Phase.READY : Phase.IDLE;
    try {
      loop.execute(() -> onStepDone(filled, next));
    } catch (RejectedExecutionException e) {
      release();
      if (filled != null) {
        filled.release();
      }
    }
  }

  // Never throws: the step must complete, or the subscription would keep its slot forever.
  private void release() {
    try {
      if (answer != null) {
        answer.close();
      }
    } catch (RuntimeException | Error e) {
      LOG.error(
          "event=answer_unreleased xid={} cannot release the resources of a finished active"
              + " leasequery; a restart releases them; report a bug",
          query.transactionId(),
          e);
    }
  }

  private @Nullable ByteBuf fill() {
    ActiveAnswer current = answer;
    if (current == null) {
      current = activeContext.answers().start(query, scope, this::wake);
      answer = current;
    }
    String reason = endReason;
    if (reason != null) {
      current.terminate(reason);
    }
    byte[] buffer = serverContext.scanExecutor().page();
    int size = current.fill(buffer);
    serverContext.stats().bindingsSent.addAndGet(current.bindings() - countedBindings);
    serverContext.stats().bytesSent.addAndGet(size);
    countedBindings = current.bindings();
    return size == 0 ? null : channel.alloc().directBuffer(size, size).writeBytes(buffer, 0, size);
  }

  private void onStepDone(@Nullable ByteBuf page, Phase next) {
    phase = next;
    if (page != null && isAbandoned) {
      page.release();
    } else if (page != null) {
      write(page);
      return;
    }
    resumeIfNeeded();
  }

  private void resumeIfNeeded() {
    if (phase != Phase.IDLE || isWoken.get() || isAbandoned) {
      resume();
    }
  }

  private void write(ByteBuf page) {
    isWriting = true;
    lastProgressNanos = serverContext.nanos().getAsLong();
    writer.write(page);
  }

  private void onPageWritten(@Nullable Throwable cause) {
    isWriting = false;
    if (cause != null && !isAbandoned) {
      listener.onWriteFailed(cause);
      return;
    }
    if (cause == null && phase != Phase.FINISHING && phase != Phase.ENDED) {
      audit.recordProgress(serverContext.stats().lastQueries);
    }
    lastSendNanos = serverContext.nanos().getAsLong();
    resumeIfNeeded();
  }

  private void onProgress(long totalBytes) {
    if (totalBytes > bytesSent) {
      bytesSent = totalBytes;
      lastProgressNanos = serverContext.nanos().getAsLong();
    }
  }

  /**
   * Returns true if the send timeout has passed without progress. Also requests a heartbeat if the
   * idle timeout has passed.
   */
  public boolean isStalled(long now) {
    if (isWriting) {
      return now - lastProgressNanos > activeContext.options().sendTimeout().toNanos();
    }
    ActiveAnswer current = answer;
    if (phase != Phase.STEPPING && current != null && isIdle(now)) {
      lastSendNanos = now;
      current.keepAlive();
    }
    return false;
  }

  private boolean isIdle(long now) {
    return now - lastSendNanos > activeContext.options().idleTimeout().toNanos();
  }

  public long bytesSent() {
    return bytesSent;
  }

  /** Ends the answer with QueryTerminated. */
  public void terminate(String reason) {
    endReason = reason;
    wake();
  }

  /** Ends the answer without sending anything more, because the connection is closed. */
  public void abandon() {
    isAbandoned = true;
    leaveAdmission();
    resume();
  }

  private void end() {
    phase = Phase.ENDED;
    ActiveAnswer current = answer;
    QueryOutcome outcome =
        isAbandoned || current == null
            ? QueryOutcome.CUT_OFF
            : current.isRefused() ? QueryOutcome.REFUSED : QueryOutcome.TERMINATED;
    serverContext
        .stats()
        .queries(Transport.TCP, QueryAudit.queryType(new Incoming.Active(query)), outcome)
        .incrementAndGet();
    if (current != null) {
      audit.log(
          serverContext.stats().lastQueries,
          current.revision(),
          current.bindings(),
          bytesSent,
          serverContext.nanos().getAsLong() - startNanos,
          outcome,
          current.status());
    } else {
      audit.logUnanswered(serverContext.stats().lastQueries, outcome);
    }
    serverContext.stats().activeQueries.decrementAndGet();
    listener.onActiveAnswerEnded();
  }
}
