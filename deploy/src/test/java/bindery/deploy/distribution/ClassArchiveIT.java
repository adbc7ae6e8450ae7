package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.DevClusterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a command loads its classes from the class data sharing archive and loads no server
 * classes.
 *
 * <p>The JVM silently ignores an archive that does not match, so no other test would notice. The
 * test counts classes because timings depend on the machine.
 */
final class ClassArchiveIT {
  private static final int EXIT_UNREACHABLE = 7;

  @Test
  void status_installedPackage_usesArchiveAndLoadsNoServerClasses(@TempDir Path directory)
      throws Exception {
    Path classLoadLog = directory.resolve("loaded");
    Path output = directory.resolve("said");
    List<String> environment =
        List.of(
            "BINDERY_JAVA_OPTS=-Xlog:class+load:file=" + classLoadLog,
            "BINDERY_SERVER=127.0.0.1:" + (DevClusterProcess.freeBasePort() + 2));

    Process status = PackagedProgram.unpack(directory).start(output, environment, "status");
    try {
      assertThat(status.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      status.destroyForcibly();
    }

    assertThat(status.exitValue()).as(Files.readString(output)).isEqualTo(EXIT_UNREACHABLE);
    List<String> classes = Files.readAllLines(classLoadLog);
    assertThat(classes)
        .filteredOn(line -> !line.contains("source: shared objects file"))
        .as("classes not loaded from the archive (run deploy/classes/collect to update its list)")
        .hasSizeLessThan(classes.size() / 10);
    assertThat(classes)
        .filteredOn(
            line ->
                line.matches(
                    ".* (org.apache.ratis|org.rocksdb|bindery.node.config.NodeSettings|java.sql)\\b.*"))
        .isEmpty();
  }
}
