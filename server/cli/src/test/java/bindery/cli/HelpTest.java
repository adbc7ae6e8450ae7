package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.command.Invocation;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the order and the examples of the command-line help. */
final class HelpTest {
  private final CommandLine root =
      Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));

  private String helpOf(String command) {
    return Objects.requireNonNull(root.getSubcommands().get(command)).getUsageMessage();
  }

  @Test
  void program_help_listsEachCommandOnceByItsTask() {
    String help = root.getUsageMessage();

    assertThat(help.indexOf("Set up and run")).isPositive().isLessThan(help.indexOf("Load data"));
    assertThat(help).doesNotContain("Other commands:");
    assertThat(root.getSubcommands().keySet())
        .allSatisfy(name -> assertThat(help).containsOnlyOnce("\n  " + name + " "));
  }

  @Test
  void groups_help_endsWithAnExample() {
    assertThat(root.getSubcommands())
        .allSatisfy(
            (name, command) -> {
              if (!command.getSubcommands().isEmpty()) {
                assertThat(command.getUsageMessage())
                    .as(name)
                    .containsPattern("Example:\\s+bindery " + name + " ");
              }
            });
    assertThat(helpOf("query")).contains("--server HOST:PORT");
  }

  @Test
  void node_help_beginsWithTheConfigFileUsage() {
    assertThat(helpOf("node").lines().limit(4))
        .anyMatch(line -> line.contains("--config FILE "))
        .anyMatch(line -> line.contains("--check"))
        .anyMatch(line -> line.contains("--init"))
        .anyMatch(line -> line.contains("--print-sample"));
  }
}
