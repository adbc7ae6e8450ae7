package bindery.query.active;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.row.BindingChange;
import bindery.store.scan.BindingSelector;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Indexes active leasequery answers by their query key, to find those that a binding change
 * affects. The cost of a lookup does not depend on the number of unaffected answers. Thread-safe.
 */
final class SubscriptionIndex {
  @GuardedBy("this") private final Set<ActiveAnswer> all = new LinkedHashSet<>();

  @GuardedBy("this") private final Set<ActiveAnswer> unfiltered = new LinkedHashSet<>();

  @GuardedBy("this") private final Map<Object, Set<ActiveAnswer>> byKey = new HashMap<>();

  @GuardedBy("this") private final TreeMap<Ipv6Address, Set<ActiveAnswer>> byAddress = new TreeMap<>();

  synchronized void add(ActiveAnswer answer, BindingSelector selector) {
    all.add(answer);
    if (selector instanceof BindingSelector.ByAddress by) {
      byAddress.computeIfAbsent(by.address(), key -> new LinkedHashSet<>()).add(answer);
      return;
    }
    Collection<Object> keys = keys(selector);
    if (keys.isEmpty()) {
      unfiltered.add(answer);
    }
    for (Object key : keys) {
      byKey.computeIfAbsent(key, unused -> new LinkedHashSet<>()).add(answer);
    }
  }

  synchronized void remove(ActiveAnswer answer) {
    all.remove(answer);
    unfiltered.remove(answer);
    byKey.values().removeIf(answers -> answers.remove(answer) && answers.isEmpty());
    byAddress.values().removeIf(answers -> answers.remove(answer) && answers.isEmpty());
  }

  // A key is a link id, a remote-ID, a client DUID, or a relay DUID wrapped in its own type.
  private static Collection<Object> keys(BindingSelector selector) {
    if (selector instanceof BindingSelector.ByRelay by) {
      return List.of(new RelayKey(by.relay()));
    }
    if (selector instanceof BindingSelector.ByRemote by) {
      return List.of(by.remote());
    }
    if (selector instanceof BindingSelector.ByClient by) {
      return List.of(by.client());
    }
    return List.copyOf(selector.links());
  }

  private record RelayKey(Duid relay) {}

  synchronized List<ActiveAnswer> all() {
    return List.copyOf(all);
  }

  synchronized int size() {
    return all.size();
  }

  synchronized Collection<ActiveAnswer> affectedBy(BindingChange change) {
    if (all.isEmpty()) {
      return List.of();
    }
    List<ActiveAnswer> found = new ArrayList<>(unfiltered);
    add(found, change.key().link());
    add(found, change.key().client());
    for (Duid relay : change.relayIds()) {
      add(found, new RelayKey(relay));
    }
    for (RemoteId remote : change.remoteIds()) {
      add(found, remote);
    }
    if (!byAddress.isEmpty()) {
      change.leases().forEach(lease -> add(found, lease));
    }
    return found.size() < 2 ? found : new LinkedHashSet<>(found);
  }

  @GuardedBy("this") private void add(List<ActiveAnswer> found, Object key) {
    Set<ActiveAnswer> answers = byKey.get(key);
    if (answers != null) {
      found.addAll(answers);
    }
  }

  @GuardedBy("this") private void add(List<ActiveAnswer> found, LeaseKey lease) {
    for (Map.Entry<Ipv6Address, Set<ActiveAnswer>> entry :
        byAddress.tailMap(lease.prefix().address(), true).entrySet()) {
      if (!lease.prefix().contains(entry.getKey())) {
        return;
      }
      found.addAll(entry.getValue());
    }
  }
}
