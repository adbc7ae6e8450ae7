package bindery.store.apply.lease;

import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientLine;
import bindery.store.row.DecodedExchange;

/**
 * Moves a client's binding to the line of an exchange that grants nothing: one with a SEEN lease,
 * or one without leases.
 *
 * <p>If the client already has a live lease on that line, the exchange is about that binding, and
 * no other one moves.
 */
final class BindingMover {
  private final Overlay overlay;
  private final DecodedExchange exchange;
  private final long now;

  BindingMover(Overlay overlay, DecodedExchange exchange, long now) {
    this.overlay = overlay;
    this.exchange = exchange;
    this.now = now;
  }

  /** Returns the binding that an exchange without leases updates. */
  BindingRecord chooseWithoutLease(BindingKey primary) {
    BindingRecord first = overlay.binding(primary);
    if (exchange.relayed()) {
      BindingRecord onLine = furtherBindingOnLine(primary);
      first = onLine.leases().isEmpty() ? first : onLine;
    }
    if (isLive(first)) {
      return first;
    }
    for (BindingKey key : overlay.linesOf(primary)) {
      if (!overlay.isFull() && isLive(overlay.binding(key))) {
        return overlay.binding(key);
      }
    }
    return first;
  }

  private BindingRecord furtherBindingOnLine(BindingKey primary) {
    return overlay.binding(primary.forLine(ClientLine.of(exchange).pathHash(), false));
  }

  private boolean isLive(BindingRecord binding) {
    return binding.leases().values().stream()
        .anyMatch(lease -> overlay.clocks().mayBeLive(lease, now));
  }

  /** Moves a binding that is on another line, and returns false if it stays there. */
  boolean move(
      BindingRecord binding, long cltt, AttributeUpdater attributes, ExchangeSizeCheck sizeCheck) {
    BindingKey key = binding.key().primary();
    if (binding.key().isPrimary()) {
      boolean moves = !isLive(furtherBindingOnLine(key));
      if (moves) {
        attributes.update(binding, cltt);
      }
      return moves;
    }
    // The key of a non-primary binding contains a hash of its line, so the line cannot change in
    // place. The leases move to another binding instead.
    BindingRecord primary = overlay.binding(key);
    BindingRecord further = furtherBindingOnLine(key);
    BindingRecord target = attributes.isFromOtherLine(primary) ? further : primary;
    if (binding.key().isRegistered()
        || isLive(target)
        || isLive(further)
        || !sizeCheck.mergeFits(exchange, target, binding)) {
      return false;
    }
    attributes.update(binding, cltt);
    attributes.update(target, cltt);
    new BindingChooser(overlay).transfer(binding, target, now);
    return true;
  }
}
