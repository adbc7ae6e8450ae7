package bindery.store.apply.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.LeaseRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks after each log entry that a link whose queries do not wait has all its leases. It resolves
 * every stored lease, and knows nothing of how re-homing is planned.
 *
 * <p>Only link changes count. A lease does not move merely because its source was removed, or
 * because another lease of its binding has changed.
 */
public final class LinkCompleteness {
  private Map<LeaseKey, Placement> previous = Map.of();

  /**
   * Describes one stored lease.
   *
   * @param resolved the link that it belongs to
   * @param mustMove true if it is on another link because of a link change
   */
  private record Placement(BindingRecord binding, int resolved, boolean mustMove) {}

  /** Checks the state after an entry. Call this for every entry. */
  public void check(StoreView view) {
    LinkResolver links = new LinkResolver(view.topology(), view::sources);
    Map<LeaseKey, Placement> current = new HashMap<>();
    for (BindingRecord binding : readBindings(view)) {
      for (LeaseRecord lease : binding.leases().values()) {
        int resolved = resolve(links, binding, lease.key());
        boolean mustMove =
            resolved != binding.link() && followsLinkChange(view, links, binding, lease.key());
        current.put(lease.key(), new Placement(binding, resolved, mustMove));
        if (mustMove) {
          assertThat(view.isRehoming(List.of(resolved)))
              .as(
                  "link %d waits for %s, which is on link %d",
                  resolved, lease.key(), binding.link())
              .isTrue();
        }
        checkRelayFinds(view, binding, lease);
      }
    }
    previous = current;
  }

  private boolean followsLinkChange(
      StoreView view, LinkResolver links, BindingRecord binding, LeaseKey lease) {
    Placement before = previous.get(lease);
    if (before == null || !before.binding().key().equals(binding.key())) {
      return false;
    }
    int resolved = resolve(links, binding, lease);
    if (view.linksChanged() != view.revision()) {
      return before.mustMove() && before.resolved() == resolved;
    }

    return (before.mustMove() || before.resolved() == binding.link())
        && resolve(links, before.binding(), lease) == resolved;
  }

  private static int resolve(LinkResolver links, BindingRecord binding, LeaseKey lease) {
    return links.resolveStored(binding.indexedLease(lease), binding).orElse(binding.link());
  }

  /** Checks that a relay finds its client on the link that the server chose. */
  private static void checkRelayFinds(StoreView view, BindingRecord binding, LeaseRecord lease) {
    Ipv6Address relay = lease.hint().linkAddress();
    Link link = view.topology().byId(binding.link()).orElse(Link.getDefaultInstance());
    if (relay != null
        && lease.hint().hasSubnet()
        && lease.hint().name().isEmpty()
        && lease.isLive(view.clusterTime().second())
        && link.getSubnetsCount() > 0
        && link.getInterfaceIdsCount() == 0
        && !view.isRehoming(relay)) {
      assertThat(view.linksOf(relay))
          .as("the links of relay %s, for %s", relay, lease.key())
          .contains(binding.link());
    }
  }

  private static List<BindingRecord> readBindings(StoreView view) {
    List<BindingRecord> bindings = new ArrayList<>();
    PinnedSnapshot pinned = view.pin();
    try (RowIterator rows = pinned.reader().all(ColumnFamily.BINDING)) {
      while (rows.next()) {
        bindings.add(BindingCodec.decode(BindingKey.parse(rows.key(), 0), rows.value()));
      }
    } finally {
      pinned.release();
    }
    return bindings;
  }
}
