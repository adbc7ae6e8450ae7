package bindery.cli;

import java.util.List;

/** A command that failed in a way its user can act on: an exit code, and a sentence or several. */
public final class CommandException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  @SuppressWarnings("serial") // never written
  private final List<String> problems;

  /** With what to exit with and what to tell. */
  public CommandException(ExitCode exitCode, String message) {
    this(exitCode, List.of(message));
  }

  /** With what to exit with and what to tell, a sentence for each line. */
  CommandException(ExitCode exitCode, List<String> problems) {
    super(String.join("; ", problems));
    this.exitCode = exitCode;
    this.problems = List.copyOf(problems);
  }

  /** With what to exit with, what to tell, and what lies beneath. */
  public CommandException(ExitCode exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
    this.problems = List.of(message);
  }

  /** What to tell, a sentence for each line. */
  List<String> problems() {
    return problems;
  }

  /** What to exit with. */
  public ExitCode exitCode() {
    return exitCode;
  }
}
