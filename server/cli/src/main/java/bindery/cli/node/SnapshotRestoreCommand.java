package bindery.cli.node;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.raft.storage.SnapshotRestore;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code bindery snapshot restore}, which creates the data directory of a new cluster's
 * first node from a snapshot.
 */
@Command(
    name = "restore",
    description = {
      "Creates the data directory of a new cluster's first node from a snapshot. Every feeder must"
          + " then resync. Until it has, a query that matches nothing returns QueryTerminated"
          + " instead of an empty answer.",
      SnapshotRestoreCommand.REPAIR_HELP,
      "Start that node as the only member, then add the others (see bindery member)."
          + " No node of the"
          + " old cluster may run again, because both clusters use the same DUID."
    },
    footer = {
      "",
      "Example: bindery snapshot restore bindery.snapshot --data /var/lib/bindery --node n1"
    },
    mixinStandardHelpOptions = true)
public final class SnapshotRestoreCommand extends BaseCommand {
  static final String REPAIR_HELP =
      "Rebuilds a wrong index and marks unreadable history as unknown, with a warning. Refuses a damaged file or binding.";

  @Parameters(index = "0", paramLabel = "FILE", description = "Snapshot file.")
  private Path file = Path.of("");

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "New or empty data directory.")
  private Path data = Path.of("");

  @Option(names = "--node", required = true, paramLabel = "NAME", description = "Name of the node.")
  private String node = "";

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "Name of the new cluster, as in its nodes' configuration. Default: the name in the"
              + " snapshot.")
  private @Nullable String cluster;

  @Override
  public Integer call() throws CommandException, IOException {
    SnapshotRestore.RestoreResult restored;
    try {
      restored =
          SnapshotRestore.restore(
              file,
              data,
              Optional.ofNullable(cluster)
                  .map(text -> RecoverCommand.parseName(commandLine(), "--cluster", text)),
              RecoverCommand.parseName(commandLine(), "--node", node));
      SnapshotVerifyCommand.printReport(restored.report(), out());
    } catch (StoreException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
    restored.warnings().forEach(warning -> printMessage("Warning: " + warning));
    printMessage(
        "restored into " + data + " for node " + node + " of cluster " + restored.cluster());
    return ExitCode.OK.number();
  }
}
