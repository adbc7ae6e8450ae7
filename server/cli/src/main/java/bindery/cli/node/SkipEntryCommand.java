package bindery.cli.node;

import bindery.command.ExitCode;
import bindery.raft.storage.OfflineEntrySkipper;
import bindery.raft.storage.OfflineEntrySkipper.Candidates;
import bindery.raft.storage.OfflineEntrySkipper.LoggedEntry;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery skip-entry}, which makes a stopped node skip a log entry that no member
 * can apply.
 */
@Command(
    name = "skip-entry",
    description = {
      "Has a node that is stopped pass over an entry of the log, for a cluster whose every member ends"
          + " while it applies that entry. Without ENTRY, prints the largest entries that the rows"
          + " do not hold yet, and in which one the node ended last.",
      "Give the same command on every member, before any of them is started again. If one member got"
          + " past the entry, do not: give the others more memory."
    },
    footer = {
      "",
      "Exit codes: 0 done, 1 refused or failed, 2 usage.",
      "Example: bindery skip-entry /var/lib/bindery",
      "         bindery skip-entry /var/lib/bindery 4711"
    },
    mixinStandardHelpOptions = true)
public final class SkipEntryCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(index = "0", paramLabel = "DATA", description = "The data folder of the node.")
  private Path data = Path.of("");

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ENTRY",
      description =
          "The index of the entry in the log. For a member whose log does not hold it yet, the whole"
              + " name that another member printed.")
  private @Nullable String entry;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    String entryName = entry;
    if (entryName == null) {
      Candidates candidates = OfflineEntrySkipper.candidates(data);
      candidates.entries().forEach(candidate -> out.println(describe(candidate)));
      candidates
          .damage()
          .ifPresent(damage -> err.println("Warning: the log is damaged: " + damage));
    } else {
      out.println("skipped " + OfflineEntrySkipper.skip(data, entryName));
      err.println(
          "This node passes over the entry from its next start on. Give every other member the same"
              + " command before you start any.");
    }
    out.flush();
    err.flush();
    return ExitCode.OK.number();
  }

  private static String describe(LoggedEntry entry) {
    return "entry "
        + entry.index()
        + " octets "
        + entry.bytes()
        + " "
        + entry.description()
        + (entry.wasInterrupted() ? " (the node ended in it)" : "");
  }
}
