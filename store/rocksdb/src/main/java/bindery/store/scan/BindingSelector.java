package bindery.store.scan;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.row.BindingKey;
import java.util.Collection;
import java.util.List;

/**
 * Specifies which bindings a read returns: all, or those of a link, relay-ID, remote-ID, client or
 * address. A non-empty {@code links} list restricts the result to those links.
 */
public sealed interface BindingSelector {
  /** Returns the links to search, ascending and distinct; empty for any link. */
  List<Integer> links();

  /**
   * Holds the fields of a binding that selectors match against.
   *
   * @param leases the leases to match by address: all of the binding's, or one
   */
  record MatchFields(
      BindingKey key,
      Collection<Duid> relayIds,
      Collection<RemoteId> remoteIds,
      Collection<LeaseKey> leases) {}

  /** Returns true if this selector matches a current or former binding with these fields. */
  default boolean matches(MatchFields binding) {
    return (links().isEmpty() || links().contains(binding.key().link()))
        && matchesIgnoringLink(binding);
  }

  boolean matchesIgnoringLink(MatchFields binding);

  record All(List<Integer> links) implements BindingSelector {
    public All {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return true;
    }
  }

  /** Selects every binding on the links, of which there must be at least one. */
  record ByLink(List<Integer> links) implements BindingSelector {
    public ByLink {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return true;
    }
  }

  /** Selects the bindings whose newest relayed exchange carried the relay-ID. */
  record ByRelay(Duid relay, List<Integer> links) implements BindingSelector {
    public ByRelay {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return binding.relayIds().contains(relay);
    }
  }

  /** Selects the bindings whose newest relayed exchange carried the remote-ID. */
  record ByRemote(RemoteId remote, List<Integer> links) implements BindingSelector {
    public ByRemote {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return binding.remoteIds().contains(remote);
    }
  }

  record ByClient(Duid client, List<Integer> links) implements BindingSelector {
    public ByClient {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return binding.key().client().equals(client);
    }
  }

  /**
   * Selects the binding that holds the address, as an address lease or else in the longest
   * delegated prefix that contains it.
   */
  record ByAddress(Ipv6Address address, List<Integer> links) implements BindingSelector {
    public ByAddress {
      links = List.copyOf(links);
    }

    @Override
    public boolean matchesIgnoringLink(MatchFields binding) {
      return binding.leases().stream().anyMatch(lease -> lease.prefix().contains(address));
    }
  }
}
