package bindery.cli.node;

import bindery.command.BaseCommand;
import bindery.command.ExitCode;
import bindery.raft.storage.OfflineEntrySkipper;
import bindery.raft.storage.OfflineEntrySkipper.Candidates;
import bindery.raft.storage.OfflineEntrySkipper.LoggedEntry;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code bindery skip-entry}, which makes a stopped node skip a log entry that no member
 * can apply.
 */
@Command(
    name = "skip-entry",
    description = {
      "Makes a stopped node skip a Raft log entry that crashes every member. Without ENTRY, lists"
          + " the largest entries that are not yet applied, and marks the one that the node was"
          + " applying when it exited.",
      "Run the same command on every member before you restart any of them. Do not use it if any"
          + " member has applied the entry; give the others more memory instead."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 refused or failed, 2 usage.",
      "Example: bindery skip-entry /var/lib/bindery",
      "         bindery skip-entry /var/lib/bindery 4711"
    },
    mixinStandardHelpOptions = true)
public final class SkipEntryCommand extends BaseCommand {

  @Parameters(index = "0", paramLabel = "DATA", description = "Data directory of the node.")
  private Path data = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ENTRY",
      description =
          "Log index of the entry. If this member's log does not have the entry yet, give the full"
              + " entry name that another member printed.")
  private @Nullable String entry;

  @Override
  public Integer call() throws IOException {
    String entryName = entry;
    if (entryName == null) {
      Candidates candidates = OfflineEntrySkipper.candidates(data);
      candidates.entries().forEach(candidate -> out().println(describe(candidate)));
      candidates
          .damage()
          .ifPresent(damage -> printMessage("Warning: the Raft log is damaged: " + damage));
    } else {
      out().println("skipped " + OfflineEntrySkipper.skip(data, entryName));
      printMessage(
          "This node will skip the entry from its next start. Run the same command on every other"
              + " member before you start any of them.");
    }
    out().flush();
    return ExitCode.OK.number();
  }

  private static String describe(LoggedEntry entry) {
    return "entry "
        + entry.index()
        + " octets "
        + entry.bytes()
        + " "
        + entry.description()
        + (entry.wasInterrupted() ? " (the node exited while applying it)" : "");
  }
}
