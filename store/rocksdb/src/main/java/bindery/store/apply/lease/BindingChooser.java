package bindery.store.apply.lease;

import bindery.model.Duid;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientLine;
import bindery.store.row.DecodedExchange;
import bindery.store.row.FormerBinding;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the binding for each lease of one exchange or one re-homed binding.
 *
 * <p>Leases on the same line share a binding. The first line gets the client's primary binding, so
 * a client with one line costs nothing extra. A server such as Kea reports a move one lease at a
 * time. The client then has two bindings until its last lease has moved, and {@link
 * #restorePrimary} makes them one again.
 */
final class BindingChooser {
  private final Overlay overlay;
  // The line that each primary binding will get from an earlier lease of this exchange. No binding
  // changes until all leases are placed.
  private final Map<BindingKey, ClientLine> planned = new HashMap<>();

  // An exchange can have thousands of leases on one line, and hashing a line reads all its ids.
  private @Nullable ClientLine hashedLine;
  private long hash;

  BindingChooser(Overlay overlay) {
    this.overlay = overlay;
  }

  /** Returns the line and the binding of a put on this link. */
  LeaseDecision.Placement choose(
      LeaseCandidate put, int link, DecodedExchange exchange, Duid client) {
    BindingKey primary = new BindingKey(link, client);
    BindingRecord binding = put.binding();
    BindingRecord own = binding != null && binding.key().primary().equals(primary) ? binding : null;

    ClientLine line = ClientLine.UNKNOWN;
    if (exchange.relayed()) {
      line = ClientLine.of(exchange);
    } else if (own != null) {
      line = ClientLine.of(own);
    } else if (exchange.relaysUnknown()) {
      line = formerLine(put.tombstone(), primary);
    }
    return LeaseDecision.Placement.in(
        choose(primary, line, put.update().isRegistered(), own), line);
  }

  private static ClientLine formerLine(@Nullable Tombstone tombstone, BindingKey primary) {
    if (tombstone == null || !primary.client().equals(tombstone.client())) {
      return ClientLine.UNKNOWN;
    }
    FormerBinding former = tombstone.former();
    return former == null || former.link() != primary.link()
        ? ClientLine.UNKNOWN
        : ClientLine.of(former);
  }

  /** Returns the binding on another link for a lease of this one. */
  BindingRecord chooseOnLink(int link, BindingRecord from) {
    BindingKey primary = new BindingKey(link, from.client());
    return choose(primary, ClientLine.of(from), from.key().isRegistered(), null);
  }

  private BindingRecord choose(
      BindingKey key, ClientLine line, boolean isRegistered, @Nullable BindingRecord own) {
    if (isRegistered) {
      return overlay.binding(key.forLine(pathHash(line), true));
    }
    BindingRecord primary = overlay.binding(key);
    if (primary.leases().isEmpty() && own != null && !own.key().isRegistered()) {
      // Do not move this lease alone into the empty primary binding. restorePrimary later moves all
      // leases of the line together.
      return overlay.binding(key.forLine(pathHash(line), false));
    }
    ClientLine taken = planned.get(key);
    taken = taken == null ? ClientLine.of(primary) : taken;
    if (!taken.isKnown()) {
      planned.put(key, line);
      return primary;
    }
    return !line.isKnown() || taken.isSamePath(line)
        ? primary
        : overlay.binding(key.forLine(pathHash(line), false));
  }

  private long pathHash(ClientLine line) {
    if (!line.equals(hashedLine)) {
      hashedLine = line;
      hash = line.pathHash();
    }
    return hash;
  }

  /** Moves the leases of a further binding into the client's primary one, if that is empty. */
  void restorePrimary(BindingRecord binding, long now) {
    if (binding.key().isPrimary() || binding.key().isRegistered() || binding.leases().isEmpty()) {
      return;
    }
    BindingRecord primary = overlay.binding(binding.key().primary());
    if (primary.leases().isEmpty()) {
      transfer(binding, primary, now);
    }
  }

  /** Moves all leases and the attributes to another binding of the same client and link. */
  void transfer(BindingRecord from, BindingRecord to, long now) {
    to.copyAttributesFrom(from);
    to.setLastChange(now);
    for (LeaseRecord lease : List.copyOf(from.leases().values())) {
      overlay.remove(from, lease.key());
      overlay.put(to, lease, true);
    }
    from.clearAttributes();
  }
}
