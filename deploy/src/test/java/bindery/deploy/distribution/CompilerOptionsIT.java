package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the launcher's options have their effect on a node's JIT compilers. They depend on the
 * JVM's compilation policy, and a node without them only gets slower, which no other test notices.
 */
final class CompilerOptionsIT {
  @Test
  void node_installedPackage_compilesMostCodeOnceWithC1(@TempDir Path parent) throws Exception {
    Path directory = Files.createDirectory(parent.resolve("with space"));
    Path compilations = parent.resolve("compilations");
    Path log = parent.resolve("log");
    NodeStartup.run(
        PackagedProgram.unpack(directory),
        directory,
        log,
        "-Xlog:jit+compilation=debug:file=" + compilations);

    assertThat(Files.readAllLines(log))
        .anyMatch(line -> line.contains("event=ready"))
        .allMatch(line -> line.contains("event="));
    // The JDK's own classes begin to run before the directives are loaded.
    Map<String, Long> methodsByTier =
        Pattern.compile(" ([1-4]) +(io|org|picocli)\\.\\S+ \\(\\d\\d+ bytes\\)\n")
            .matcher(Files.readString(compilations))
            .results()
            .collect(Collectors.groupingBy(match -> match.group(1), Collectors.counting()));
    assertThat(methodsByTier).containsKey("1").doesNotContainKey("4");
    assertThat(methodsByTier.get("1"))
        .as("%s", methodsByTier)
        .isGreaterThan(methodsByTier.getOrDefault("3", 0L));
  }

  @Test
  void node_withoutC1_compilesAllCodeWithC2(@TempDir Path directory) throws Exception {
    Path compilations = directory.resolve("compilations");
    NodeStartup.run(
        PackagedProgram.unpack(directory),
        directory,
        directory.resolve("log"),
        "-XX:-TieredCompilation -Xlog:jit+compilation=debug:file=" + compilations);

    assertThat(Files.readAllLines(compilations))
        .anyMatch(line -> line.matches(".* (io|org|picocli)\\.\\S+ \\(\\d+ bytes\\)"));
  }
}
