package bindery.cli;

import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;

/** Builds and adds only the subcommands whose name passes a filter. Not thread-safe. */
public final class Subcommands {
  private final CommandLine root;
  private final Predicate<String> filter;

  public Subcommands(CommandLine root, Predicate<String> filter) {
    this.root = root;
    this.filter = filter;
  }

  public void add(String name, Supplier<CommandLine> command) {
    if (filter.test(name)) {
      root.addSubcommand(name, command.get());
    }
  }

  public CommandLine root() {
    return root;
  }
}
