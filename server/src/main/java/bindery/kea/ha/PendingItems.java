package bindery.kea.ha;

import bindery.feeder.ClientLimit;
import bindery.feeder.OutcomeQuestion;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Items that are on their way, of one caller. Guarded by its {@link LiveFeed}. */
final class PendingItems {
  final long first;
  final long through;
  final boolean isCopy;
  final List<Item> items;
  final CompletableFuture<Delivery> told = new CompletableFuture<>();
  final Map<Integer, String> rejects = new HashMap<>();
  final Set<Integer> stale = new HashSet<>();
  final Set<Integer> overLimit = new HashSet<>();
  private boolean isSeenBefore;

  /** Items of those sequences; copies belong to a sync. */
  PendingItems(List<Item> items, long first, long through, boolean isCopy) {
    this.items = items;
    this.first = first;
    this.through = through;
    this.isCopy = isCopy;
  }

  /** Notes results with whom they are for; both are in the order of their sequences. */
  static void note(Collection<PendingItems> entries, List<ItemResult> results) {
    Iterator<PendingItems> rest = entries.iterator();
    PendingItems entry = null;
    for (ItemResult result : results) {
      while ((entry == null || entry.through < result.getSequence()) && rest.hasNext()) {
        entry = rest.next();
      }
      if (entry != null
          && entry.first <= result.getSequence()
          && result.getSequence() <= entry.through) {
        entry.note(result);
      }
    }
  }

  private void note(ItemResult result) {
    int place = (int) (result.getSequence() - first);
    if (result.getOutcome() == Outcome.REJECTED) {
      rejects.put(place, result.getMessage() + " [" + result.getReason() + "]");
      if (ClientLimit.isExceeded(result)) {
        overLimit.add(place);
      }
    } else if (result.getOutcome() == Outcome.STALE) {
      stale.add(place);
    } else if (result.getOutcome() == Outcome.SEEN_BEFORE) {
      isSeenBefore = true;
    }
  }

  /**
   * What asks for the outcome of a copy that was applied before its acknowledgement was lost; empty
   * if the outcome is known, or need not be.
   */
  Optional<Item> question() {
    return isCopy && isSeenBefore ? OutcomeQuestion.of(items.get(0)) : Optional.empty();
  }
}
