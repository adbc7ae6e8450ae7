package bindery.released;

import bindery.cli.Commands;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Lists the program's command-line interface as one line per fact that users may rely on. A
 * compatible change only adds lines, so a missing line is a breaking change.
 *
 * <pre>{@code
 * exit 3 UNHEALTHY
 * command bindery link list
 * bindery link list --output takes table|json
 * bindery link list --output may be left out
 * bindery link list --server may be repeated
 * bindery link list --server by BINDERY_SERVER
 * bindery link put #0 takes NAME
 * }</pre>
 *
 * <p>The script {@code record} runs this as a single source file against the jars of a release.
 */
public final class CommandFacts {
  private static final Pattern VARIABLE = Pattern.compile("\\[(BINDERY_[A-Z_]+)]");

  private final SortedSet<String> facts = new TreeSet<>();

  private CommandFacts() {}

  /** Prints the facts of the program on the class path. */
  public static void main(String[] arguments) {
    ofThisProgram().forEach(System.out::println);
  }

  static SortedSet<String> ofThisProgram() {
    CommandFacts all = new CommandFacts();
    for (ExitCode code : ExitCode.values()) {
      all.facts.add("exit " + code.number() + " " + code);
    }
    all.add(Commands.root(new Invocation(Map.of(), InputStream.nullInputStream(), false)));
    return all.facts;
  }

  /** Returns the facts of a command and its subcommands. */
  static SortedSet<String> of(CommandLine command) {
    CommandFacts one = new CommandFacts();
    one.add(command);
    return one.facts;
  }

  private void add(CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    facts.add("command " + name);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String each : option.names()) {
        add(name + " " + each, option);
      }
    }
    for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
      add(name + " #" + parameter.index().min(), parameter);
    }
    command.getSubcommands().values().forEach(this::add);
  }

  private void add(String argument, ArgSpec spec) {
    boolean isSwitch = spec.arity().max() == 0;
    facts.add(argument + " takes " + (isSwitch ? "nothing" : spec.paramLabel()));
    if (spec.completionCandidates() != null) {
      spec.completionCandidates().forEach(each -> facts.add(argument + " takes " + each));
    }
    if (!spec.required() && !isSwitch) {
      facts.add(argument + " may be left out");
    }
    if (spec.isMultiValue()) {
      facts.add(argument + " may be repeated");
    }
    Matcher variable = VARIABLE.matcher(String.join(" ", List.of(spec.description())));
    while (variable.find()) {
      facts.add(argument + " by " + variable.group(1));
    }
  }
}
