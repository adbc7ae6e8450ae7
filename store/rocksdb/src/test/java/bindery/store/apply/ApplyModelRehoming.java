package bindery.store.apply;

import bindery.model.LeaseKey;
import bindery.store.apply.ApplyModelState.Attributes;
import bindery.store.apply.ApplyModelState.ModelLease;
import bindery.store.row.BindingKey;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Models re-homing: moves the leases of an {@link ApplyModel} to the links they now belong to. */
final class ApplyModelRehoming {
  private static final int NO_LINK = 0;

  private final ApplyModel model;

  ApplyModelRehoming(ApplyModel model) {
    this.model = model;
  }

  /**
   * Returns the leases that a scan after a change of this link would move even without a change.
   */
  Set<LeaseKey> misplaced(int changed) {
    Set<LeaseKey> found = new TreeSet<>();
    model
        .leases()
        .forEach(
            (key, lease) -> {
              if (resolveAgain(key, lease, Set.of(changed)) != lease.binding().link()) {
                found.add(key);
              }
            });
    return found;
  }

  /**
   * Re-homes all leases after a change of one link.
   *
   * @param stays tests whether a lease stays although it resolves to another link
   */
  void rehomeAll(int changed, Predicate<LeaseKey> stays, long now) {
    List.copyOf(model.bindings().keySet()).forEach(key -> rehome(key, Set.of(changed), stays, now));
  }

  private void rehome(BindingKey from, Set<Integer> changed, Predicate<LeaseKey> stays, long now) {
    Map<LeaseKey, Integer> resolved = new TreeMap<>();
    model
        .leasesOf(from)
        .forEach((key, lease) -> resolved.put(key, resolveAgain(key, lease, changed)));
    resolved.values().removeIf(link -> link == from.link());
    if (from.link() == NO_LINK || model.links().exists(from.link())) {
      resolved.keySet().removeIf(stays);
    }
    Attributes attributes = model.bindings().getOrDefault(from, Attributes.NONE);
    resolved.forEach(
        (key, link) -> {
          BindingKey to = new BindingKey(link, from.client());
          Attributes targetAttributes = model.bindings().getOrDefault(to, Attributes.NONE);
          boolean sourceWins =
              model.leasesOf(to).isEmpty() || attributes.clt() > targetAttributes.clt();
          model.bindings().put(to, (sourceWins ? attributes : targetAttributes).changedAt(now));
          model.bindings().computeIfPresent(from, (same, left) -> left.changedAt(now));
          model.leases().computeIfPresent(key, (same, lease) -> lease.movedTo(to));
        });
    model.dropEmpty();
  }

  private int resolveAgain(LeaseKey key, ModelLease lease, Set<Integer> changed) {
    OptionalInt direct = model.links().byHintOrPrefix(key, lease.hint());
    if (direct.isPresent()) {
      return direct.getAsInt();
    }
    for (Map.Entry<LeaseKey, ModelLease> other : model.leasesOf(lease.binding()).entrySet()) {
      OptionalInt siblingLink =
          model.links().byHintOrPrefix(other.getKey(), other.getValue().hint());
      if (other.getKey().kind() == LeaseKey.Kind.ADDRESS
          && other.getValue().clt() == lease.clt()
          && siblingLink.isPresent()) {
        return siblingLink.getAsInt();
      }
    }
    OptionalInt bySubnet = model.links().bySubnet(lease.hint());
    if (bySubnet.isPresent()) {
      return bySubnet.getAsInt();
    }
    int link = lease.binding().link();
    return model.links().exists(link) && !changed.contains(link) ? link : NO_LINK;
  }
}
