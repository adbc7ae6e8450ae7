package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.DurableFiles;
import bindery.base.Plural;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery snapshot save}, which downloads a snapshot of a node's store to a file.
 */
@Command(
    name = "save",
    description = {
      "Saves a consistent backup of the running cluster to a local file. Any node can serve"
          + " it; the node first checks with a quorum that it has every acknowledged update.",
      "Only the owner can read the file, because bindings are personal data."
    },
    footer = {"", "Example: bindery snapshot save bindery.snapshot --server n2"},
    mixinStandardHelpOptions = true)
public final class SnapshotSaveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private ApiArguments api = new ApiArguments();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "File to create (must not exist), or - to write to standard output.")
  private Path file = Path.of("");

  @Option(
      names = "--local",
      description =
          "Saves the node's data without checking with a quorum. The latest acknowledged updates"
              + " may be missing.")
  private boolean isLocal;

  private final Invocation invocation;

  public SnapshotSaveCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  public Integer call() throws CommandException, IOException, InterruptedException {
    if (file.toString().equals("-")) {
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
    try {
      long revision;
      try (OutputStream out = Files.newOutputStream(tempFile)) {
        revision = download(out);
      }
      DurableFiles.sync(tempFile);
      DurableFiles.move(tempFile, file);
      PrintWriter err = spec.commandLine().getErr();
      err.println(
          "saved revision "
              + revision
              + " to "
              + file
              + " ("
              + Plural.of(Files.size(file), "byte")
              + ")");
      err.flush();
      return ExitCode.OK.number();
    } finally {
      Files.deleteIfExists(tempFile);
    }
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
      PrintWriter err = spec.commandLine().getErr();
      err.println("saved revision " + revision + " to standard output");
      err.flush();
    } catch (IOException e) {
      // StandardOutput has recorded the failure; CommandRunner reports it and sets the exit code.
    }
    return ExitCode.OK;
  }

  private long download(OutputStream out)
      throws CommandException, IOException, InterruptedException {
    try (ServerList servers = api.servers()) {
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
