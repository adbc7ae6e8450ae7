package bindery.kea.ha.feed;

import bindery.feeder.LostAckProbe;
import bindery.feeder.OversizedClientMarker;
import bindery.v1.Conflict;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.LeaseUpdate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Collects the results of one {@link HaFeed} submission. Guarded by the feed's lock. */
public final class PendingItems {
  final long firstSequence;
  final long lastSequence;
  final boolean isSyncItem;
  final List<Item> items;
  public final CompletableFuture<DeliveryResult> delivery = new CompletableFuture<>();
  private final Map<Integer, String> rejects = new HashMap<>();
  private final Set<Integer> stale = new HashSet<>();
  private final Set<Integer> overLimit = new HashSet<>();
  private final List<Conflict> conflicts = new ArrayList<>();
  private boolean isSeenBefore;

  public PendingItems(List<Item> items, long firstSequence, long lastSequence, boolean isSyncItem) {
    this.items = items;
    this.firstSequence = firstSequence;
    this.lastSequence = lastSequence;
    this.isSyncItem = isSyncItem;
  }

  /** Assigns each result to its submission. Both lists must be in sequence order. */
  public static void assignResults(Collection<PendingItems> entries, List<ItemResult> results) {
    Iterator<PendingItems> iterator = entries.iterator();
    PendingItems entry = null;
    for (ItemResult result : results) {
      while ((entry == null || entry.lastSequence < result.getSequence()) && iterator.hasNext()) {
        entry = iterator.next();
      }
      if (entry != null
          && entry.firstSequence <= result.getSequence()
          && result.getSequence() <= entry.lastSequence) {
        entry.addResult(result);
      }
    }
  }

  private void addResult(ItemResult result) {
    int index = (int) (result.getSequence() - firstSequence);
    if (result.getOutcome() == Outcome.REJECTED) {
      rejects.put(index, result.getMessage() + " [" + result.getReason() + "]");
      if (OversizedClientMarker.isLimitExceeded(result)) {
        overLimit.add(index);
      }
    } else if (result.getOutcome() == Outcome.STALE) {
      stale.add(index);
    } else if (result.getOutcome() == Outcome.SEEN_BEFORE) {
      isSeenBefore = true;
      assumeConflicts(items.get(index).getExchange());
    }
    conflicts.addAll(result.getConflictsList());
  }

  // The real conflicts were in the lost acknowledgement. A correction with version 0 gets them
  // again.
  private void assumeConflicts(Exchange exchange) {
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      conflicts.add(
          Conflict.newBuilder()
              .setKind(lease.getKind())
              .setAddress(lease.getAddress())
              .setPrefixLength(lease.getPrefixLength())
              .setClient(exchange.getClient())
              .setCltt(exchange.getCltt())
              .build());
    }
  }

  public void completeAsCommitted() {
    delivery.complete(
        new DeliveryResult(DeliveryResult.State.COMMITTED, rejects, stale, overLimit, conflicts));
  }

  /**
   * Returns the probe for a resync item whose acknowledgement was lost; empty if the outcome is
   * known or does not matter.
   */
  Optional<Item> probe() {
    return isSyncItem && isSeenBefore ? LostAckProbe.of(items.get(0)) : Optional.empty();
  }
}
