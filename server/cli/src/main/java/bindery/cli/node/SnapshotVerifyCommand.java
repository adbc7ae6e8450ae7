package bindery.cli.node;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.raft.storage.SnapshotRestore;
import bindery.store.model.StoreException;
import bindery.store.tool.StoreVerifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery snapshot verify}, which checks a snapshot or a stopped store. */
@Command(
    name = "verify",
    description = {
      "Checks the integrity of a snapshot or of a stopped node's store. Verifies the snapshot's"
          + " file hashes, every row, and the indexes. Does not check the Raft log.",
      "Works on a temporary copy next to the original, which is not modified."
    },
    footer = {
      "",
      "Example: bindery snapshot verify bindery.snapshot",
      "         bindery snapshot verify /var/lib/bindery"
    },
    mixinStandardHelpOptions = true)
public final class SnapshotVerifyCommand extends BaseCommand {

  @Parameters(
      index = "0",
      paramLabel = "FILE|DATA",
      description = "Snapshot file or data directory.")
  private Path target = Path.of("");

  @Override
  public Integer call() throws CommandException, IOException {
    StoreVerifier.Report report;
    try {
      report =
          Files.isDirectory(target)
              ? SnapshotRestore.verifyDirectory(target)
              : SnapshotRestore.verifySnapshot(target);
    } catch (StoreException e) {
      throw new CommandException(ExitCode.UNHEALTHY, String.valueOf(e.getMessage()), e);
    }
    printReport(report, out());
    if (report.errors().isEmpty()) {
      return ExitCode.OK.number();
    }
    printMessage(
        "If only indexes or history have faults, bindery snapshot restore and bindery recover repair them.");
    return ExitCode.UNHEALTHY.number();
  }

  static void printReport(StoreVerifier.Report report, PrintWriter out) {
    out.println("revision " + report.revision());
    out.println("bindings " + report.bindings());
    out.println("leases " + report.leases());
    out.println("hash " + report.contentHash().hex());
    report.errors().forEach(error -> out.println("fault " + error));
    out.flush();
  }
}
