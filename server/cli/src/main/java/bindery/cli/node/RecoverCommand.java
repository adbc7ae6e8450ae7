package bindery.cli.node;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.node.config.SettingType;
import bindery.raft.storage.QuorumLossRecovery;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code bindery recover}, which creates a new cluster from a surviving member's data
 * directory after the permanent loss of a majority.
 */
@Command(
    name = "recover",
    description = {
      "Creates a new cluster from a surviving member, after a majority is permanently lost. Copies"
          + " the stopped member's store and Raft log entries into the data directory of the new"
          + " cluster's first node. The DUID is kept, and every feeder must resync. Updates that"
          + " only lost members had are missing.",
      "It also converts a whole cluster whose level is too old for this version. Stop all nodes"
          + " first, and list the other members in --lost.",
      SnapshotRestoreCommand.REPAIR_HELP,
      "Fails if a node is using DATA, another member responds on its Raft address, or the cluster"
          + " can still elect a leader (use bindery member replace instead). DATA is not modified."
    },
    footer = {
      "",
      "Exit codes: 0 ok, 1 refused or failed, 2 usage, 3 the store is unreadable or inconsistent.",
      "Example: bindery recover /var/lib/bindery --into /var/lib/bindery-new --node m1 --lost n2,n3"
    },
    mixinStandardHelpOptions = true)
public final class RecoverCommand extends BaseCommand {

  @Parameters(
      index = "0",
      paramLabel = "DATA",
      description =
          "Data directory of the surviving member. If several survive, choose the one with the"
              + " highest revision.")
  private Path data = Path.of("");

  @Option(
      names = "--into",
      required = true,
      paramLabel = "DIR",
      description = "Data directory to create for the new node. Must be empty if it exists.")
  private Path into = Path.of("");

  @Option(
      names = "--node",
      required = true,
      paramLabel = "NAME",
      description = "Name of the new node. Must differ from all earlier member names.")
  private String node = "";

  @Option(
      names = "--lost",
      required = true,
      split = ",",
      paramLabel = "NAME",
      description = "Members that are permanently lost and will never run again.")
  private List<String> lost = List.of();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Name of the new cluster. Default: the old name.")
  private @Nullable String cluster;

  @Override
  public Integer call() throws CommandException, IOException {
    QuorumLossRecovery.Target target =
        new QuorumLossRecovery.Target(
            into,
            Optional.ofNullable(cluster).map(text -> parseName(commandLine(), "--cluster", text)),
            parseName(commandLine(), "--node", node));
    QuorumLossRecovery.RecoveryResult recovered;
    try {
      recovered = QuorumLossRecovery.recover(data, Set.copyOf(lost), target);
    } catch (StoreException e) {
      // The error names a temporary copy that no longer exists.
      String copied = into.resolve("store").toString();
      String error =
          String.valueOf(e.getMessage()).replace(copied, data.resolve("store").toString());
      throw new CommandException(
          ExitCode.UNHEALTHY,
          error
              + "; nothing was created and "
              + data
              + " is unchanged. Keep it, and recover from another member's data directory or from"
              + " the latest snapshot (bindery snapshot restore)",
          e);
    }
    printResult(recovered);
    printNextSteps(recovered);
    return ExitCode.OK.number();
  }

  private void printResult(QuorumLossRecovery.RecoveryResult recovered) {
    SnapshotVerifyCommand.printReport(recovered.report(), out());
    out().println("flushed " + recovered.flushedIndex());
    out().println("from-log " + recovered.replayedEntries());
    out().println("duid " + recovered.duid());
    out().println("incarnation-before " + recovered.previousIncarnation());
    out().println("incarnation " + recovered.incarnation());
    out().flush();
  }

  private void printNextSteps(QuorumLossRecovery.RecoveryResult recovered) {
    recovered.warnings().forEach(warning -> printMessage("Warning: " + warning));
    printMessage(
        "created %s for node %s, up to revision %s"
            .formatted(into, node, recovered.report().revision()));
    printMessage("The last entries recovered from the Raft log may never have been acknowledged.");
    printMessage("Updates that only the lost members had are missing until the feeders resync.");
    printMessage("Next:");
    printMessage(
        "1. Make sure that no node of the old cluster ever runs again: both clusters use the same"
            + " DUID.");
    printMessage(
        String.format(
            "2. Move %s away and keep it unchanged. Move %s to its place, and make the"
                + " node's user its owner (chown -R). Start %s with itself as the only member.",
            data, into, node));
    printMessage(
        "3. Point every feeder at the new node. Each feeder resyncs automatically; bindery source"
            + " list shows the progress.");
    printMessage(
        "4. Start each further node with an empty data directory and a new name; then"
            + " run bindery member add and bindery member promote.");
    printMessage("5. List all members in every node's configuration.");
  }

  /** Validates a node or cluster name that was given as that option. */
  static String parseName(CommandLine command, String option, String text) {
    try {
      return SettingType.NAME.parser().apply(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          command, option + ": \"" + text + "\" (expected " + SettingType.NAME.expected() + ")", e);
    }
  }
}
