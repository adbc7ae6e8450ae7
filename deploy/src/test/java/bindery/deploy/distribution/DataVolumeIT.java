package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.process.SystemCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a node on a data directory of another owner, as a Kubernetes volume is. Needs root. */
final class DataVolumeIT {
  // Without this capability, root can change the mode of only its own files.
  private static final List<String> WITHOUT_FOWNER = List.of("setpriv", "--bounding-set=-fowner");

  @ParameterizedTest
  @CsvSource({"2775, false", "0777, true"})
  void node_volumeOfAnotherOwner_warnsOnlyIfTheLeasesAreExposed(
      String mode, boolean isExposed, @TempDir Path directory) throws Exception {
    Path volume = Files.createDirectory(directory.resolve("data"));
    Files.createDirectory(volume.resolve("raft"));
    SystemCommands.run("chmod 755 " + volume.resolve("raft"));
    SystemCommands.run("chown 10547 " + volume);
    SystemCommands.run("chmod " + mode + " " + volume);
    Path log = directory.resolve("node.log");

    NodeStartup.run(WITHOUT_FOWNER, PackagedProgram.unpack(directory), directory, log, "");

    String output = Files.readString(log);
    assertThat(output).contains("event=ready");
    assertThat(output.contains("event=data-folder-open")).as(output).isEqualTo(isExposed);
    if (!isExposed) {
      for (String name : List.of("raft", "store", "tmp")) {
        assertThat(Files.getPosixFilePermissions(volume.resolve(name)))
            .as(name)
            .isEqualTo(PosixFilePermissions.fromString("rwx------"));
      }
    }
  }
}
