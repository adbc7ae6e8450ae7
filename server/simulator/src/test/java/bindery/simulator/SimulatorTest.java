package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class SimulatorTest {
  private static final String SETTINGS =
      "setup=kea-csv clients=2 pool=16 lifetime=120 affinity=true seconds=600";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final Path directory;

  SimulatorTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private int run(String input, String... arguments) throws InterruptedException {
    return new Simulator(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .run(List.of(arguments));
  }

  private String output() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String errors() {
    return err.toString(StandardCharsets.UTF_8);
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  @Test
  void days_printsALineForEachSeedAndASummary_whichCompareReads() throws Exception {
    assertThat(run("", "days", "3", "4")).isZero();
    assertThat(output())
        .matches("3\t[a-z-]+\tasked=.*\n4\t[a-z-]+\tasked=.*\n2 days, \\d silent, \\d wrong\n");

    String saved = file("saved", output());
    String fromWindows = file("windows", "\uFEFF" + output().replace("\n", "\r\n") + "\r\n");
    assertThat(run("", "compare", saved, fromWindows)).isZero();
    assertThat(errors()).isEmpty();
  }

  @Test
  void compare_worseDay_exitsWith1() throws Exception {
    String before =
        file("old", "1\tkea-ha\tasked=9\n2\tkea-ha\tasked=9\n2 days, 0 silent, 0 wrong\n");
    String after = file("new", "2\tkea-ha\tasked=9 lost-silent=4.0!\n1 days, 1 silent, 0 wrong\n");

    assertThat(run("", "compare", before, after)).isEqualTo(1);
    assertThat(output())
        .contains("missing or wrong routes: 0 to 4 minutes; 0 better, 1 worse 2:+4.0");
  }

  @Test
  void compare_outputOfAnInterruptedRun_isRefused() throws Exception {
    String partial = file("partial", "1\tkea-ha\tasked=9\n");

    assertThat(run("", "compare", partial, partial)).isEqualTo(2);
    assertThat(errors()).contains("partial is incomplete");
  }

  @Test
  void shrink_printsADayThatTellAndReplayAccept() throws Exception {
    String day = SETTINGS + "; 30 reboot 1; 60 kill-feeder A 99999; 90 reload A";
    assertThat(run(day + " unfed-warned\n", "shrink")).as(errors()).isZero();
    String smallest = output().split("\t", -1)[1];
    assertThat(smallest)
        .startsWith(SETTINGS + "; 60 kill-feeder A")
        .doesNotContain("reboot", "reload");

    assertThat(run("", "tell", smallest)).isZero();
    assertThat(output())
        .containsSubsequence(
            "00:01:00  The feeder on host A crashes",
            "bindery health warns",
            "but routers get no route");
    assertThat(run(smallest + "\r\n\r\n", "replay")).isZero();
    assertThat(output()).endsWith("1 days, 0 silent, 0 wrong\n");
  }

  @ParameterizedTest
  @CsvSource({
    "'', days 9 1, invalid seeds",
    "'', days 1, usage: deploy/simulate",
    "'', tell monday, 'expected a seed, or settings such as'",
    "'', compare missing missing, cannot read missing",
    "1 lost, shrink, unknown score",
    "1 crash, shrink, the day has no fault crash"
  })
  void invalidInput_isNamed(String input, String command, String message) throws Exception {
    assertThat(run(input, command.split(" ", -1))).isEqualTo(2);
    assertThat(errors()).contains(message);
    assertThat(output()).isEmpty();
  }
}
