package bindery.store.apply.lease;

import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientLine;
import bindery.store.row.DecodedExchange;

/**
 * Handles an exchange that grants nothing at levels 1 to 6, where even an expired lease occupies
 * its line. These rules are frozen; {@link BindingMover} has the current ones.
 */
final class Level6MoveRule {
  private Level6MoveRule() {}

  static BindingRecord chooseWithoutLease(
      Overlay overlay, DecodedExchange exchange, BindingKey primary) {
    BindingRecord first = overlay.binding(primary);
    if (!overlay.rules().storesLinePerLease() || !exchange.relayed()) {
      return first;
    }
    BindingRecord onLine =
        overlay.binding(primary.forLine(ClientLine.of(exchange).pathHash(), false));
    return onLine.leases().isEmpty() ? first : onLine;
  }

  /** Moves only a primary binding, and returns false if the binding stays on its line. */
  static boolean move(
      Overlay overlay,
      DecodedExchange exchange,
      BindingRecord binding,
      AttributeUpdater attributes) {
    boolean moves = binding.equals(chooseWithoutLease(overlay, exchange, binding.key().primary()));
    if (moves) {
      attributes.update(binding);
    }
    return moves;
  }
}
