package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.DurableFiles;
import bindery.raft.DirectoryFiles;
import bindery.raft.OldLevel;
import bindery.raft.TestCluster;
import bindery.released.CommandOutput;
import bindery.released.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code node --check} reports and {@code dev} report about old data. */
@Tag("slow")
class OldDataCheckTest {
  private static final String NOTE = "has level 5; this version converts it to level 11";

  private final Path directory;
  private final Path data;

  OldDataCheckTest(@TempDir Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    data = directory.resolve("data");
    Released.all().stream()
        .filter(released -> released.level() == 5)
        .findAny()
        .orElseThrow()
        .unpack("data.tar.gz", directory);
  }

  private CommandOutput run(String... arguments) {
    return CommandOutput.run(directory.resolve("state"), arguments);
  }

  private CommandOutput check() {
    return run("node", "--check", "--data", data.toString());
  }

  @Test
  void check_oldStore_notesTheConversionAndWritesNothing() throws IOException {
    Map<String, String> before = DirectoryFiles.contents(data);

    CommandOutput output = check();

    assertThat(output.exit()).isZero();
    assertThat(output.err()).contains("Note: the data in " + data + " " + NOTE);
    assertThat(DirectoryFiles.contents(data)).isEqualTo(before);
  }

  @Test
  void storeThatWasNeverFlushed_hasTheLevelOfItsLog_andIsConverted() throws Exception {
    DurableFiles.delete(data.resolve("store"));
    assertThat(check().err()).contains(NOTE);

    try (SingleNodeCluster node = SingleNodeCluster.start(directory)) {
      assertThat(run("lease", "export", "--server", node.apiAddress()).out().lines())
          .hasSizeGreaterThan(500);

      CommandOutput besideTheNode = check();
      assertThat(besideTheNode.exit()).isZero();
      assertThat(besideTheNode.err()).doesNotContain("level");
    }
  }

  @Test
  void memberOfAnOldCluster_failsTheCheck_andDevNamesItsRemedy() throws Exception {
    Path dev = directory.resolve("dev");
    Path member = Files.createDirectories(dev.resolve("n1")).resolve("data");
    try (TestCluster cluster = new TestCluster(directory.resolve("cluster"), 2).startAll()) {
      cluster.awaitApplied(
          TestCluster.propose(cluster.get("n1"), TestCluster.barrier()).getRevision());
      cluster.stopAll();
      OldLevel.setOnStopped(Files.move(cluster.dataDirectory("n1"), member));
    }

    CommandOutput check = run("node", "--check", "--data", member.toString());
    CommandOutput started = run("dev", "--dir", dev.toString());

    assertThat(check.exit()).isEqualTo(2);
    assertThat(check.err()).contains("Error: ", "bindery upgrade finalize", "bindery recover");
    assertThat(started.exit()).isEqualTo(1);
    assertThat(started.err()).contains("level 5", "delete that directory");
  }

  @Test
  void check_unreadableStore_onlyWarns() throws IOException {
    Files.writeString(data.resolve("store/generation"), "garbage");

    CommandOutput output = check();

    assertThat(output.exit()).isZero();
    assertThat(output.err()).contains("Warning: cannot check the level of the data in " + data);
  }
}
