package bindery.raft;

import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.store.EntryLimits;
import java.util.Optional;

/**
 * What a command must keep to before it is proposed.
 *
 * @param levelSupported the highest level whose rules this program knows
 */
record CommandLimits(int levelSupported) {
  /** The most octets of one encoded command. */
  static final int COMMAND_BYTES_MAX = 256 << 10;

  /**
   * The most octets of an exchange, once for each relay-ID: more than this program's feed takes.
   */
  private static final long COPIES_BYTES_MAX = (long) EntryLimits.IDS_MAX * COMMAND_BYTES_MAX;

  /** Why a command of this node is refused; empty if it is not. */
  Optional<String> fault(Command command, int octets) {
    if (command.getProposedAtMillis() != 0) {
      return Optional.of(
          "a command with a stamp of " + command.getProposedAtMillis() + " (expected 0)");
    }
    if (octets > COMMAND_BYTES_MAX) {
      return Optional.of(
          "a command of " + octets + " octets (expected at most " + COMMAND_BYTES_MAX + ")");
    }
    return ruleFault(command);
  }

  /**
   * Why a command, maybe another member's, is refused for its level, or for how much would be
   * written for each of its octets; empty if it is not. A member of an earlier program does not
   * look at the latter itself.
   */
  Optional<String> ruleFault(Command command) {
    if (command.getLevel() > levelSupported) {
      return Optional.of("level " + command.getLevel() + " (expected <= " + levelSupported + ")");
    }
    for (Group group : command.getApply().getGroupsList()) {
      for (Item item : group.getItemsList()) {
        Exchange exchange = item.getExchange();
        long bytes = (long) exchange.getRelayIdsCount() * exchange.getSerializedSize();
        if (bytes > COPIES_BYTES_MAX) {
          return Optional.of(
              "an exchange of source "
                  + group.getSource()
                  + " that would take "
                  + bytes
                  + " octets in rows, once for each of its relay-IDs (expected <= "
                  + COPIES_BYTES_MAX
                  + ")");
        }
      }
    }
    return Optional.empty();
  }
}
