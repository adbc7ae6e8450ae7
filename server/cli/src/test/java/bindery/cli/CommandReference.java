package bindery.cli;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import bindery.node.config.NodeSettings;
import bindery.node.config.Setting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Renders the program's help as the generated part of docs/reference/commands.md.
 *
 * <p>An option with the same text in several commands is printed once: in their group's section, or
 * at the top if they belong to different groups. The node's settings are left to configure.md, and
 * the options of the benchmarks to their help.
 */
final class CommandReference {
  private static final String NODE = "node";
  private static final String BENCH = "bench";
  private static final Set<String> SETTING_FLAGS =
      NodeSettings.all().stream().map(Setting::flag).collect(toSet());

  private final CommandLine root;

  /** Table rows, keyed by the commands that share them. */
  private final Map<List<CommandLine>, List<String>> rows = new LinkedHashMap<>();

  CommandReference(CommandLine root) {
    this.root = root;
    Map<String, List<CommandLine>> commandsByRow = new LinkedHashMap<>();
    for (CommandLine command : leaves(root)) {
      if (name(command).startsWith(BENCH)) {
        continue;
      }
      options(command)
          .map(CommandReference::optionRow)
          .forEach(row -> commandsByRow.computeIfAbsent(row, r -> new ArrayList<>()).add(command));
    }
    commandsByRow.forEach(
        (row, commands) -> rows.computeIfAbsent(commands, c -> new ArrayList<>()).add(row));
  }

  /** Returns the runnable commands at or below this one. */
  static List<CommandLine> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? List.of(command)
        : children(command).stream().flatMap(child -> leaves(child).stream()).toList();
  }

  /** Returns the options of a command that the page lists. */
  static Stream<OptionSpec> options(CommandLine command) {
    boolean isNode = name(command).equals(NODE);
    return command.getCommandSpec().options().stream()
        .sorted(Comparator.comparingInt(OptionSpec::order))
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
        .filter(option -> !(isNode && SETTING_FLAGS.contains(option.longestName())));
  }

  String markdown() {
    return sharedTables(root)
        + children(root).stream().map(command -> section(command, "##")).collect(joining());
  }

  private String section(CommandLine command, String level) {
    List<PositionalParamSpec> arguments = command.getCommandSpec().positionalParameters();
    StringBuilder page = new StringBuilder();
    page.append("\n%s `bindery %s".formatted(level, name(command)));
    arguments.forEach(argument -> page.append(' ').append(synopsis(argument)));
    page.append("`\n\n");
    page.append(summary(command)).append('\n');
    if (name(command).equals(BENCH)) {
      return page
          + table(
              children(command).stream().map(child -> row(name(child), summary(child))).toList());
    }
    for (PositionalParamSpec argument : arguments) {
      // The heading already shows that the command takes a name.
      if (!description(argument).matches("Name of the \\w+\\.")) {
        page.append("\n`%s`: %s\n".formatted(argument.paramLabel(), description(argument)));
      }
    }
    page.append(table(rows.getOrDefault(List.of(command), List.of())));
    if (name(command).equals(NODE)) {
      page.append("\nEvery [configuration option](configure.md#every-option) is also a flag.\n");
    }
    page.append(sharedTables(command));
    children(command).forEach(child -> page.append(section(child, level + "#")));
    return page.toString();
  }

  /** Returns the tables of the options whose commands have this group as their nearest parent. */
  private String sharedTables(CommandLine group) {
    StringBuilder page = new StringBuilder();
    rows.forEach(
        (commands, shared) -> {
          if (commands.size() > 1
              && leaves(group).containsAll(commands)
              && children(group).stream().noneMatch(child -> leaves(child).containsAll(commands))) {
            page.append("\nOptions of ")
                .append(names(root, commands).collect(joining(", ")))
                .append(":\n")
                .append(table(shared));
          }
        });
    return page.toString();
  }

  /** Lists the commands, with one entry for a group whose commands are all included. */
  private static Stream<String> names(CommandLine command, List<CommandLine> included) {
    List<CommandLine> leaves = leaves(command);
    if (included.containsAll(leaves)) {
      return Stream.of(
          leaves.size() == 1 ? "`" + name(leaves.get(0)) + "`" : "`" + name(command) + "`");
    }
    return children(command).stream().flatMap(child -> names(child, included));
  }

  private static List<CommandLine> children(CommandLine command) {
    return command.getSubcommands().values().stream().distinct().toList();
  }

  private static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName().replaceFirst("^bindery ", "");
  }

  private static String summary(CommandLine command) {
    return text(command.getCommandSpec().usageMessage().description());
  }

  private static String synopsis(PositionalParamSpec argument) {
    String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    return argument.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static String optionRow(OptionSpec option) {
    String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
    // The page states this rule once. A variable that differs from it stays in the row.
    String variable =
        "BINDERY_" + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    return row(
        String.join(", ", option.names()) + value,
        description(option).replace(" [" + variable + "]", "")
            + (option.required() ? " Required." : ""));
  }

  private static String description(ArgSpec argument) {
    return text(argument.description())
        .replace("${DEFAULT-VALUE}", String.valueOf(argument.defaultValueString()));
  }

  private static String text(String... lines) {
    return Arrays.stream(lines)
        .map(line -> line.replace("%n", " ").replace("%%", "%").strip())
        .filter(line -> !line.isEmpty())
        .collect(joining(" "));
  }

  private static String row(String name, String description) {
    return "| `%s` | %s |\n"
        .formatted(name.replace("|", "\\|"), description.replace("|", "\\|").replace("<", "\\<"));
  }

  private static String table(List<String> lines) {
    return lines.isEmpty() ? "" : "\n| name | description |\n|---|---|\n" + String.join("", lines);
  }
}
