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
  // A terminal has 24 lines. Without --once, the script prints three more.
  private static final int SCREEN_LINES = 21;

  @Test
  void quickstart_once_showsTheSameRoutesAfterAFailover(@TempDir Path directory) throws Exception {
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
        .containsPattern(
            "(?s)killing the leader, (n\\d).*\n(?!\\1)n\\d is the new leader after \\d+ ms")
        .containsPattern("ip -6 route replace 3fff:c:\\S+/56 via fe80::")
        .contains("708 routes, the same as before the failure")
        .doesNotContain("sweeping", "counting what a sweep")
        .endsWith("All three nodes answer alike.\n");
    assertThat(text.lines()).hasSizeLessThanOrEqualTo(SCREEN_LINES);
  }
}
