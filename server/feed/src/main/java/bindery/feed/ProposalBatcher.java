package bindery.feed;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feed.BatchSegment.Commit;
import bindery.grpc.GrpcErrors;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.raft.model.ProposalPriority;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Batches the waiting segments of all feed streams into log entries and proposes a few at a time.
 *
 * <p>With nothing in flight, segments are proposed at once. Otherwise they wait until they fill a
 * minimum entry or the proposals in flight complete, so small feeders share entries and a fast
 * feeder keeps the log busy. Feeders that shared an entry are acknowledged together, so the next
 * entry briefly waits for them and for those that missed it. Otherwise the first one would get an
 * entry to itself. Sessions take turns. A segment refused for overload, or for the gap that this
 * causes, is retried for a short time.
 *
 * <p>Live and bulk segments share neither entries nor limits, so a live update never waits for an
 * import.
 *
 * <p>The streams' budgets bound memory. Receivers are called on this class's single thread and must
 * not block it. The creator closes it after all streams.
 */
final class ProposalBatcher implements AutoCloseable {
  /** The maximum number of entries in flight for each priority. */
  static final int IN_FLIGHT_MAX = 6;

  /** The minimum size of an entry proposed while others are in flight. */
  static final int ENTRY_BYTES_MIN = 48 << 10;

  /** An entry of this size accepts no more segments. */
  static final int ENTRY_BYTES_TARGET = 96 << 10;

  private static final long LINGER_NANOS_MAX = Duration.ofMillis(30).toNanos();

  private static final int GAP_RETRIES_MAX = 3;
  private static final Duration OVERLOAD_PAUSE = Duration.ofMillis(50);

  private final Scheduler clock;
  private final PriorityProposer proposer;
  private final FeedMetrics metrics;
  private final Duration retryTimeout;
  private final LongUnaryOperator lingerNanos;
  private final BackgroundRunner runner;

  @GuardedBy("this") private final SegmentScheduler live;

  @GuardedBy("this") private final SegmentScheduler bulk;

  @GuardedBy("this") private boolean proposing;

  @GuardedBy("this") private boolean paused;

  @GuardedBy("this") private boolean closed;

  ProposalBatcher(
      PriorityProposer proposer, FeedMetrics metrics, Duration retryTimeout, Scheduler clock) {
    // A wait for feeders that send nothing at most doubles the latency of an entry.
    this(proposer, metrics, retryTimeout, clock, latency -> Math.min(latency, LINGER_NANOS_MAX));
  }

  /**
   * Creates a batcher with a custom linger time.
   *
   * @param lingerNanos maps the last entry's latency to the longest wait for its feeders, in
   *     nanoseconds
   */
  ProposalBatcher(
      PriorityProposer proposer,
      FeedMetrics metrics,
      Duration retryTimeout,
      Scheduler clock,
      LongUnaryOperator lingerNanos) {
    this.proposer = proposer;
    this.metrics = metrics;
    this.retryTimeout = retryTimeout;
    this.lingerNanos = lingerNanos;
    this.clock = clock;
    runner = clock.newRunner("feed-acks");
    live = new SegmentScheduler(ProposalPriority.LIVE, clock::nanoTime);
    bulk = new SegmentScheduler(ProposalPriority.BULK, clock::nanoTime);
  }

  /** Queues a session's segments in sequence order. {@link #drain} proposes them. */
  synchronized void add(SessionQueue queue, List<BatchSegment> segments) {
    for (BatchSegment segment : segments) {
      queue.add(segment);
      scheduler(segment.priority()).addWaiting(segment);
    }
    offer(queue);
  }

  /** Drops the queue of a closed session. Its segments in flight may still commit. */
  synchronized void abandon(SessionQueue queue) {
    removeWaiting(queue.abandon());
    live.remove(queue);
    bulk.remove(queue);
  }

  synchronized long waitingBytes() {
    return live.waitingBytes() + bulk.waitingBytes();
  }

  /**
   * Proposes all entries that are due. Only one thread does so at a time, to keep them in order.
   */
  void drain() {
    synchronized (this) {
      if (proposing) {
        return; // the proposing thread checks again before it returns
      }
      proposing = true;
    }
    for (ProposedEntry entry = next(); entry != null; entry = next()) {
      ProposedEntry proposed = entry;
      long startNanos = clock.nanoTime();
      CompletableFuture<Result> outcome;
      try {
        outcome = proposer.propose(entry.command(), entry.priority());
      } catch (RuntimeException e) {
        outcome = CompletableFuture.failedFuture(e);
      }
      var unused =
          outcome.whenComplete(
              (result, error) -> acknowledgeLater(proposed, startNanos, result, error));
    }
  }

  private void acknowledgeLater(
      ProposedEntry entry, long startNanos, @Nullable Result result, @Nullable Throwable error) {
    var unused =
        runner.schedule(
            "feed-ack", Duration.ZERO, () -> onEntryCompleted(entry, startNanos, result, error));
  }

