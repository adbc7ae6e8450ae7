package bindery.cli;

import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Builds and adds only the subcommands whose name passes a filter. Not thread-safe. */
public record Subcommands(CommandLine root, Predicate<String> filter) {

  public void add(String name, Supplier<CommandLine> command) {
    if (filter.test(name)) {
      root.addSubcommand(name, command.get());
    }
  }
}
