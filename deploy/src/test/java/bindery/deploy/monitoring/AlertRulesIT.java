package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the packaged alert rules with promtool, and runs them against synthetic time series. */
@Tag("main-path")
final class AlertRulesIT {
  private static String promtool(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("promtool"));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Test
  void packagedRules_passPromtoolCheck(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);

    String rules = program.home().resolve("etc/prometheus/alerts.yaml").toString();
    assertThat(promtool("check", "rules", rules)).containsPattern("SUCCESS: \\d+ rules found");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alerts.test.yaml",
        "alerts-days.test.yaml",
        "alerts-each.test.yaml",
        "alerts-healthy.test.yaml"
      })
  void rules_onFailureSeries_fireExpectedAlerts(String file) throws Exception {
    String series = Path.of("src", "test", "resources", file).toString();
    assertThat(promtool("test", "rules", series)).contains("SUCCESS");
  }
}
