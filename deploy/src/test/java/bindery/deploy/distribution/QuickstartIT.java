package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.cluster.Ports;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's quickstart script on the package that the build produced. */
final class QuickstartIT {
  private static final int TIMEOUT_MINUTES = 5;

  @Test
  void quickstart_once_reportsSameAnswerFromAllNodes(@TempDir Path directory) throws Exception {
    Path quickstart = Path.of(System.getProperty("bindery.sample")).resolveSibling("quickstart");
    Path output = directory.resolve("said");
    ProcessBuilder builder =
        new ProcessBuilder(quickstart.toString(), "--once")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("BINDERY_QUICKSTART_PACKAGE", PackageInstaller.builtTar().toString());
    builder.environment().put("BINDERY_QUICKSTART_BASE_PORT", String.valueOf(Ports.freeBase()));
    Process process = builder.start();
    if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      process.destroy(); // the script stops its nodes
      throw new AssertionError("timed out: " + Files.readString(output, StandardCharsets.UTF_8));
    }

    String text = Files.readString(output, StandardCharsets.UTF_8);
    assertThat(process.exitValue()).as(text).isZero();
    assertThat(text)
        .contains("== by relay-ID", "== by link", "== by remote-ID")
        .containsPattern("Console: http://127.0.0.1:\\d+/")
        .doesNotContain("sweeping", "counting what a sweep")
        .endsWith("All three nodes answer alike.\n");
  }
}
