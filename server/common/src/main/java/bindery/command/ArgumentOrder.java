package bindery.command;

import bindery.base.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Corrects a command line that has options before the name of their command. */
final class ArgumentOrder {
  private ArgumentOrder() {}

  /** Returns the corrected line, quoted for a shell; empty if the order is not the mistake. */
  static Optional<String> correct(CommandSpec root, List<String> arguments) {
    List<String> names = new ArrayList<>();
    CommandSpec group = descend(root, arguments, names);
    int firstOption = names.size();
    // An option's value can be the name of a command, so try each position.
    for (int i = firstOption + 1; i < arguments.size(); i++) {
      List<String> moreNames = new ArrayList<>();
      CommandSpec command = descend(group, arguments.subList(i, arguments.size()), moreNames);
      List<String> misplaced = arguments.subList(firstOption, i);
      if (!moreNames.isEmpty() && areOptionsOf(command, misplaced)) {
        List<String> rest = arguments.subList(i + moreNames.size(), arguments.size());
        return Optional.of(
            command.qualifiedName()
                + Stream.concat(misplaced.stream(), rest.stream())
                    .map(word -> " " + ShellWord.quote(word))
                    .collect(Collectors.joining()));
      }
    }
    return Optional.empty();
  }

  /** Follows the leading words that name subcommands, and adds them to {@code names}. */
  private static CommandSpec descend(CommandSpec start, List<String> words, List<String> names) {
    CommandSpec command = start;
    for (String word : words) {
      CommandLine subcommand = command.subcommands().get(word);
      if (subcommand == null) {
        break;
      }
      names.add(word);
      command = subcommand.getCommandSpec();
    }
    return command;
  }

  private static boolean areOptionsOf(CommandSpec command, List<String> words) {
    int next = 0;
    while (next < words.size()) {
      String[] nameAndValue = words.get(next).split("=", 2);
      OptionSpec option = command.optionsMap().get(nameAndValue[0]);
      if (option == null) {
        return false;
      }
      next += 1 + (nameAndValue.length == 1 ? option.arity().min() : 0);
    }
    return next == words.size();
  }
}
