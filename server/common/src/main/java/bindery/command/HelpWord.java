package bindery.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Rewrites {@code help COMMAND...} to {@code COMMAND... --help}, in every command that has
 * subcommands. picocli's own help command accepts only one level.
 */
public final class HelpWord implements IParameterPreprocessor {
  private HelpWord() {}

  /** Installs the rewriting in a command tree, which must be complete. */
  public static void install(CommandLine command) {
    if (!command.getSubcommands().isEmpty()) {
      command.getCommandSpec().preprocessor(new HelpWord());
      command.getSubcommands().values().forEach(HelpWord::install);
    }
  }

  @Override
  @SuppressWarnings("JdkObsolete") // picocli's interface uses Stack
  public boolean preprocess(
      Stack<String> arguments,
      CommandSpec group,
      @Nullable ArgSpec option,
      Map<String, Object> info) {
    if (!arguments.isEmpty() && arguments.peek().equals("help")) {
      arguments.pop();
      List<String> rewritten = rewrite(arguments, group);
      arguments.clear();
      for (int i = rewritten.size() - 1; i >= 0; i--) {
        arguments.push(rewritten.get(i));
      }
    }
    return false;
  }

  // Drops everything after the command's name, so that a request for help never runs a command.
  @SuppressWarnings("JdkObsolete")
  private static List<String> rewrite(Stack<String> arguments, CommandSpec group) {
    List<String> words = new ArrayList<>();
    CommandSpec command = group;
    while (!arguments.isEmpty()
        && !command.subcommands().isEmpty()
        && !arguments.peek().startsWith("-")) {
      String word = arguments.pop();
      words.add(word);
      CommandLine subcommand = command.subcommands().get(word);
      if (subcommand == null) {
        return words; // with --help, picocli would not report the unknown command
      }
      command = subcommand.getCommandSpec();
    }
    words.add("--help");
    return words;
  }
}
