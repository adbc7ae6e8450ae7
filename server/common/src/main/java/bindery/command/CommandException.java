package bindery.command;

import java.util.List;

/** Carries the exit code and the messages of a failure that the user can act on. */
public final class CommandException extends Exception {
  private final ExitCode exitCode;

  private final List<String> problems;

  public CommandException(ExitCode exitCode, String message) {
    this(exitCode, List.of(message));
  }

  public CommandException(ExitCode exitCode, List<String> problems) {
    super(String.join("; ", problems));
    this.exitCode = exitCode;
    this.problems = List.copyOf(problems);
  }

  public CommandException(ExitCode exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
    this.problems = List.of(message);
  }

  List<String> problems() {
    return problems;
  }

  public ExitCode exitCode() {
    return exitCode;
  }
}
