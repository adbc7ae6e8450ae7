package bindery.raft.propose;

import bindery.raft.model.ProposalPriority;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Orders waiting proposals by {@link ProposalPriority}, and by arrival within one priority. Every
 * fifth turn goes to a bulk proposal, so that an import slows down but does not time out. Not
 * thread-safe.
 *
 * @param <T> a waiting proposal
 */
final class ProposalQueue<T> {
  private static final int LIVE_IN_A_ROW_MAX = 4;

  private final Deque<T> live = new ArrayDeque<>();
  private final Deque<T> bulk = new ArrayDeque<>();
  private int liveInARow;

  void add(T proposal, ProposalPriority priority) {
    (priority == ProposalPriority.LIVE ? live : bulk).add(proposal);
  }

  int size() {
    return live.size() + bulk.size();
  }

  /** Removes the proposal whose turn it is. The queue must not be empty. */
  T next() {
    if (live.isEmpty() || (!bulk.isEmpty() && liveInARow >= LIVE_IN_A_ROW_MAX)) {
      liveInARow = 0;
      return bulk.remove();
    }
    liveInARow = bulk.isEmpty() ? 0 : liveInARow + 1;
    return live.remove();
  }

  /** Removes and returns the oldest proposals of each priority for as long as they match. */
  List<T> removeWhile(Predicate<T> matches) {
    List<T> removed = new ArrayList<>();
    for (Deque<T> queue : List.of(live, bulk)) {
      while (!queue.isEmpty() && matches.test(queue.element())) {
        removed.add(queue.remove());
      }
    }
    return removed;
  }
}
