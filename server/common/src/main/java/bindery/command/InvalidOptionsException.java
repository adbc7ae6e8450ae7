package bindery.command;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Reports several invalid command-line options at once, each on its own line. */
public final class InvalidOptionsException extends ParameterException {
  private final List<String> problems;

  public InvalidOptionsException(CommandLine command, List<String> problems) {
    super(command, String.join("; ", problems));
    this.problems = List.copyOf(problems);
  }

  public List<String> problems() {
    return problems;
  }
}
