package bindery.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Adds {@code --yes} to a destructive command as a picocli mixin, and asks the operator to confirm.
 *
 * <p>A command checks {@link #isRequired} before it works out what would be lost, so that scripts
 * neither wait for an answer nor cause further API calls.
 */
public final class Confirmation {
  private final Invocation invocation;

  @Option(
      names = {"-y", "--yes"},
      description = "Does not ask for confirmation.")
  private boolean isConfirmed;

  public Confirmation(Invocation invocation) {
    this.invocation = invocation;
  }

  /** Returns true if the command runs on a terminal, without {@code --yes}. */
  public boolean isRequired() {
    return !isConfirmed && invocation.isInteractive();
  }

  /**
   * Prints the consequences and the question, and blocks until the operator answers.
   *
   * @param consequences lines that say what would be lost
   * @param question such as {@code Delete link a?}
   * @throws CommandException with exit code 1, unless the answer is yes
   */
  public void ask(PrintWriter err, List<String> consequences, String question)
      throws CommandException {
    consequences.forEach(err::println);
    err.print(question + " [y/N] ");
    err.flush();
    String answer;
    try {
      answer =
          new BufferedReader(new InputStreamReader(invocation.in(), StandardCharsets.UTF_8))
              .readLine();
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.ERROR,
          "cannot read the answer: " + e.getMessage() + " (use --yes to skip the question)",
          e);
    }
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw new CommandException(ExitCode.ERROR, "cancelled; nothing was removed");
    }
  }
}
