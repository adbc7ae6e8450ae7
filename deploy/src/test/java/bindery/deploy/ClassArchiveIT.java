package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a command loads at its start. Java passes over an archive that does not fit without a word,
 * and no other test would fail for that. Classes are counted, since times hang on the machine.
 */
final class ClassArchiveIT {
  private static final int UNREACHABLE = 7;

  @Test
  void status_ofAnInstalledPackage_loadsFromTheArchiveAndNothingOfANode(@TempDir Path folder)
      throws Exception {
    Path loaded = folder.resolve("loaded");
    Path said = folder.resolve("said");
    List<String> environment =
        List.of(
            "BINDERY_JAVA_OPTS=-Xlog:class+load:file=" + loaded,
            "BINDERY_SERVER=127.0.0.1:" + (DevRun.freeBasePort() + 2));

    Process status = PackagedProgram.unpack(folder).start(said, environment, "status");
    try {
      assertThat(status.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      status.destroyForcibly();
    }

    assertThat(status.exitValue()).as(Files.readString(said)).isEqualTo(UNREACHABLE);
    List<String> classes = Files.readAllLines(loaded);
    assertThat(classes)
        .filteredOn(line -> !line.contains("source: shared objects file"))
        .as("not from the archive (deploy/classes/collect writes its list anew)")
        .hasSizeLessThan(classes.size() / 10);
    assertThat(classes)
        .filteredOn(
            line ->
                line.matches(
                    ".* (org.apache.ratis|org.rocksdb|bindery.node.Settings|java.sql)\\b.*"))
        .isEmpty();
  }
}
