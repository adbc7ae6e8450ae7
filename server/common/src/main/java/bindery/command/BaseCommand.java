package bindery.command;

import bindery.logging.LogFormat;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Gives a command its output streams and usage errors. {@link #call} returns the exit code. */
public abstract class BaseCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  protected final CommandLine commandLine() {
    return spec.commandLine();
  }

  protected final PrintWriter out() {
    return commandLine().getOut();
  }

  protected final PrintWriter err() {
    return commandLine().getErr();
  }

  /** Prints a line to standard error, and flushes it. */
  protected final void printMessage(String line) {
    err().println(line);
    err().flush();
  }

  /** Returns the format of standard error. It is called after parsing, before {@link #call}. */
  protected LogFormat logFormat() {
    return LogFormat.TEXT;
  }

  protected final ParameterException usageError(String message) {
    return new ParameterException(commandLine(), message);
  }
}
