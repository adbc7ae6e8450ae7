package bindery.cli;

import bindery.argument.ProblemsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** What a command writes to standard error when it cannot do its work, and what it exits with. */
final class ErrorLines {
  private ErrorLines() {}

  /**
   * Of arguments that cannot be used: what is wrong, what was meant perhaps, where an example is.
   */
  static int ofUsage(ParameterException e, String[] arguments) {
    CommandLine at = e.getCommandLine();
    VisibleWriter err = VisibleWriter.to(at.getErr());
    List<String> problems =
        e instanceof ProblemsException several
            ? several.problems()
            : List.of(String.valueOf(e.getMessage()));
    problems.forEach(problem -> err.println("Error: " + problem));
    Optional<String> meant =
        e instanceof UnmatchedArgumentException unmatched
            ? MeantCommand.of(at.getCommandSpec().qualifiedName(), unmatched.getUnmatched())
            : Optional.empty();
    if (meant.isPresent()) {
      err.println("Did you mean: " + meant.get() + "?");
    } else {
      UnmatchedArgumentException.printSuggestions(e, err);
    }
    err.plain().println("Usage: " + at.getHelp().synopsis(0).strip());
    if (!at.getSubcommands().isEmpty()) {
      err.println("Commands: " + String.join(", ", at.getSubcommands().keySet()));
    }
    err.println(
        "For every option and examples: " + at.getCommandSpec().qualifiedName() + " --help");
    err.flush();
    return ExitCode.USAGE.number();
  }

  /** Of a command that failed while it ran. */
  static int ofFailure(Throwable e, CommandLine at) {
    PrintWriter err = VisibleWriter.to(at.getErr());
    ExitCode exitCode = ExitCode.ERROR;
    if (e instanceof CommandException failure) {
      failure.problems().forEach(problem -> err.println("Error: " + problem));
      exitCode = failure.exitCode();
    } else if (e instanceof InterruptedException) {
      err.println("Error: interrupted");
    } else if (e instanceof NoSuchFileException missing) {
      err.println("Error: no such file: " + missing.getFile());
    } else if (e instanceof AccessDeniedException denied) {
      err.println("Error: may not be read: " + denied.getFile());
    } else if (e instanceof IOException) {
      err.println("Error: " + e.getMessage());
    } else {
      err.println("Error: a fault in this program, please report it: " + e);
    }
    err.flush();
    return exitCode.number();
  }
}
