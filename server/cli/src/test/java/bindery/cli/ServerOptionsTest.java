package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.command.Invocation;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Checks that every command rejects a malformed server address. */
final class ServerOptionsTest {
  private static List<OptionSpec> serverOptions(CommandLine command) {
    List<OptionSpec> found = new ArrayList<>();
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (Set.of("--server", "--requestor").contains(option.longestName())) {
        found.add(option);
      }
    }
    command
        .getSubcommands()
        .values()
        .forEach(subcommand -> found.addAll(serverOptions(subcommand)));
    return found;
  }

  @Test
  void server_malformedAddress_isAUsageError() {
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    List<OptionSpec> options = serverOptions(root);

    assertThat(options).hasSizeGreaterThan(20);
    for (OptionSpec option : options) {
      String commandLine = option.command().qualifiedName() + " " + option.longestName() + " a/b";
      String[] arguments = commandLine.substring("bindery ".length()).split(" ");
      assertThatThrownBy(() -> root.parseArgs(arguments), commandLine)
          .isInstanceOf(ParameterException.class)
          .hasMessageContaining("\"a/b\"");
    }
  }
}
