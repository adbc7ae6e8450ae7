package bindery.node;

import bindery.cli.CommandRunner;
import bindery.cli.Commands;
import bindery.cli.Invocation;
import bindery.cli.StandardOutput;
import bindery.model.DaemonThreads;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine;

/** The {@code bindery} program. */
public final class Main {
  private Main() {}

  /** Runs the command that the arguments name, and ends the process with its exit code. */
  public static void main(String[] arguments) {
    LogProvider.install();
    String named = arguments.length == 0 ? "" : arguments[0];
    // Beside the reading of the arguments, which takes a short command as long.
    FutureTask<Boolean> ready = new FutureTask<>(Main::prepare, true);
    new DaemonThreads("prepare").newThread(ready).start();
    StandardOutput output = new StandardOutput();
    CommandLine root = Commands.forName(Invocation.ofProcess(output), named, () -> await(ready));
    System.exit(CommandRunner.writingTo(output, root).execute(arguments));
  }

  private static void prepare() {
    HostLookups.forgetSoon();
    Logging.start();
  }

  private static void await(FutureTask<Boolean> ready) {
    try {
      var unused = ready.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
