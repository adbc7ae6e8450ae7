package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import bindery.command.Invocation;
import bindery.wire.QueryType;
import bindery.wire.QueryType.Assigned;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Checks that docs/commands.md matches the program's help. Regenerate it with {@code mvn test -pl
 * server -am -Dtest=CommandsPageTest -Dpages.write=true -Dsurefire.failIfNoSpecifiedTests=false}.
 */
final class CommandsPageTest {
  private static final Path PAGE = Checkout.file("docs", "commands.md");
  private static final String BEGIN = "# Every command\n";

  /** Options that are documented once, at the top of the page. */
  private static final Set<String> COMMON =
      Set.of("--help", "--version", "--server", "--ca", "--cert", "--key", "--timeout");

  private static String cell(String text) {
    return text.replace("|", "\\|").replace("<", "\\<").strip();
  }

  private static String text(String... lines) {
    return Arrays.stream(lines)
        .map(line -> line.replace("%n", " ").replace("%%", "%"))
        .collect(Collectors.joining(" "));
  }

  private static void write(CommandLine command, StringBuilder page) {
    CommandSpec spec = command.getCommandSpec();
    List<CommandLine> subcommands = command.getSubcommands().values().stream().distinct().toList();
    if (subcommands.isEmpty()) {
      String keys =
          spec.positionalParameters().stream()
              .map(PositionalParamSpec::paramLabel)
              .map(label -> " " + label)
              .collect(Collectors.joining());
      page.append("\n## `").append(spec.qualifiedName()).append(keys).append("`\n\n");
      page.append(text(spec.usageMessage().description())).append('\n');
      writeOptions(spec, page);
    }
    subcommands.forEach(subcommand -> write(subcommand, page));
  }

  private static void writeOptions(CommandSpec spec, StringBuilder page) {
    List<OptionSpec> options =
        spec.options().stream()
            .filter(option -> !option.hidden() && !COMMON.contains(option.longestName()))
            .toList();
    if (options.isEmpty()) {
      return;
    }
    page.append("\n| option | what it is |\n|---|---|\n");
    for (OptionSpec option : options) {
      String value =
          option.arity().max() == 0 ? "" : " " + option.paramLabel().replace("=", "").strip();
      page.append(
          "| `%s` | %s |\n"
              .formatted(
                  cell(option.longestName() + value),
                  cell(
                      text(option.description())
                          .replace(
                              "${DEFAULT-VALUE}", String.valueOf(option.defaultValueString())))));
    }
  }

  @Test
  void page_commands_matchTheProgram() throws IOException {
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));
    StringBuilder commands = new StringBuilder(BEGIN);
    write(root, commands);
    String page = Files.readString(PAGE);
    int begin = page.indexOf(BEGIN);
    assertThat(begin).as("docs/commands.md has no line " + BEGIN).isNotNegative();
    String expected = page.substring(0, begin) + commands;
    if (Boolean.getBoolean("pages.write")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(page).as("docs/commands.md; write it anew as this test says").isEqualTo(expected);
  }

  @Test
  void query_everyType_hasItsCommand() {
    CommandLine root =
        Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false));

    assertThat(Objects.requireNonNull(root.getSubcommands().get("query")).getSubcommands().keySet())
        .containsAll(Arrays.stream(QueryType.Assigned.values()).map(Assigned::word).toList());
  }
}
