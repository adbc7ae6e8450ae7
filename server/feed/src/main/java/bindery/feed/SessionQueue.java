package bindery.feed;

import bindery.feed.BatchSegment.Commit;
import bindery.feed.BatchSegment.State;
import bindery.raft.model.ProposalPriority;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one feed session's batch segments, in sequence order, from queued to committed. Guarded by
 * its {@link ProposalBatcher}.
 *
 * <p>When a segment is refused, later ones fail as gaps. Once none is in flight, the queue resumes
 * at the first uncommitted segment.
 */
final class SessionQueue {
  /** Receives the outcomes of segments in order, on the batcher's thread. */
  interface Receiver {
    void onCommitted(BatchSegment segment, Commit commit);

    /** Reports that no more segments will commit. This is the last call. */
    void onFailed(Status status);
  }

  private final String source;
  private final String feeder;
  private final long session;
  private final long host;
  private final Receiver receiver;

  private final Deque<BatchSegment> waiting = new ArrayDeque<>();
  private final Deque<BatchSegment> proposed = new ArrayDeque<>();
  private int inFlight;
  private ProposalPriority inFlightPriority = ProposalPriority.LIVE;
  private boolean rewinding;
  private boolean closed;
  private @Nullable Status failure;

  SessionQueue(String source, String feeder, long session, long host, Receiver receiver) {
    this.source = source;
    this.feeder = feeder;
    this.session = session;
    this.host = host;
    this.receiver = receiver;
  }

  String source() {
    return source;
  }

  String feeder() {
    return feeder;
  }

  long session() {
    return session;
  }

  long host() {
    return host;
  }

  Receiver receiver() {
    return receiver;
  }

  /** Returns true if an earlier segment must be retried, so that gaps are expected. */
  boolean isRewinding() {
    return rewinding;
  }

  boolean isClosed() {
    return closed;
  }

  void add(BatchSegment segment) {
    waiting.add(segment);
  }

  /** Returns the next segment to propose, or null if none is ready. */
  @Nullable BatchSegment peek() {
    if (rewinding || closed) {
      return null;
    }
    BatchSegment next = waiting.peek();
    while (next != null && next.state == State.COMMITTED) {
      proposed.add(waiting.remove());
      next = waiting.peek();
    }
    // The leader may reorder entries of different priorities, which would cause a gap.
    return next != null && inFlight > 0 && next.priority() != inFlightPriority ? null : next;
  }

  /** Marks the segment that {@link #peek} returned as proposed. */
  void markProposed(BatchSegment segment, long nowNanos) {
    waiting.remove();
    segment.state = State.PROPOSED;
    if (segment.firstProposedNanos == 0) {
      segment.firstProposedNanos = nowNanos;
    }
    proposed.add(segment);
    inFlight++;
    inFlightPriority = segment.priority();
  }

  void markCommitted(BatchSegment segment, Commit commit) {
    segment.state = State.COMMITTED;
    segment.commit = commit;
    inFlight--;
  }

  void requeue(BatchSegment segment) {
    segment.state = State.WAITING;
    inFlight--;
    rewinding = true;
  }

  /** Stops proposing. Segments committed in order are still reported. */
  void fail(Status status) {
    if (!closed) {
      closed = true;
      failure = status;
    }
  }

  /** Stops proposing and reporting; returns the dropped segments. */
  List<BatchSegment> abandon() {
    closed = true;
    failure = null;
    return takeWaiting();
  }

  /** Removes and returns the waiting segments, including those due for retry. */
  List<BatchSegment> takeWaiting() {
    List<BatchSegment> dropped = new ArrayList<>();
    waiting.stream().filter(segment -> segment.state == State.WAITING).forEach(dropped::add);
    waiting.clear();
    for (BatchSegment segment : proposed) {
      if (segment.state == State.WAITING) { // requeued while later ones are still in flight
        dropped.add(segment);
        segment.state = State.PROPOSED;
      }
    }
    return dropped;
  }

  /** Records that a segment of a closed queue is no longer in flight. */
  void discard() {
    inFlight--;
  }

  /** Returns the failure once; null if there is none or the queue was abandoned. */
  @Nullable Status takeFailure() {
    Status taken = failure;
    failure = null;
    return taken;
  }

  /** Removes and returns the committed segments that follow no uncommitted one. */
  List<BatchSegment> takeCommitted() {
    List<BatchSegment> taken = new ArrayList<>();
    BatchSegment next = proposed.peek();
    while (next != null && next.state == State.COMMITTED) {
      taken.add(proposed.remove());
      next = proposed.peek();
    }
    while (proposed.isEmpty() && !waiting.isEmpty() && waiting.peek().state == State.COMMITTED) {
      taken.add(waiting.remove());
    }
    if (rewinding && inFlight == 0) {
      while (!proposed.isEmpty()) {
        waiting.addFirst(proposed.removeLast());
      }
      rewinding = false;
    }
    return taken;
  }
}
