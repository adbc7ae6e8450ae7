package bindery.command;

import java.util.List;

/**
 * Thrown when a command fails in a way that the user can act on; carries the exit code and the
 * error messages.
 */
public final class CommandException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  @SuppressWarnings("serial") // never serialized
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
