package bindery.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Renders the command list of {@code bindery --help}, grouped by task. */
final class CommandListRenderer implements IHelpSectionRenderer {
  private static final int NAME_WIDTH = 14;

  private static final Map<String, List<String>> TASKS = new LinkedHashMap<>();

  static {
    TASKS.put("Set up and run:", List.of("dev", "hosts", "node", "cert"));
    TASKS.put("Load data:", List.of("feed", "link", "source"));
    TASKS.put("Query:", List.of("lease", "relay", "query", "routes"));
    TASKS.put("Monitor:", List.of("status", "health", "hash"));
    TASKS.put(
        "Manage the cluster:", List.of("member", "move-leader", "settings", "snapshot", "upgrade"));
    TASKS.put("Disaster recovery:", List.of("recover", "skip-entry"));
    TASKS.put("Benchmark:", List.of("bench"));
  }

  private CommandListRenderer() {}

  static void install(CommandLine root) {
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandListRenderer());
  }

  @Override
  public String render(Help help) {
    Map<String, Help> commands = help.subcommands();
    StringBuilder text = new StringBuilder();
    TreeSet<String> others = new TreeSet<>(commands.keySet());
    TASKS.forEach(
        (task, names) -> {
          List<String> present = names.stream().filter(commands::containsKey).toList();
          present.forEach(others::remove);
          text.append(section(task, present, commands, help));
        });
    return text.append(section("Other commands:", new ArrayList<>(others), commands, help))
        .toString();
  }

  private static String section(
      String heading, List<String> names, Map<String, Help> commands, Help help) {
    if (names.isEmpty()) {
      return "";
    }
    int width = help.commandSpec().usageMessage().width();
    Help.TextTable table =
        Help.TextTable.forColumns(
            help.colorScheme(),
            new Column(NAME_WIDTH, 2, Overflow.SPAN),
            new Column(width - NAME_WIDTH, 1, Overflow.WRAP));
    for (String name : names) {
      String[] description =
          commands.getOrDefault(name, help).commandSpec().usageMessage().description();
      table.addRowValues(name, description.length == 0 ? "" : firstSentence(description[0]));
    }
    return System.lineSeparator() + heading + System.lineSeparator() + table;
  }

  private static String firstSentence(String text) {
    return text.split("[.:] ", 2)[0].replaceFirst("\\.?$", ".");
  }
}
