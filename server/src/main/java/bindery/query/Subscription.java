package bindery.query;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.BindingChange;
import bindery.store.BindingCursor;
import bindery.store.BindingKey;
import bindery.store.BindingState;
import bindery.store.HeldBinding;
import bindery.store.HeldLease;
import bindery.store.Selector;
import bindery.store.StoreView;
import bindery.store.Topology;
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
record Subscription(Selector selector, Ipv6Address linkAddress, List<String> allowedLinks) {
  /** A placeholder for an answer that is not planned yet. */
  static final Subscription ALL =
      new Subscription(new Selector.All(List.of()), Ipv6Address.UNSPECIFIED, List.of());

  /**
   * Returns the selector of the bindings whose changes can affect the answer. By address, that
   * includes other links: the longest match decides the answer, wherever it is.
   */
  Selector trigger() {
    return selector instanceof Selector.ByAddress by
        ? new Selector.ByAddress(by.address(), List.of())
        : selector;
  }

  /**
   * Returns the leases that the subscriber may have to drop after a change. They are checked
   * against the store before they are reported. Empty if the change does not affect the answer.
   */
  Optional<Set<LeaseKey>> mayHaveLost(BindingChange change) {
    Selector trigger = trigger();
    if (!trigger.finds(traits(change.key(), change.after()))) {
      return trigger.finds(traits(change.key(), change.before()))
          ? Optional.of(change.before().leases())
          : Optional.empty();
    }
    // A shortened lease can expire before the subscriber reads its new lifetime.
    Set<LeaseKey> lost = change.lost();
    Map<LeaseKey, Long> endsBefore = new HashMap<>();
    change.before().held().forEach(lease -> endsBefore.put(lease.key(), lease.validEnd()));
    for (HeldLease lease : change.after().held()) {
      if (lease.validEnd() < endsBefore.getOrDefault(lease.key(), Long.MIN_VALUE)) {
        lost.add(lease.key());
      }
    }
    return Optional.of(lost);
  }

  private static Selector.Traits traits(BindingKey key, BindingState state) {
    return new Selector.Traits(key, state.relayIds(), state.remoteIds(), state.leases());
  }

  /** Returns true if the subscriber may get messages about bindings on that link. */
  boolean includesLink(int link) {
    return selector.links().isEmpty() || selector.links().contains(link);
  }

  /** Returns true if the binding is part of the answer in that snapshot. */
  boolean includes(HeldBinding held, StoreView view) {
    if (!(selector instanceof Selector.ByAddress)) {
      return selector.finds(traits(held.key(), held.state()));
    }
    try (BindingCursor owner = view.scan(selector, false, RunOuts.knownUntil(view))) {
      return owner.next()
          && held.key().equals(new BindingKey(owner.linkId(), owner.row().client()));
    }
  }

  /** Returns the bindings that compete for the queried address; empty for other query types. */
  List<BindingKey> owners(StoreView view) {
    return selector instanceof Selector.ByAddress by ? view.owners(by.address()) : List.of();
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
