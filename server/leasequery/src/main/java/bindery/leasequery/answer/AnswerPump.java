package bindery.leasequery.answer;

import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.stats.AnswerProgress;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.query.Answer;
import bindery.query.CachedAnswers;
import bindery.store.ReadPoint;
import bindery.wire.Status;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams one bulk leasequery answer from the store to the socket, with backpressure.
 *
 * <p>A scan thread fills pages and passes each to the event loop, which sends it. The scan thread
 * keeps going, to avoid a thread handoff per page, until the answer holds {@value
 * LeasequeryLimits#PAGES_PER_ANSWER} pages or another step is queued. It resumes when the socket
 * has accepted a page.
 *
 * <p>Confined to the connection's event loop, except {@link #step}. Steps run on a scan thread, one
 * at a time. Only a step uses and releases the answer and its snapshot, however the answer ends. If
 * the connection closes before the query is admitted, the query ends when the admission completes,
 * which the barrier timeout bounds.
 */
public final class AnswerPump implements Supplier<AnswerProgress> {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerPump.class);

  // Delay before retrying a step that the scan executor rejected.
  private static final long RETRY_MILLIS = 10;

  /** Receives the pump's events on the event loop. */
  public interface Listener {
    /**
     * Called when the read barrier has passed. The listener calls {@link #proceed} once it has a
     * slot.
     */
    void onAdmitted(AnswerPump pump);

    /** Called once, after the answer has ended and released its snapshot. */
    void onAnswerEnded(AnswerPump pump, boolean closesConnection);

    /** Called when a write fails; the connection is unusable. */
    void onWriteFailed(Throwable cause);
  }

  private enum Phase {
    ADMITTING,
    /** Waiting for a slot. */
    QUEUED,
    ANSWERING,
    ENDED
  }

  private final int transactionId;
  private final int queryType;
  private final QueryAudit audit;
  private final ScanExecutor scanExecutor;
  private final LeasequeryStats stats;
  private final Channel channel;
  private final EventLoop loop;
  private final Listener listener;
  private final AnswerProgressTracker tracker;
  private final PinnedAnswer answer;
  private final PageWriter writer;

  private Phase phase = Phase.ADMITTING;
  // True from the submission of a step until the event loop has handled its result.
  private boolean isStepping;
  // True only during admit, whose caller runs the first step.
  private boolean isAdmitting;
  private int pagesInFlight; // passed to the channel, not yet fully accepted by the socket
  // True once the last page is filled and the answer is released.
  private boolean isLastPageFilled;
  private QueryOutcome outcome = QueryOutcome.CUT_OFF;

  // Shared with the step. The handoff between executor and event loop orders all accesses.
  private @Nullable ReadPoint point;
  private boolean hasFailed;

  // Written on the event loop, read by a step that may be running.
  private volatile @Nullable String endReason;
  private volatile boolean isAbandoned;
  private volatile boolean shouldReleaseIterators;

  // Pages filled but not yet written. Incremented on a scan thread, decremented on the event loop.
  private final AtomicInteger bufferedPages = new AtomicInteger();

  /**
   * Creates a pump.
   *
   * @param queryType the type code for the metrics; 0 if unknown
   */
  public AnswerPump(
      int transactionId,
      int queryType,
      AnswerOpener opener,
      QueryAudit audit,
      ScanExecutor scanExecutor,
      LeasequeryStats stats,
      Channel channel,
      Listener listener,
      LongSupplier nanos) {
    this.transactionId = transactionId;
    this.queryType = queryType;
    this.audit = audit;
    this.scanExecutor = scanExecutor;
    this.stats = stats;
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.listener = listener;
    tracker = new AnswerProgressTracker(nanos);
    answer = new PinnedAnswer(opener, stats, tracker);
    writer = new PageWriter(channel, stats, this::onProgress, this::onPageWritten);
  }

  public int transactionId() {
    return transactionId;
  }

  /** Starts sending a refusal, which needs no read point. */
  public void start() {
    stats.answers.add(this);
    submit();
  }

  /** Counts the answer as running. The caller later calls {@link #admit} or {@link #refuse}. */
  public void awaitAdmission() {
    stats.answers.add(this);
  }

  /**
   * Requests a slot after the read barrier has passed.
   *
   * @return true if the answer has a slot at once; the caller must then run its first step
   */
  public boolean admit(ReadPoint readPoint) {
    if (!leaveAdmission()) {
      return false;
    }
    point = readPoint;
    phase = Phase.QUEUED;
    isAdmitting = true;
    listener.onAdmitted(this);
    isAdmitting = false;
    return phase == Phase.ANSWERING;
  }

  /** Sends QueryTerminated, which is one short message and needs no slot. */
  void refuse(String reason) {
    if (leaveAdmission()) {
      endReason = reason;
      submit();
    }
  }

  /** Ends an abandoned query. Returns true if the query still waits for its answer. */
  private boolean leaveAdmission() {
    if (phase == Phase.ADMITTING && isAbandoned) {
      end();
    }
    return phase == Phase.ADMITTING;
  }

  /** Starts the answer to an admitted query, unless it was terminated meanwhile. */
  public void proceed() {
    if (phase == Phase.QUEUED) {
      submit();
    }
  }

  /**
   * Ends the answer with QueryTerminated after the pages already filled. An abandoned query that is
   * still waiting for admission ends immediately.
   *
   * @return true if this call terminated the answer
   */
  @CanIgnoreReturnValue
  public boolean terminate(String reason) {
    if (isAbandoned && phase == Phase.ADMITTING) {
      end();
    }
    if (phase == Phase.ENDED || endReason != null || isLastPageFilled) {
      return false;
    }
    endReason = reason;
    resume();
    return true;
  }

  /**
   * Releases the answer's iterators but keeps its snapshot, now or before the next page is filled.
   * Call it periodically, whether or not the requestor reads, because iterators pin more data over
   * time. The next page costs an extra seek.
   */
  public void releaseIterators() {
    if (phase == Phase.ANSWERING) {
      shouldReleaseIterators = true;
      resume();
    }
  }

  /** Ends the answer without sending anything more, because the connection is closed. */
  public void abandon() {
    isAbandoned = true;
    if (phase == Phase.QUEUED) {
      end();
    } else if (phase == Phase.ANSWERING && !isStepping) {
      submit();
    }
  }

  public long startNanos() {
    return tracker.startNanos();
  }

  public long ageNanos() {
    return tracker.ageNanos();
  }

  /** Returns the current progress. Thread-safe. */
  @Override
  public AnswerProgress get() {
    return tracker.progress(audit);
  }

  /** Returns true if the answer is waiting for the requestor to read, not for the store. */
  public boolean isWaitingForRequestor() {
    return pagesInFlight > 0 && phase == Phase.ANSWERING;
  }

  public long bytesSent() {
    return tracker.bytesSent();
  }

  void submit() {
    phase = Phase.ANSWERING;
    isStepping = true;
    if (isAdmitting) {
      return;
    }
    try {
      scanExecutor.execute(this::step);
    } catch (RejectedExecutionException e) {
      onStepRejected();
    }
  }

  private void onStepRejected() {
    if (!scanExecutor.isClosed() && !loop.isShuttingDown()) {
      var unused = loop.schedule(this::submit, RETRY_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    // The node has stopped, but the snapshot must still be released.
    isAbandoned = true;
    step();
  }

  /**
   * Fills pages until the page limit is reached or another step is queued. Releases a finished
   * answer.
   */
  private void step() {
    for (boolean continues = true; continues; ) {
      StepResult result = fillNextPage(true);
      try {
        loop.execute(
            () -> {
              result.write();
              channel.flush();
            });
        continues = result.continues();
      } catch (RejectedExecutionException e) {
        result.discard();
        return;
      }
    }
  }

  /**
   * Carries a page from a scan thread to the event loop.
   *
   * @param continues whether the scan thread goes on to fill the next page
   */
  record StepResult(AnswerPump pump, @Nullable ByteBuf page, boolean isLast, boolean continues) {
    /** Passes the page to the channel on the event loop. The caller flushes it. */
    void write() {
      pump.onStepDone(page, isLast, continues);
    }

    /** Releases the page and the snapshot, because the event loop has stopped. */
    void discard() {
      pump.release();
      if (page != null) {
        page.release();
      }
    }
  }

  /** Replaces the first step with an answer that the event loop has already written to the page. */
  StepResult takeCompleted(CachedAnswers.Completed completed, byte[] page) {
    answer.setCompleted(completed.answer(), completed.size());
    ByteBuf copy = null;
    try {
      copy = copyOf(page, completed.size());
      bufferedPages.incrementAndGet();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    return new StepResult(this, copy, /* isLast= */ true, /* continues= */ false);
  }

  /** Fills a page on a scan thread, if allowed. The caller writes or discards the result. */
  StepResult fillNextPage(boolean mayContinue) {
    ByteBuf page = null;
    boolean isFinished = true;
    try {
      if (!isAbandoned) {
        if (shouldReleaseIterators) {
          shouldReleaseIterators = false;
          answer.releaseIterators();
        }
        page = canFillPage() ? fill() : null;
        isFinished = answer.hasEnded();
      }
    } catch (RuntimeException | Error e) {
      isFinished = true;
      fail(e);
    }
    if (isFinished) {
      release();
    }
    int pageCount = page == null ? bufferedPages.get() : bufferedPages.incrementAndGet();
    boolean continues =
        mayContinue
            && !isFinished
            && pageCount < LeasequeryLimits.PAGES_PER_ANSWER
            && scanExecutor.isQueueEmpty();
    return new StepResult(this, page, isFinished, continues);
  }

  private void fail(Throwable cause) {
    hasFailed = true; // even if the answer produced all its pages, the last one is lost
    LOG.error(
        "event=answer_failed xid={} internal error; the leasequery answer with this"
            + " transaction ID is aborted, so the requestor must query again; report a bug",
        transactionId(),
        cause);
  }

  /**
   * Returns true if another page may be filled. The page with a termination status is always
   * allowed.
   */
  private boolean canFillPage() {
    return bufferedPages.get() < LeasequeryLimits.PAGES_PER_ANSWER || endReason != null;
  }

  private @Nullable ByteBuf fill() {
    byte[] page = scanExecutor.page();
    int size = answer.fill(page, point, endReason);
    return size == 0 ? null : copyOf(page, size);
  }

  private ByteBuf copyOf(byte[] page, int size) {
    return channel.alloc().directBuffer(size, size).writeBytes(page, 0, size);
  }

  private void release() {
    try {
      answer.release();
    } catch (RuntimeException | Error e) {
      // The slot and the requestor's permit must still be returned.
      LOG.error(
          "event=answer_unreleased xid={} cannot release the store snapshot of a finished"
              + " answer; a restart releases it; report a bug",
          transactionId(),
          e);
    }
  }

  private void onStepDone(@Nullable ByteBuf page, boolean isLast, boolean continues) {
    isStepping = continues;
    isLastPageFilled = isLast;
    if (isAbandoned) {
      if (page != null) {
        page.release();
      }
      if (isLast) {
        end();
      } else if (!continues) {
        submit();
      }
      return;
    }
    // Resume first, so that the next page is filled while this one is written.
    resume();
    if (page != null) {
      write(page);
    } else if (isLast && pagesInFlight == 0) {
      end();
    }
  }

  private void resume() {
    if (!isStepping && !isLastPageFilled && (canFillPage() || shouldReleaseIterators)) {
      submit();
    }
  }

  private void write(ByteBuf page) {
    pagesInFlight++;
    writer.enqueue(page);
  }

  private void onProgress(long totalBytes) {
    if (tracker.recordBytesSent(totalBytes)) {
      stats.firstByteTimes.add(ageNanos());
    }
  }

  private void onPageWritten(@Nullable Throwable cause) {
    pagesInFlight--;
    bufferedPages.decrementAndGet();
    if (phase == Phase.ENDED || isAbandoned) {
      return;
    }
    if (cause != null) {
      listener.onWriteFailed(cause);
    } else if (isLastPageFilled && pagesInFlight == 0) {
      end();
    } else {
      resume();
    }
  }

  /** Returns how the answer ended; CUT_OFF until then. */
  public QueryOutcome outcome() {
    return outcome;
  }

  private void end() {
    phase = Phase.ENDED;
    Answer finished = answer.answer();
    outcome =
        isAbandoned || hasFailed || finished == null
            ? QueryOutcome.CUT_OFF
            : QueryOutcome.of(finished.result());
    stats.queries(Transport.TCP, queryType, outcome).incrementAndGet();
    long elapsedNanos = ageNanos();
    stats.answers.remove(this);
    if (outcome == QueryOutcome.ANSWERED || outcome == QueryOutcome.EMPTY) {
      stats.answerTimes.add(elapsedNanos);
    }
    audit.log(
        stats.lastQueries,
        finished == null ? -1 : finished.revision(),
        finished == null ? 0 : finished.bindings(),
        tracker.bytesSent(),
        elapsedNanos,
        outcome,
        finished == null ? Status.SUCCESS : finished.status());
    listener.onAnswerEnded(this, hasFailed || finished == null || finished.closesConnection());
  }
}
