package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.node.KeaHaPlugin;
import bindery.released.Released;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that this version accepts the sample configurations of released versions. */
final class ConfigurationKeptTest {
  @TempDir private Path directory = Path.of("");

  /** Uncomments every option of the sample and returns the resulting problems. */
  private List<String> problems(String sample) throws IOException {
    String text = sample.replaceAll("(?m)^( *)#([a-z])", "$1$2");
    Path file = Files.writeString(directory.resolve("bindery.yaml"), text);
    try {
      var unused =
          NodeConfig.load(Map.of("insecure", "true"), Map.of(), file, KeaHaPlugin.INSTANCE);
      return List.of();
    } catch (ConfigException e) {
      return e.problems();
    }
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void options_ofAReleasedVersion_acceptTheSameValues(Released released) throws IOException {
    assertThat(problems(Files.readString(released.file("bindery.yaml")))).isEmpty();
  }

  @Test
  void options_removedOrInvalid_areProblems() throws IOException {
    assertThat(problems("#join: false\n#gone: 1\nraft:\n  #election-timeout: soon\n"))
        .hasSize(2)
        .anyMatch(problem -> problem.contains("gone"))
        .anyMatch(problem -> problem.contains("raft.election-timeout"));
  }
}
