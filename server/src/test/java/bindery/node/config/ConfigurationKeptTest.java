package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;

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
      var unused = NodeConfig.load(Map.of("insecure", "true"), Map.of(), file);
      return List.of();
    } catch (ConfigException e) {
      return e.problems();
    }
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void options_ofAReleasedVersion_acceptTheSameValuesOrSayWhatReplacesThem(Released released)
      throws IOException {
    assertThat(problems(Files.readString(released.file("bindery.yaml"))))
        .satisfiesExactly(
            problem -> assertThat(problem).contains("option join was removed", "delete that line"),
            problem -> assertThat(problem).contains("option kea-ha was removed", "bindery-kea-ha"));
  }

  // The package keeps an edited file, with the blank section kea-ha.
  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void sample_ofAReleasedVersion_isValidAsItWasShipped(Released released) throws ConfigException {
    NodeConfig config = NodeConfig.load(Map.of(), Map.of(), released.file("bindery.yaml"));

    assertThat(config.optionWarnings()).isEmpty();
  }

  @Test
  void removedSection_withoutValues_isNoProblem() throws IOException {
    assertThat(problems("kea-ha: {}\n")).isEmpty();
    assertThat(problems("kea-ha:\n  listen:\n")).isEmpty();
  }

  @Test
  void options_removedOrInvalid_areProblems() throws IOException {
    assertThat(problems("#kea-ha.page: 5\n#gone: 1\nraft:\n  #election-timeout: soon\n"))
        .hasSize(3)
        .anyMatch(problem -> problem.contains("kea-ha.page was removed"))
        .anyMatch(problem -> problem.contains("gone"))
        .anyMatch(problem -> problem.contains("raft.election-timeout"));
  }
}
