package bindery.leasequery.answer;

import bindery.leasequery.stats.LeasequeryStats;
import bindery.query.Answer;
import bindery.store.ReadPoint;
import org.jspecify.annotations.Nullable;

/**
 * Opens an answer when its first page is filled, and counts its pinned snapshot until it is
 * released.
 *
 * <p>Used by one step of an {@link AnswerPump} at a time; the event loop reads it after the last
 * step.
 */
final class PinnedAnswer {
  private final AnswerOpener opener;
  private final LeasequeryStats stats;
  private final AnswerProgressTracker tracker;
  private @Nullable Answer answer;
  private boolean isSnapshotCounted;

  PinnedAnswer(AnswerOpener opener, LeasequeryStats stats, AnswerProgressTracker tracker) {
    this.opener = opener;
    this.stats = stats;
    this.tracker = tracker;
  }

  /**
   * Fills the next page and returns its size in bytes.
   *
   * @param point null if the query was not admitted
   * @param endReason why the answer must be terminated now; null to continue
   */
  int fill(byte[] page, @Nullable ReadPoint point, @Nullable String endReason) {
    Answer current = answer;
    if (current == null) {
      current = opener.open(point, endReason);
      answer = current;
      isSnapshotCounted = current.isPinned();
      if (isSnapshotCounted) {
        stats.snapshotsPinned.incrementAndGet();
      }
    }
    long before = current.bindings();
    int size = endReason == null ? current.fill(page) : current.terminate(page, endReason);
    countPage(current, current.bindings() - before, size);
    return size;
  }

  /** Takes an answer that has already ended with one page of this size, instead of opening one. */
  void setCompleted(Answer completed, int size) {
    answer = completed;
    countPage(completed, completed.bindings(), size);
  }

  private void countPage(Answer source, long bindings, int size) {
    stats.bindingsSent.addAndGet(bindings);
    stats.bytesSent.addAndGet(size);
    tracker.recordPage(source);
  }

  void releaseIterators() {
    if (answer != null) {
      answer.releaseIterators();
    }
  }

  boolean hasEnded() {
    return answer == null || answer.hasEnded();
  }

  /** Releases the snapshot. Idempotent. */
  void release() {
    try {
      if (answer != null) {
        answer.close();
      }
    } finally {
      if (isSnapshotCounted) {
        isSnapshotCounted = false;
        stats.snapshotsPinned.decrementAndGet();
      }
    }
  }

  @Nullable Answer answer() {
    return answer;
  }
}
