package bindery.store.apply.lease;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.store.model.LevelRules;
import bindery.store.row.AccessLine;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientDetails;
import bindery.store.row.DecodedExchange;

/**
 * Chooses and updates bindings at levels 1 to 5, where a client has one binding on each link. These
 * rules are frozen; {@link BindingChooser} and {@link AttributeUpdater} have the current ones.
 */
final class Level5BindingRule {
  private Level5BindingRule() {}

  static BindingRecord choose(Overlay overlay, int link, Duid client) {
    return overlay.binding(new BindingKey(link, client));
  }

  static void update(
      Overlay overlay,
      BindingRecord binding,
      DecodedExchange exchange,
      LeasePeriodTracker periods,
      long now) {
    LevelRules rules = overlay.rules();
    Bytes hardwareAddress = ClientDetails.hardwareAddressAfter(binding, exchange, rules);
    if (exchange.relayed() && isMove(binding, exchange, rules)) {
      periods.move(binding);
    } else if (rules.ignoresRepeatedUpdates()
        && binding.cltt() == exchange.cltt()
        && binding.relayData().equals(exchange.relayData())
        && binding.options().equals(exchange.options())
        && binding.hardwareAddress().equals(hardwareAddress)) {
      return;
    }
    binding.setCltt(exchange.cltt());
    binding.setOptions(exchange.options());
    if (exchange.relayed()) {
      binding.setLine(exchange.relayData(), exchange.relayIds(), exchange.remoteIds());
    } else {
      binding.setRelayData(exchange.relayData());
    }
    binding.setHardwareAddress(hardwareAddress);
    binding.setLastChange(now);
    overlay.markChanged(binding);
  }

  private static boolean isMove(BindingRecord binding, DecodedExchange exchange, LevelRules rules) {
    return !binding.hasIds(exchange.relayIds(), exchange.remoteIds())
        || (rules.recordsLineChanges()
            && AccessLine.differs(binding.relayData(), exchange.relayData()));
  }
}
