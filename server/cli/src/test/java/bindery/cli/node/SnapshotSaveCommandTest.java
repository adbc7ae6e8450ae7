package bindery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.cli.StubApiNode;
import bindery.command.CommandRunner;
import bindery.command.Invocation;
import bindery.command.StandardOutput;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotSaveCommandTest {
  @TempDir private Path directory = Path.of("");

  private final StubApiNode node;

  SnapshotSaveCommandTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun save(Path file) {
    return CommandRun.of("snapshot", "save", file.toString(), "--server", node.address());
  }

  @Test
  void save_complete_writesOwnerOnlyFile() throws IOException {
    Path file = directory.resolve("saved");

    CommandRun run = save(file);

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err()).contains("saved revision 77 to " + file + " (6 bytes)");
    assertThat(file).hasContent("onetwo");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  private int saveToStandardOutput(OutputStream out, OptionalInt terminalColumns) {
    StandardOutput output = new StandardOutput(out);
    Invocation invocation =
        new Invocation(Map.of(), InputStream.nullInputStream(), output, false, terminalColumns);
    return CommandRunner.withOutput(output, Commands.forName(invocation, "snapshot", () -> {}))
        .execute("snapshot", "save", "-", "--server", node.address());
  }

  @Test
  void save_dash_writesToStandardOutput() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    assertThat(saveToStandardOutput(out, OptionalInt.empty())).isZero();

    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("onetwo");
    assertThat(Path.of("-")).doesNotExist();
  }

  @Test
  void save_dashOnTerminal_isRefused() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    assertThat(saveToStandardOutput(out, OptionalInt.of(80))).isEqualTo(2);

    assertThat(out.size()).isZero();
  }

  @Test
  void save_dashToFullDisk_fails() throws IOException {
    try (OutputStream full = Files.newOutputStream(Path.of("/dev/full"))) {
      assertThat(saveToStandardOutput(full, OptionalInt.empty())).isEqualTo(1);
    }
  }

  @Test
  void save_interrupted_leavesNoFile() throws IOException {
    node.refuseWith(Status.UNAVAILABLE.withDescription("the node is stopping"));

    CommandRun run = save(directory.resolve("saved"));

    assertThat(run.exit()).isNotZero();
    assertThat(run.err()).contains("the snapshot download was interrupted");
    assertThat(directory).isEmptyDirectory();
  }

  // The file may belong to the user or to a concurrent run.
  @Test
  void save_existingPartFile_isNotTouched() throws IOException {
    Path other = Files.writeString(directory.resolve("saved.part"), "theirs");

    assertThat(save(directory.resolve("saved")).exit()).isZero();

    assertThat(other).hasContent("theirs");
  }

  @Test
  void save_existingFile_isNotOverwritten() throws IOException {
    Path file = Files.writeString(directory.resolve("saved"), "mine");

    CommandRun run = save(file);

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("already exists");
    assertThat(file).hasContent("mine");
  }
}
