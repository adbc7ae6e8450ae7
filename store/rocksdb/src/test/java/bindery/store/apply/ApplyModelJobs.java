package bindery.store.apply;

import bindery.model.LeaseKey;
import bindery.store.apply.ApplyModelState.ModelLease;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Models the store's sweep, source removal and purge on an {@link ApplyModel}. Each runs in one
 * step, and no sweep goes on hold.
 */
final class ApplyModelJobs {
  private static final long REMOVED = Long.MAX_VALUE;

  private final ApplyModel model;
  private final Set<LeaseKey> keptForSilent = new TreeSet<>();

  ApplyModelJobs(ApplyModel model) {
    this.model = model;
  }

  /** Removes the source from the leases that it has not reported since that generation began. */
  void sweep(String source, long generation, long now) {
    for (Map.Entry<LeaseKey, ModelLease> lease : Map.copyOf(model.leases()).entrySet()) {
      if (lease.getValue().holders().getOrDefault(source, generation) < generation) {
        removeFrom(lease.getKey(), lease.getValue(), source, generation, now);
      }
    }
    model.dropEmpty();
  }

  void remove(String source, long now) {
    sweep(source, REMOVED, now);
  }

  private void removeFrom(
      LeaseKey key, ModelLease lease, String source, long generation, long now) {
    Map<String, Long> holders = new TreeMap<>(lease.holders());
    holders.remove(source);
    if (!holders.isEmpty()) {
      model.leases().put(key, lease.withHolders(holders));
      return;
    }
    model.leases().remove(key);
    if (generation != REMOVED) {
      model
          .ended()
          .put(
              key,
              new ApplyModelState.ModelTombstone(
                  lease.binding().client(),
                  lease.clt(),
                  lease.feeder(),
                  lease.sequence(),
                  now,
                  source,
                  generation));
    }
    model
        .bindings()
        .computeIfPresent(lease.binding(), (same, attributes) -> attributes.changedAt(now));
  }

  /**
   * Removes what ended before the cutoff, unless a silent source holds it. Such a lease may stay
   * for a while after the source is back.
   *
   * @param stays tests whether the store has kept the lease
   */
  void purge(long cutoff, Set<String> silent, Predicate<LeaseKey> stays) {
    for (Map.Entry<LeaseKey, ModelLease> lease : List.copyOf(model.leases().entrySet())) {
      LeaseKey key = lease.getKey();
      if (lease.getValue().validEnd() >= cutoff) {
        continue;
      }
      if (lease.getValue().holders().keySet().stream().anyMatch(silent::contains)) {
        keptForSilent.add(key);
      } else if (!keptForSilent.contains(key) || !stays.test(key)) {
        model.leases().remove(key);
      }
    }
    keptForSilent.retainAll(model.leases().keySet());
    model.ended().values().removeIf(tombstone -> tombstone.at() < cutoff);
    model.dropEmpty();
  }
}
