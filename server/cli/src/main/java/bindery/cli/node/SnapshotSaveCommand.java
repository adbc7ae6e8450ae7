package bindery.cli.node;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.DurableFiles;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.raft.storage.SnapshotFile;
import bindery.raft.storage.SnapshotRestore;
import bindery.store.model.StoreException;
import bindery.store.tool.StoreVerifier;
import bindery.util.Plural;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code bindery snapshot save}, which downloads a snapshot of a node's store to a file.
 * With {@code --keep}, it also verifies the snapshot and rotates a directory of backups.
 */
@Command(
    name = "save",
    description = {
      "Saves a consistent backup of the running cluster to a local file. Any node can serve"
          + " it; the node first checks with a quorum that it has every acknowledged update.",
      "Only the owner can read the file, because bindings are personal data."
    },
    footer = {
      "",
      "Example: bindery snapshot save bindery.snapshot --server n2",
      "         bindery snapshot save /srv/backups --keep 7 --server n1,n2,n3"
    },
    mixinStandardHelpOptions = true)
public final class SnapshotSaveCommand extends BaseCommand {

  @Mixin private ApiArguments api = new ApiArguments();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description =
          "File to create (must not exist), or - to write to standard output. With --keep, a"
              + " directory.")
  private Path file = Path.of("");

  @Option(
      names = "--local",
      description =
          "Saves the node's data without checking with a quorum. The latest acknowledged updates"
              + " may be missing.")
  private boolean isLocal;

  @Option(
      names = "--keep",
      paramLabel = "COUNT",
      description =
          "Saves bindery-TIME.snapshot in the directory FILE, verifies it, and then deletes all but"
              + " the newest COUNT such files of this cluster. Tries each server until one sends an"
              + " intact snapshot."
              + " If none does, nothing is deleted, and the newest complete download is kept as"
              + " bindery-snapshot.unverified.")
  private @Nullable Integer keep;

  @Option(
      names = "--metrics-file",
      paramLabel = "FILE",
      description =
          "With --keep, writes the result to this file, also after a failure. The textfile"
              + " collector of Prometheus's node exporter reads it.")
  private @Nullable Path metricsFile;

  private final Invocation invocation;

  public SnapshotSaveCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  public Integer call() throws CommandException, IOException, InterruptedException {
    if (keep != null) {
      backUpAndWriteMetrics(keep);
      return ExitCode.OK.number();
    }
    if (metricsFile != null) {
      throw usageError("--metrics-file is valid only with --keep (expected both or neither)");
    }
    if (isStandardOutput()) {
      return saveToStandardOutput().number();
    }
    if (Files.exists(file)) {
      throw new CommandException(
          ExitCode.ERROR,
          file + " already exists and is not overwritten (expected a new file name)");
    }
    // A unique name, because another run may save to the same file.
    Path tempFile =
        Files.createTempFile(
            Objects.requireNonNull(file.toAbsolutePath().getParent()),
            file.getFileName() + ".",
            ".part",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    tempFile.toFile().deleteOnExit(); // Ctrl-C does not run the finally block
    try {
      long revision;
      try (OutputStream out = Files.newOutputStream(tempFile)) {
        revision = download(out);
      }
      DurableFiles.sync(tempFile);
      DurableFiles.move(tempFile, file);
      reportSaved(revision, file);
      return ExitCode.OK.number();
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }

  private boolean isStandardOutput() {
    return file.toString().equals("-");
  }

  private void reportSaved(long revision, Path saved) throws IOException {
    printMessage(
        "saved revision %s to %s (%s)"
            .formatted(revision, saved, Plural.of(Files.size(saved), "byte")));
  }

  private void backUpAndWriteMetrics(int count)
      throws CommandException, IOException, InterruptedException {
    boolean hasFailed = true;
    try {
      backUp(count);
      hasFailed = false;
    } finally {
      writeMetrics(hasFailed);
    }
  }

  // A failure is only a warning: retrying a successful backup would rotate out older snapshots.
  private void writeMetrics(boolean hasFailed) {
    if (metricsFile == null) {
      return;
    }
    try {
      BackupMetricsFile.write(metricsFile, file, hasFailed, Instant.now());
    } catch (IOException e) {
      printMessage(
          "Warning: cannot write " + metricsFile + " (expected a writable directory): " + e);
    }
  }

  private void backUp(int count) throws CommandException, IOException, InterruptedException {
    if (count < 1) {
      throw usageError("--keep is " + count + " (expected 1 or more)");
    }
    if (isStandardOutput()) {
      throw usageError("--keep cannot be used with standard output (expected a directory)");
    }
    List<ServerList> nodes = api.individualServers();
    try (BackupDirectory directory = BackupDirectory.open(file, this::printMessage)) {
      Path saved = saveFromAnyNode(nodes, directory);
      directory.rotate(saved, count);
    } finally {
      nodes.forEach(ServerList::close);
    }
  }

  // Any failure may be specific to one node: it is busy, or has a bad disk.
  private Path saveFromAnyNode(List<ServerList> nodes, BackupDirectory directory)
      throws CommandException, IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    ExitCode exitCode = ExitCode.ERROR;
    Path unverified = null;
    for (ServerList node : nodes) {
      Path download = directory.createUnfinishedFile();
      try {
        try (OutputStream out = Files.newOutputStream(download)) {
          var unused = download(node, out);
        }
        long revision = verify(download, node).revision();
        problems.forEach(problem -> printMessage("Warning: " + problem));
        Path saved = directory.add(download, Instant.now());
        reportSaved(revision, saved);
        return saved;
      } catch (CommandException e) {
        problems.add(String.valueOf(e.getMessage()));
        exitCode = e.exitCode();
        // A file with a wrong hash can never be restored, and must not replace one that can.
        if (SnapshotFile.hasValidHash(download)) {
          unverified = directory.replaceUnverified(download);
        }
      }
    }
    if (unverified != null) {
      problems.add(
          "no snapshot passed verification; kept the newest as "
              + unverified
              + ". If only indexes or history have faults, bindery snapshot restore repairs them");
    }
    throw new CommandException(exitCode, problems);
  }

  private static StoreVerifier.Report verify(Path snapshot, ServerList node)
      throws CommandException {
    String failure = node.currentAddress() + ": cannot verify the snapshot: ";
    StoreVerifier.Report report;
    try {
      report = SnapshotRestore.verifySnapshot(snapshot);
    } catch (IOException | StoreException e) {
      throw new CommandException(ExitCode.UNHEALTHY, failure + e.getMessage(), e);
    }
    if (!report.errors().isEmpty()) {
      throw new CommandException(ExitCode.UNHEALTHY, failure + String.join("; ", report.errors()));
    }
    return report;
  }

  private ExitCode saveToStandardOutput() throws CommandException, InterruptedException {
    if (invocation.columns().isPresent()) {
      throw new CommandException(
          ExitCode.USAGE,
          "a snapshot is binary and standard output is a terminal (expected a pipe or a file, for example: bindery snapshot save - > bindery.snapshot)");
    }
    try {
      long revision = download(invocation.out());
      invocation.out().flush();
      printMessage("saved revision " + revision + " to standard output");
    } catch (IOException e) {
      // StandardOutput has recorded the failure; CommandRunner reports it and sets the exit code.
    }
    return ExitCode.OK;
  }

  private long download(OutputStream out)
      throws CommandException, IOException, InterruptedException {
    try (ServerList servers = api.serversForReading()) {
      return download(servers, out);
    }
  }

  private long download(ServerList servers, OutputStream out)
      throws CommandException, IOException, InterruptedException {
    try {
      return new AdminClient(servers, api.timeout())
          .saveSnapshot(isLocal, chunk -> write(chunk, out));
    } catch (ApiException e) {
      throw ApiErrors.of(e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static void write(ByteString chunk, OutputStream out) {
    try {
      chunk.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
