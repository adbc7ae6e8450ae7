package bindery.cli;

import bindery.cli.node.LocalNodeDefaults;
import bindery.command.Invocation;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import picocli.CommandLine;

/** Runs the {@code bindery} command in-process and holds its exit code and output. */
public record CommandRun(int exit, String out, String err) {
  /** Runs {@code bindery ARGUMENTS} with an empty environment and input. */
  public static CommandRun of(String... arguments) {
    return with(Map.of(), "", arguments);
  }

  /** Runs the command with the given environment and standard input. */
  public static CommandRun with(
      Map<String, String> environment, String input, String... arguments) {
    Map<String, String> variables = new HashMap<>(environment);
    InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return run(new Invocation(variables, in, false), arguments);
  }

  /** Runs the command as root does on a host whose node has the given configuration file. */
  public static CommandRun onNode(
      Path config, Map<String, String> environment, String... arguments) {
    CommandLine root =
        root(new Invocation(environment, InputStream.nullInputStream(), false), arguments);
    LocalNodeDefaults.install(root, config);
    return run(root, arguments);
  }

  /** Runs the command as on a terminal, where the operator types {@code answer}. */
  public static CommandRun answering(String answer, String... arguments) {
    InputStream in = new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8));
    return run(
        new Invocation(
            Map.of(),
            in,
            OutputStream.nullOutputStream(),
            false,
            OptionalInt.empty(),
            Invocation.Interaction.FULL),
        arguments);
  }

  /**
   * Runs the command as on a terminal, with its standard output in a pipe. The operator cancels any
   * wait.
   */
  public static CommandRun piped(String... arguments) {
    return run(
        new Invocation(
            Map.of(),
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            true,
            OptionalInt.empty(),
            Invocation.Interaction.INPUT_ONLY),
        arguments);
  }

  private static CommandRun run(Invocation invocation, String... arguments) {
    return run(root(invocation, arguments), arguments);
  }

  private static CommandRun run(CommandLine root, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err =
        new StringWriter() {
          // Acts as an operator who cancels the command as soon as it offers that.
          @Override
          public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            if (text.contains("Press Ctrl-C to cancel")) {
              Thread.currentThread().interrupt();
            }
          }
        };
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(err));
    int exit = root.execute(arguments);
    return new CommandRun(exit, out.toString(), err.toString());
  }

  /** Starts a long-running command on a new thread. It stops when writing to {@code out} fails. */
  public static Thread startInBackground(Writer out, Writer err, String... arguments) {
    InputStream in = new ByteArrayInputStream(new byte[0]);
    CommandLine root = root(new Invocation(Map.of(), in, false), arguments);
    root.setOut(new PrintWriter(out));
    root.setErr(new PrintWriter(err));
    Thread command = new Thread(() -> root.execute(arguments), "command");
    command.start();
    return command;
  }

  // Build only the named command, as the program does; building all takes longer than most tests.
  private static CommandLine root(Invocation invocation, String... arguments) {
    return Commands.forName(invocation, arguments.length == 0 ? "" : arguments[0], () -> {});
  }

  public List<String> lines() {
    return out.lines().toList();
  }
}
