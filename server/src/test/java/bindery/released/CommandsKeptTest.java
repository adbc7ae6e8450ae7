package bindery.released;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Checks that this version still supports the commands, options and exit codes of released
 * versions.
 */
final class CommandsKeptTest {
  // The changelog has the step for each of these options.
  private static final Pattern REMOVED = Pattern.compile("^bindery node --(join|kea-ha-[a-z-]+) ");

  enum Before {
    TABLE,
    JSON
  }

  enum After {
    TABLE,
    CSV
  }

  private static Set<String> facts(CommandSpec command) {
    return CommandFacts.of(new CommandLine(command));
  }

  private static Set<String> removed(Set<String> recorded, Set<String> current) {
    Set<String> removed = new TreeSet<>(recorded);
    removed.removeAll(current);
    return removed;
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void commands_ofAReleasedVersion_areStillAccepted(Released released) throws IOException {
    Set<String> recorded = Set.copyOf(Files.readAllLines(released.file("commands.txt")));

    assertThat(recorded).hasSizeGreaterThan(1_000);
    assertThat(removed(recorded, CommandFacts.ofThisProgram()))
        .as("supported by %s", released)
        .allMatch(REMOVED.asPredicate());
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void launcher_readsTheVariablesOfReleasedVersions(Released released) throws IOException {
    String launcher = Files.readString(Checkout.file("deploy", "bin", "bindery"));

    assertThat(launcher).contains(Files.readAllLines(released.file("launcher.txt")));
  }

  @Test
  void facts_ofAChangedCommand_lackTheRemovedUsage() {
    Set<String> before =
        facts(
            CommandSpec.create()
                .name("shown")
                .addOption(
                    OptionSpec.builder("-o", "--output")
                        .type(Before.class)
                        .paramLabel("FORMAT")
                        .description("As what. [BINDERY_OUTPUT]")
                        .build())
                .addOption(OptionSpec.builder("--all").arity("0").build())
                .addPositional(PositionalParamSpec.builder().index("0").arity("0..1").build())
                .addSubcommand("gone", CommandSpec.create()));
    Set<String> after =
        facts(
            CommandSpec.create()
                .name("shown")
                .addOption(
                    OptionSpec.builder("--output")
                        .type(After.class)
                        .paramLabel("FORMAT")
                        .description("As what. [BINDERY_FORMAT]")
                        .build())
                .addOption(OptionSpec.builder("--all").type(String.class).build())
                .addOption(OptionSpec.builder("--new").arity("0").build())
                .addPositional(PositionalParamSpec.builder().index("0").required(true).build()));

    assertThat(removed(before, after))
        .containsExactly(
            "command shown gone",
            "shown #0 may be left out",
            "shown --all takes nothing",
            "shown --output by BINDERY_OUTPUT",
            "shown --output takes JSON",
            "shown -o by BINDERY_OUTPUT",
            "shown -o may be left out",
            "shown -o takes FORMAT",
            "shown -o takes JSON",
            "shown -o takes TABLE");
    assertThat(removed(before, before)).isEmpty();
  }
}
