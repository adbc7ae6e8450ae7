package bindery.kea.ha.reconcile;

import java.time.Duration;

/**
 * Decides when a reconciliation may skip the usual pause. The first one of a gap restores the
 * routes at once, but Kea's backlog of old updates can outlast it, and keep the gap open. The next
 * one then starts when that backlog has ended.
 *
 * <p>This happens once for each gap, so that a server whose updates are lost again and again is not
 * read without a pause. Not thread-safe.
 */
final class BacklogFollowUp {
  // Kea sends its backlog without such a break.
  static final Duration BREAK_MIN = Duration.ofSeconds(3);

  private enum State {
    NOT_NEEDED,
    WAITING,
    USED
  }

  private State state = State.NOT_NEEDED;

  /** Notes the end of a complete reconciliation. */
  void onReconciled(boolean isGapOpen) {
    if (!isGapOpen) {
      state = State.NOT_NEEDED;
    } else if (state == State.NOT_NEEDED) {
      state = State.WAITING;
    }
  }

  /** Returns true if it should start now, given the time since the gap's last cause. */
  boolean isDue(Duration sinceLastCause) {
    return state == State.WAITING && sinceLastCause.compareTo(BREAK_MIN) >= 0;
  }

  void onStarted() {
    state = State.USED;
  }
}
