package bindery.query.active;

import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.row.BindingKey;
import bindery.store.scan.BindingSelector;
import bindery.store.scan.StoredBinding;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which binding updates to send to an active leasequery subscriber for one changed binding.
 *
 * <p>A lost lease gets zero lifetimes, unless it is now live in another binding of the answer: the
 * relay must not withdraw a route that the other binding replaces. That binding is reported first,
 * from the same snapshot. Otherwise the lease could end or expire there before its turn, and the
 * subscriber would keep the lease as it was.
 *
 * <p>Not thread-safe.
 */
final class ChangeReport {
  private final PendingBindings.Item item;
  private final Subscription subscription;
  private final Set<LeaseKey> lost;
  private final Deque<BindingKey> competitors = new ArrayDeque<>();
  private boolean isOwnReported;

  ChangeReport(PendingBindings.Item item, Subscription subscription) {
    this.item = item;
    this.subscription = subscription;
    lost = new LinkedHashSet<>(item.lost());
  }

  /** Returns the revision that a snapshot must have reached for {@link #next}. */
  long revision() {
    return item.revision();
  }

  boolean isDone() {
    return isOwnReported && competitors.isEmpty();
  }

  /**
   * Returns the next binding to send; null if this step has none.
   *
   * @param previous the binding that the subscriber got last; null if none
   * @param reachedMillis all changes up to this cluster time were queued before this item was
   *     dequeued
   */
  @Nullable ChangedBinding next(
      StoreView view, @Nullable ChangedBinding previous, long reachedMillis) {
    if (isOwnReported) {
      return report(competitors.remove(), Set.of(), 0, view, reachedMillis);
    }
    long now = ChangedBinding.toDhcpSeconds(view.clusterTimeMillis());
    Map<BindingKey, Optional<StoredBinding>> read = new HashMap<>();
    for (LeaseKey lease : Set.copyOf(lost)) {
      StoredBinding holder =
          view.bindingOf(lease)
              .flatMap(key -> read.computeIfAbsent(key, unused -> included(key, view)))
              .orElse(null);
      if (holder == null || !holder.row().isLive(lease, now)) {
        continue;
      }
      lost.remove(lease);
      boolean isKnown = previous != null && previous.hasLive(holder.key(), lease);
      if (!isKnown && !holder.key().equals(item.key())) {
        return report(holder.key(), Set.of(), 0, view, reachedMillis);
      }
    }
    isOwnReported = true;
    // A change of one owner of the address can hide or reveal the owner of a shorter prefix.
    competitors.addAll(subscription.owners(view));
    competitors.remove(item.key());
    if (lost.isEmpty() && previous != null && previous.isCurrent(item.key(), view)) {
      return null;
    }
    return report(item.key(), lost, item.cltt(), view, reachedMillis);
  }

  private Optional<StoredBinding> included(BindingKey key, StoreView view) {
    return view.binding(key).filter(binding -> subscription.includes(binding, view));
  }

  private @Nullable ChangedBinding report(
      BindingKey key, Set<LeaseKey> ended, long endedCltt, StoreView view, long reachedMillis) {
    if (!subscription.includesLink(key.link())) {
      return null;
    }
    StoredBinding binding = view.binding(key).orElse(null);
    boolean isIncluded = binding != null && subscription.includes(binding, view);
    Set<LeaseKey> zeroed = new LinkedHashSet<>(ended);
    if (binding != null
        && !isIncluded
        && subscription.selector() instanceof BindingSelector.ByAddress) {
      zeroed.addAll(
          binding.state().leaseKeys()); // its other leases left the answer with the address
    }
    boolean isLive =
        binding != null
            && isIncluded
            && binding.row().isLive(ChangedBinding.toDhcpSeconds(view.clusterTimeMillis()));
    if (!isLive && zeroed.isEmpty()) {
      return null;
    }
    long cltt = binding == null ? endedCltt : Math.max(endedCltt, binding.row().cltt());
    return new ChangedBinding(key, isLive ? binding : null, zeroed, cltt, view, reachedMillis);
  }
}
