package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a command loads its classes from the class data sharing archive and loads no server
 * classes.
 *
 * <p>The JVM silently ignores an archive that does not match, so no other test would notice. The
 * test counts classes because timings depend on the machine.
 */
@Tag("main-path")
final class ClassArchiveIT {
  private static final int EXIT_UNREACHABLE = 7;

  @Test
  void status_installedPackage_usesArchiveAndLoadsNoServerClasses(@TempDir Path directory)
      throws Exception {
    Path classLoadLog = directory.resolve("loaded");
    Path output = directory.resolve("said");
    Map<String, String> environment =
        new HashMap<>(RestartableProcess.javaOptions("-Xlog:class+load:file=" + classLoadLog));
    environment.put("BINDERY_SERVER", "127.0.0.1:" + (Ports.freeBase() + 2));

    int exitCode =
        PackagedProgram.unpack(directory)
            .start(output, environment, "status")
            .awaitExit(Duration.ofMinutes(2));

    assertThat(exitCode).as(Files.readString(output)).isEqualTo(EXIT_UNREACHABLE);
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
