package bindery.command;

import bindery.base.NameSuggester;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Supplies defaults for omitted options from environment variables, such as {@code BINDERY_SOURCE}
 * for {@code --source}.
 *
 * <p>In {@code query} and {@code routes}, {@code --server} is a leasequery port, so it uses {@code
 * BINDERY_QUERY_SERVER}. Values of a repeatable option are separated by commas.
 */
public final class EnvDefaultProvider implements IDefaultValueProvider {
  private static final String PREFIX = "BINDERY_";
  // Matches the leasequery commands, as subcommands or standalone programs.
  private static final Pattern LEASEQUERY_COMMAND = Pattern.compile("[ -](query|routes)\\b");
  private static final Pattern REMOVED_VARIABLES = Pattern.compile(PREFIX + "(JOIN|KEA_HA_.+)");

  // Read by the launcher and quickstart scripts.
  private static final Set<String> SCRIPT_VARIABLES =
      Set.of("BINDERY_JAVA_OPTS", "BINDERY_QUICKSTART_BASE_PORT");

  private final Map<String, String> environment;

  public EnvDefaultProvider(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Installs this provider for all options below {@code root} and adds the variable names to their
   * help.
   */
  public void install(CommandLine root) {
    root.setDefaultValueProvider(this);
    addVariablesToHelp(root.getCommandSpec());
  }

  private static void addVariablesToHelp(CommandSpec spec) {
    spec.subcommands().values().stream()
        .distinct()
        .forEach(subcommand -> addVariablesToHelp(subcommand.getCommandSpec()));
    for (OptionSpec option : List.copyOf(spec.options())) {
      if (hasVariable(option)) {
        String[] lines = option.description().clone();
        if (lines.length > 0) {
          lines[lines.length - 1] += " [" + variableName(spec, option) + "]";
          for (int i = 0; i < lines.length; i++) {
            lines[i] = lines[i].replace("%", "%%"); // picocli formats the text a second time
          }
          spec.remove(option);
          spec.addOption(option.toBuilder().description(lines).build());
        }
      }
    }
  }

  private static boolean hasVariable(OptionSpec option) {
    return !option.usageHelp() && !option.versionHelp();
  }

  private static String variableName(CommandSpec spec, OptionSpec option) {
    String longName = option.longestName().substring(2);
    boolean isQueryServer =
        longName.equals("server") && LEASEQUERY_COMMAND.matcher(spec.qualifiedName()).find();
    return PREFIX
        + (isQueryServer ? "QUERY_" : "")
        + longName.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || !hasVariable(option)) {
      return null;
    }
    String value = environment.get(variableName(option.command(), option));
    return value == null || value.isEmpty() ? null : value;
  }

  /**
   * Returns a warning for each unknown {@code BINDERY_*} variable, to catch typos.
   *
   * @param otherVariables variables that are read elsewhere
   */
  public List<String> unknownVariableWarnings(CommandLine root, Set<String> otherVariables) {
    Set<String> known = new TreeSet<>(SCRIPT_VARIABLES);
    known.addAll(otherVariables);
    addNames(root, known);
    return environment.keySet().stream()
        .filter(variable -> variable.startsWith(PREFIX) && !known.contains(variable))
        .sorted()
        .map(
            variable ->
                "unknown environment variable " + variable + " (" + hint(variable, known) + ")")
        .toList();
  }

  private static String hint(String variable, Set<String> known) {
    if (REMOVED_VARIABLES.matcher(variable).matches()) {
      return "it was removed in version 3.0.0; the changelog says what to do";
    }
    return NameSuggester.nearest(variable, known)
        .map(name -> "did you mean " + name + "?")
        .orElse("each command's --help lists the variables it reads");
  }

  private void addNames(CommandLine command, Set<String> names) {
    if (command.getDefaultValueProvider() instanceof EnvDefaultProvider) {
      command.getCommandSpec().options().stream()
          .filter(EnvDefaultProvider::hasVariable)
          .forEach(option -> names.add(variableName(command.getCommandSpec(), option)));
    }
    command.getSubcommands().values().forEach(subcommand -> addNames(subcommand, names));
  }
}
