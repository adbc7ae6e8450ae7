package bindery.raft.propose;

import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.SetCluster;
import bindery.store.model.EntryLimits;
import java.util.Optional;

/** Checks a command's size, and that this version supports its level, before it is proposed. */
public record CommandLimits(int levelSupported) {
  /** The maximum size of an encoded command. */
  public static final int COMMAND_BYTES_MAX = 256 << 10;

  /**
   * Limits an exchange's size times its number of relay-IDs. This version's feed stays below it.
   */
  private static final long AMPLIFIED_BYTES_MAX = (long) EntryLimits.IDS_MAX * COMMAND_BYTES_MAX;

  Optional<String> check(Command command, int size) {
    if (command.getProposedAtMillis() != 0) {
      return Optional.of(
          "the command already has the timestamp "
              + command.getProposedAtMillis()
              + " (expected 0)");
    }
    if (size > COMMAND_BYTES_MAX) {
      return Optional.of(
          "the command is too large: %s bytes (expected at most %s)"
              .formatted(size, COMMAND_BYTES_MAX));
    }
    return checkRules(command);
  }

  /**
   * Returns why a command is refused for its level or its write amplification, or empty if it is
   * valid. The leader also checks forwarded commands with it.
   */
  Optional<String> checkRules(Command command) {
    if (command.getLevel() > levelSupported) {
      return Optional.of(
          String.format(
              "the command requires cluster level %s, which this version does not support"
                  + " (expected at most %s)",
              command.getLevel(), levelSupported));
    }
    // A member of an older version may forward its bootstrap after it has lost the leadership.
    SetCluster cluster = command.getSetCluster();
    if (cluster.hasIdentity() && cluster.getLevel() < levelSupported) {
      return Optional.of(
          "the command bootstraps a cluster at level %s (expected %s); upgrade the member that sent it"
              .formatted(cluster.getLevel(), levelSupported));
    }
    for (Group group : command.getApply().getGroupsList()) {
      for (Item item : group.getItemsList()) {
        Exchange exchange = item.getExchange();
        long bytes = (long) exchange.getRelayIdsCount() * exchange.getSerializedSize();
        if (bytes > AMPLIFIED_BYTES_MAX) {
          return Optional.of(
              String.format(
                  "an exchange from source %s is too large: it is stored once for each relay-ID"
                      + " and would take %s bytes (expected at most %s)",
                  group.getSource(), bytes, AMPLIFIED_BYTES_MAX));
        }
      }
    }
    return Optional.empty();
  }
}
