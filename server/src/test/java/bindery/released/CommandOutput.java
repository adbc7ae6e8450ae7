package bindery.released;

import bindery.cli.Commands;
import bindery.command.Invocation;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine;

/** Holds the exit code and output of a command that was run in this process. */
public record CommandOutput(int exit, String out, String err) {
  /**
   * Runs {@code bindery ARGUMENTS} with empty input.
   *
   * @param state the user's state directory
   */
  public static CommandOutput run(Path state, String... arguments) {
    Map<String, String> environment = Map.of("XDG_STATE_HOME", state.toString());
    CommandLine root =
        Commands.forName(
            new Invocation(environment, InputStream.nullInputStream(), false),
            arguments[0],
            () -> {});
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(err));
    int exit = root.execute(arguments);
    return new CommandOutput(exit, out.toString(), err.toString());
  }
}