  private synchronized @Nullable ProposedEntry next() {
    ProposedEntry entry = null;
    if (!paused && !closed) {
      entry = live.next();
      entry = entry == null ? bulk.next() : entry;
    }
    if (entry == null) {
      proposing = false;
    } else {
      metrics.recordProposal(entry.parts().size());
    }
    return entry;
  }

  @GuardedBy("this") private SegmentScheduler scheduler(ProposalPriority priority) {
    return priority == ProposalPriority.LIVE ? live : bulk;
  }

  @GuardedBy("this") private void offer(SessionQueue queue) {
    live.offer(queue);
    bulk.offer(queue);
  }

  @GuardedBy("this") private void removeWaiting(List<BatchSegment> segments) {
    for (BatchSegment segment : segments) {
      scheduler(segment.priority()).removeWaiting(segment);
    }
  }

  // Runs on the batcher's thread.
  private void onEntryCompleted(
      ProposedEntry entry, long startNanos, @Nullable Result result, @Nullable Throwable error) {
    List<Runnable> notifications = new ArrayList<>();
    synchronized (this) {
      for (ProposedEntry.Part part : entry.parts()) {
        if (part.queue().isClosed()) {
          part.queue().discard();
        } else if (result == null || !entry.hasAllResults(result)) {
          onPartFailed(part, result, error);
        } else {
          onPartApplied(part, result);
        }
      }
      Set<SessionQueue> queues = new LinkedHashSet<>();
      entry.parts().forEach(part -> queues.add(part.queue()));
      queues.forEach(queue -> collectNotifications(queue, notifications));
      List<SessionQueue> openSessions = queues.stream().filter(queue -> !queue.isClosed()).toList();
      linger(scheduler(entry.priority()), openSessions, clock.nanoTime() - startNanos);
    }
    notifications.forEach(Runnable::run);
    drain();
  }

  @GuardedBy("this") private void linger(
      SegmentScheduler scheduler, List<SessionQueue> openSessions, long latencyNanos) {
    if (scheduler.onEntryCompleted(openSessions) && !closed) {
      long waitNanos = lingerNanos.applyAsLong(latencyNanos);
      scheduler.lingerUntil(clock.nanoTime() + waitNanos);
      var unused = runner.schedule("feed-linger", Duration.ofNanos(waitNanos), this::drain);
    }
  }

  @GuardedBy("this") private void onPartApplied(ProposedEntry.Part part, Result result) {
    SessionQueue queue = part.queue();
    BatchSegment segment = part.segment();
    GroupResult group = result.getApply().getGroups(part.group());
    if (!group.hasRefusal()) {
      queue.markCommitted(segment, new Commit(result.getRevision(), group, part.offset()));
      return;
    }
    Refusal refusal = group.getRefusal();
    boolean shouldRetry =
        refusal.getCode() == Refusal.Code.GAP
            && (queue.isRewinding() || segment.gapRetries++ < GAP_RETRIES_MAX)
            && isWithinRetryTimeout(segment);
    if (shouldRetry) {
      requeue(queue, segment);
    } else {
      fail(queue, GrpcErrors.of(refusal));
    }
  }

  @GuardedBy("this") private void onPartFailed(
      ProposedEntry.Part part, @Nullable Result result, @Nullable Throwable error) {
    Status status;
    if (error != null) {
      status = GrpcErrors.of(error);
    } else if (result != null && result.hasRefusal()) {
      status = GrpcErrors.of(result.getRefusal());
    } else {
      status =
          Status.INTERNAL.withDescription(
              "internal error: the result does not match the proposed log entry; send the items again, and report a bug");
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && isWithinRetryTimeout(part.segment())) {
      requeue(part.queue(), part.segment());
      pause();
    } else {
      fail(part.queue(), status);
    }
  }

  private boolean isWithinRetryTimeout(BatchSegment segment) {
    return clock.nanoTime() - segment.firstProposedNanos < retryTimeout.toNanos();
  }

  @GuardedBy("this") private void requeue(SessionQueue queue, BatchSegment segment) {
    queue.requeue(segment);
    scheduler(segment.priority()).addWaiting(segment);
  }

  @GuardedBy("this") private void fail(SessionQueue queue, Status status) {
    queue.discard();
    queue.fail(status);
    removeWaiting(queue.takeWaiting());
  }

  @GuardedBy("this") private void pause() {
    if (!paused && !closed) {
      paused = true;
      var unused = runner.schedule("feed-resume", OVERLOAD_PAUSE, this::resume);
    }
  }

  private void resume() {
    synchronized (this) {
      paused = false;
    }
    drain();
  }

  // Collects the receiver's notifications and reschedules the session.
  @GuardedBy("this") private void collectNotifications(SessionQueue queue, List<Runnable> notifications) {
    for (BatchSegment segment : queue.takeCommitted()) {
      Commit commit = segment.commit;
      if (commit != null) {
        notifications.add(() -> queue.receiver().onCommitted(segment, commit));
      }
    }
    Status failure = queue.takeFailure();
    if (failure != null) {
      notifications.add(() -> queue.receiver().onFailed(failure));
    }
    offer(queue);
  }

  /** Stops proposing and notifying. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    runner.close();
  }
}
