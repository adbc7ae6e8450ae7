package bindery.deploy.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import bindery.cli.Commands;
import bindery.command.CommandRunner;
import bindery.command.Invocation;
import bindery.command.StandardOutput;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;

/**
 * Runs short {@code bindery} commands in the test's JVM, as if their standard streams were files.
 * Log events go to the test's output, not to the result. Thread-safe.
 */
final class InProcessCommands {
  private InProcessCommands() {}

  /** Runs a command on its own thread, and fails if it does not return within the timeout. */
  static CommandResult run(String input, long timeoutSeconds, String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new StringWriter();
    var output = new StandardOutput(out);
    var in = new ByteArrayInputStream(input.getBytes(UTF_8));
    var invocation = new Invocation(System.getenv(), in, output, false, OptionalInt.empty());
    CommandLine root =
        CommandRunner.withOutput(output, Commands.forName(invocation, arguments[0], () -> {}));
    root.setErr(new PrintWriter(err));

    var exitCode = new FutureTask<>(() -> root.execute(arguments));
    var thread = new Thread(exitCode, "bindery " + arguments[0]);
    thread.setDaemon(true);
    thread.start();
    try {
      int code = exitCode.get(timeoutSeconds, TimeUnit.SECONDS);
      return new CommandResult(code, out.toString(UTF_8), err.toString());
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      exitCode.cancel(true);
      throw new AssertionError(
          "did not finish: bindery " + String.join(" ", arguments) + "\n" + err, e);
    }
  }
}
