package bindery.kea.ha.feed;

import bindery.feeder.ItemOutcome;
import bindery.feeder.ItemTracker;
import bindery.v1.Conflict;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.LeaseUpdate;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Collects the outcomes of the items of one submission into its result. Thread-safe. */
public final class PendingItems {
  public final CompletableFuture<DeliveryResult> delivery = new CompletableFuture<>();

  private final List<Item> items;
  private final boolean needsFollowUps;

  @GuardedBy("this") private final Map<Integer, String> rejects = new HashMap<>();

  @GuardedBy("this") private final Set<Integer> stale = new HashSet<>();

  @GuardedBy("this") private final Set<Integer> skipped = new HashSet<>();

  @GuardedBy("this") private final List<Conflict> conflicts = new ArrayList<>();

  @GuardedBy("this") private int outcomeCount;

  /** Creates the result; see {@link ItemTracker.Receiver#needsFollowUps}. */
  public PendingItems(List<Item> items, boolean needsFollowUps) {
    this.items = items;
    this.needsFollowUps = needsFollowUps;
    if (items.isEmpty()) {
      delivery.complete(DeliveryResult.of(DeliveryResult.State.COMMITTED));
    }
  }

  /** Returns the receiver for the item with this index. */
  public ItemTracker.Receiver receiver(int index) {
    return new ItemTracker.Receiver() {
      @Override
      public void onOutcome(ItemOutcome outcome) {
        add(index, outcome).ifPresent(delivery::complete);
      }

      @Override
      public boolean needsFollowUps() {
        return needsFollowUps;
      }

      @Override
      public void onLost() {
        delivery.complete(DeliveryResult.of(DeliveryResult.State.LATE));
      }
    };
  }

  /** Returns the result if this was the last outcome. */
  private synchronized Optional<DeliveryResult> add(int index, ItemOutcome outcome) {
    if (outcome.isRejected()) {
      rejects.put(index, outcome.reason());
      if (outcome.isSkipped()) {
        skipped.add(index);
      }
    } else if (outcome.isStale()) {
      stale.add(index);
    } else if (outcome.result().getOutcome() == ItemResult.Outcome.SEEN_BEFORE) {
      assumeConflicts(items.get(index).getExchange());
    }
    conflicts.addAll(outcome.result().getConflictsList());
    outcomeCount++;
    return outcomeCount < items.size()
        ? Optional.empty()
        : Optional.of(
            new DeliveryResult(DeliveryResult.State.COMMITTED, rejects, stale, skipped, conflicts));
  }

  // The real conflicts were in the lost acknowledgement. A correction with version 0 gets them
  // again.
  @GuardedBy("this") private void assumeConflicts(Exchange exchange) {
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
}
