package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.cli.Commands;
import bindery.cli.Invocation;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The options by which commands are told a server. */
final class ServerOptionsTest {
  private static List<OptionSpec> servers(CommandLine command) {
    List<OptionSpec> found = new ArrayList<>();
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (Set.of("--server", "--requestor").contains(option.longestName())) {
        found.add(option);
      }
    }
    command.getSubcommands().values().forEach(below -> found.addAll(servers(below)));
    return found;
  }

  @Test
  void server_thatIsNone_isAUsageError() {
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    List<OptionSpec> options = servers(root);

    assertThat(options).hasSizeGreaterThan(20);
    for (OptionSpec option : options) {
      String typed = option.command().qualifiedName() + " " + option.longestName() + " a/b";
      String[] arguments = typed.substring("bindery ".length()).split(" ");
      assertThatThrownBy(() -> root.parseArgs(arguments), typed)
          .isInstanceOf(ParameterException.class)
          .hasMessageContaining("\"a/b\"");
    }
  }
}
