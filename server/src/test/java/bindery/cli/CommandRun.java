package bindery.cli;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** What one run of the command did. */
record CommandRun(int exit, String out, String err) {
  /** Runs {@code bindery ARGUMENTS} with an empty environment and input. */
  static CommandRun of(String... arguments) {
    return with(Map.of(), "", arguments);
  }

  /** Runs it with an environment and a standard input of its own. */
  static CommandRun with(Map<String, String> environment, String input, String... arguments) {
    Map<String, String> variables = new HashMap<>(environment);
    InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    CommandLine root = root(new Invocation(variables, in, false), arguments);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(err));
    int exit = root.execute(arguments);
    return new CommandRun(exit, out.toString(), err.toString());
  }

  /** Begins one that does not end by itself; it does when {@code out} takes no more. */
  static Thread begin(Writer out, Writer err, String... arguments) {
    InputStream in = new ByteArrayInputStream(new byte[0]);
    CommandLine root = root(new Invocation(Map.of(), in, false), arguments);
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(err));
    Thread command = new Thread(() -> root.execute(arguments), "command");
    command.start();
    return command;
  }

  // The named command alone, as in the program: to make them all takes longer than most tests.
  private static CommandLine root(Invocation invocation, String... arguments) {
    return Commands.forName(invocation, arguments.length == 0 ? "" : arguments[0], () -> {});
  }

  /** The lines of standard output. */
  List<String> lines() {
    return out.lines().toList();
  }
}
