package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.command.Invocation;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which subcommands are built for one run of the program. */
final class MainTest {
  private static final Set<String> ALL =
      Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false))
          .getSubcommands()
          .keySet();

  private static Set<String> subcommandsFor(String commandName) {
    return Commands.forName(
            new Invocation(Map.of(), InputStream.nullInputStream(), false), commandName, () -> {})
        .getSubcommands()
        .keySet();
  }

  @Test
  void root_knownCommand_buildsOnlyThatCommand() {
    assertThat(ALL)
        .hasSizeGreaterThan(15)
        .allSatisfy(name -> assertThat(subcommandsFor(name)).containsExactly(name));
  }

  @Test
  void root_helpOrUnknownName_buildsAll() {
    assertThat(subcommandsFor("")).isEqualTo(ALL);
    assertThat(subcommandsFor("--help")).isEqualTo(ALL);
    assertThat(subcommandsFor("staus")).isEqualTo(ALL);
  }

  @Test
  void root_version_buildsNone() {
    assertThat(subcommandsFor("--version")).isEmpty();
  }
}
