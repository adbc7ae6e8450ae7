package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
    assertThat(run.err()).contains("saved revision 77, 6 octets");
    assertThat(file).hasContent("onetwo");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void save_interrupted_leavesNoFile() throws IOException {
    node.refuseWith(Status.UNAVAILABLE.withDescription("the node is stopping"));

    CommandRun run = save(directory.resolve("saved"));

    assertThat(run.exit()).isNotZero();
    assertThat(run.err()).contains("broke off");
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
    assertThat(run.err()).contains("is there already");
    assertThat(file).hasContent("mine");
  }
}
