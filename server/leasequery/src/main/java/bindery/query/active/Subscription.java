package bindery.query.active;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.scan.StoredBinding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which bindings an active query covers: exactly those that a bulk query would return.
 * Immutable.
 *
 * @param selector the query's plan under the current links
 * @param linkAddress the query's link-address; unspecified if it has none
 * @param allowedLinks the names of the links that the requestor may see; empty for all
 */
record Subscription(BindingSelector selector, Ipv6Address linkAddress, List<String> allowedLinks) {
  static final Subscription ALL =
      new Subscription(new BindingSelector.All(List.of()), Ipv6Address.UNSPECIFIED, List.of());

  /**
   * Returns the selector of the bindings whose changes can affect the answer. By address, that
   * includes other links: the longest match decides the answer, wherever it is.
   */
  BindingSelector trigger() {
    return selector instanceof BindingSelector.ByAddress by
        ? new BindingSelector.ByAddress(by.address(), List.of())
        : selector;
  }

  /**
   * Returns the leases that the subscriber may have to drop after a change. They are checked
   * against the store before they are reported. Empty if the change does not affect the answer.
   */
  Optional<Set<LeaseKey>> mayHaveLost(BindingChange change) {
    BindingSelector trigger = trigger();
    if (!trigger.matches(traits(change.key(), change.after()))) {
      return trigger.matches(traits(change.key(), change.before()))
          ? Optional.of(change.before().leaseKeys())
          : Optional.empty();
    }
    // A shortened lease can expire before the subscriber reads its new lifetime.
    Set<LeaseKey> lost = change.removedLeases();
    Map<LeaseKey, Long> endsBefore = new HashMap<>();
    change.before().storedLeases().forEach(lease -> endsBefore.put(lease.key(), lease.validEnd()));
    for (StoredLease lease : change.after().storedLeases()) {
      if (lease.validEnd() < endsBefore.getOrDefault(lease.key(), Long.MIN_VALUE)) {
        lost.add(lease.key());
      }
    }
    return Optional.of(lost);
  }

  private static BindingSelector.MatchFields traits(BindingKey key, BindingState state) {
    return new BindingSelector.MatchFields(
        key, state.relayIds(), state.remoteIds(), state.leaseKeys());
  }

  /** Returns true if the subscriber may get messages about bindings on that link. */
  boolean includesLink(int link) {
    return selector.links().isEmpty() || selector.links().contains(link);
  }

  boolean includes(StoredBinding binding, StoreView view) {
    if (!(selector instanceof BindingSelector.ByAddress)) {
      return selector.matches(traits(binding.key(), binding.state()));
    }
    try (BindingCursor owner = view.scan(selector, false, LeaseExpiryTracker.knownUntil(view))) {
      return owner.next() && binding.key().equals(owner.key());
    }
  }

  /** Returns the bindings that compete for the queried address; empty for other query types. */
  List<BindingKey> owners(StoreView view) {
    return selector instanceof BindingSelector.ByAddress by
        ? view.bindingsOf(by.address())
        : List.of();
  }

  /**
   * Returns true if the query selected a link in its former state and does not now, or the reverse.
   * The bindings of that link then entered or left the answer without a change of their own.
   */
  boolean selectsDifferently(Topology formerLink) {
    if (selector.links().isEmpty()) {
      return false;
    }
    Link link = formerLink.links().get(0);
    boolean wasSelected =
        (linkAddress.isUnspecified() || !formerLink.containing(linkAddress).isEmpty())
            && (allowedLinks.isEmpty() || allowedLinks.contains(link.getName()));
    return wasSelected != includesLink(link.getId());
  }
}
