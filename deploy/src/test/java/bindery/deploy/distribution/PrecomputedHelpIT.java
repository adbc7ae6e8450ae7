package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the help and version texts, which the launcher prints without starting Java, match the
 * program's own output.
 */
final class PrecomputedHelpIT {
  private static final String COLOURED = "-coloured";

  @TempDir private static Path directory = Path.of("");
  private static Path texts = Path.of("");
  private static PackagedProgram program;

  @BeforeAll
  static void unpack() throws Exception {
    program = PackagedProgram.unpack(directory);
    texts = program.lib().resolve("texts");
  }

  /** Returns the command-line arguments that print this text file. */
  private static List<String> argumentsFor(Path text) {
    List<String> arguments = new ArrayList<>();
    texts.relativize(text.getParent()).forEach(argument -> arguments.add(argument.toString()));
    arguments.removeIf(String::isEmpty);
    String name = text.getFileName().toString().replace(COLOURED, "");
    if (!name.equals("usage")) {
      arguments.add("--" + name);
    }
    return arguments;
  }

  private static boolean isColoured(Path text) {
    return text.toString().endsWith(COLOURED);
  }

  private record Output(int exitCode, String text) {}

  private static Output run(List<String> arguments, String variable) {
    try {
      ProcessBuilder builder =
          new ProcessBuilder(program.commandLine(arguments.toArray(String[]::new)))
              .redirectErrorStream(true);
      if (!variable.isEmpty()) {
        builder.environment().put(variable, "1");
      }
      Process process = builder.start();
      process.getOutputStream().close();
      try (InputStream stdout = process.getInputStream()) {
        String text = new String(stdout.readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return new Output(process.exitValue(), text);
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(arguments.toString(), e);
    }
  }

  // Either colour variable makes the launcher start Java. CLICOLOR has no effect on Linux, and
  // CLICOLOR_FORCE enables colours.
  private static Output runInJava(Path text) {
    return run(argumentsFor(text), isColoured(text) ? "CLICOLOR_FORCE" : "CLICOLOR");
  }

  @Test
  void eachPrecomputedText_matchesProgramOutput() throws Exception {
    List<Path> all;
    try (Stream<Path> files = Files.walk(texts)) {
      all =
          files
              .filter(Files::isRegularFile)
              // a sample is enough
              .filter(text -> !isColoured(text) || texts.equals(text.getParent()))
              .toList();
    }

    assertThat(all).hasSizeGreaterThan(50);
    assertThat(all.parallelStream())
        .allSatisfy(text -> assertThat(runInJava(text).text()).isEqualTo(Files.readString(text)));
  }

  @Test
  void launcher_matchesProgramOutputAndExitCode() {
    for (List<String> arguments :
        List.of(
            List.<String>of(),
            List.of("query"),
            List.of("--version"),
            List.of("query", "relay", "--help"))) {
      assertThat(run(arguments, "")).isEqualTo(run(arguments, "CLICOLOR"));
    }
  }
}
