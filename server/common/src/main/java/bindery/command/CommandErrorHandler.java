package bindery.command;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints usage errors and command failures to standard error and chooses the exit code. */
final class CommandErrorHandler {
  private CommandErrorHandler() {}

  static int handleUsageError(ParameterException e, String[] arguments) {
    CommandLine command = e.getCommandLine();
    EscapingWriter err = EscapingWriter.wrap(command.getErr());
    List<String> problems =
        e instanceof InvalidOptionsException invalid
            ? invalid.problems()
            : List.of(String.valueOf(e.getMessage()));
    problems.forEach(problem -> err.println("Error: " + problem));
    Optional<String> suggestion =
        e instanceof UnmatchedArgumentException unmatched
            ? ArgumentOrder.correct(command.getCommandSpec().root(), List.of(arguments))
                .or(
                    () ->
                        CommandSuggester.suggest(
                            command.getCommandSpec().qualifiedName(), unmatched.getUnmatched()))
            : Optional.empty();
    if (suggestion.isPresent()) {
      err.println("Did you mean: " + suggestion.get() + "?");
    } else {
      UnmatchedArgumentException.printSuggestions(e, err);
    }
    err.raw().println("Usage: " + command.getHelp().synopsis(0).strip());
    if (!command.getSubcommands().isEmpty()) {
      err.println("Commands: " + String.join(", ", command.getSubcommands().keySet()));
    }
    err.println(
        "For all options and examples: " + command.getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return ExitCode.USAGE.number();
  }

  static int handleFailure(Throwable e, CommandLine command) {
    PrintWriter err = EscapingWriter.wrap(command.getErr());
    ExitCode exitCode = ExitCode.ERROR;
    if (e instanceof CommandException failure) {
      failure.problems().forEach(problem -> err.println("Error: " + problem));
      exitCode = failure.exitCode();
    } else if (e instanceof InterruptedException) {
      err.println("Error: interrupted");
    } else if (e instanceof NoSuchFileException missing) {
      err.println("Error: no such file: " + missing.getFile());
    } else if (e instanceof AccessDeniedException denied) {
      err.println("Error: permission denied: " + denied.getFile());
    } else if (e instanceof IOException) {
      err.println("Error: " + e.getMessage());
    } else {
      err.println("Error: internal error (a bug), please report it: " + e);
    }
    err.flush();
    return exitCode.number();
  }
}
