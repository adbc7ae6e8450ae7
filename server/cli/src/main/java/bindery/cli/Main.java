package bindery.cli;

import bindery.cli.node.CompilerDirectives;
import bindery.cli.node.LocalNodeDefaults;
import bindery.command.CommandRunner;
import bindery.command.DnsCacheTtl;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.StandardOutput;
import bindery.logging.LogbackProvider;
import bindery.node.Logging;
import bindery.node.config.NodeEndpoint;
import bindery.util.DaemonThreads;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import picocli.CommandLine;

/** Starts the {@code bindery} program and runs the requested subcommand. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // Some locales have their own digits, which must not reach file names or JSON.
    Locale.setDefault(Locale.US);
    String commandName = arguments.length == 0 ? "" : arguments[0];
    try {
      System.exit(
          JavaModules.canStart(commandName) ? run(commandName, arguments) : reportMissingModules());
    } catch (NoClassDefFoundError e) {
      if (JavaModules.missing().isEmpty()) {
        throw e;
      }
      System.err.println("Error: cannot load a class: " + e.getMessage());
      System.exit(reportMissingModules());
    }
  }

  private static int reportMissingModules() {
    System.err.println("Error: " + JavaModules.describeMissing());
    return ExitCode.ERROR.number();
  }

  private static int run(String commandName, String[] arguments) {
    // The supervisor of `bindery dev` has a node's JVM options only to pass them on.
    if (commandName.equals("node")) {
      CompilerDirectives.load();
    }
    LogbackProvider.install();
    // Runs in parallel with argument parsing, which takes about as long.
    FutureTask<Boolean> ready = new FutureTask<>(Main::prepare, true);
    new DaemonThreads("prepare").newThread(ready).start();
    StandardOutput output = new StandardOutput();
    CommandLine root =
        Commands.forName(Invocation.ofProcess(output), commandName, () -> await(ready));
    if ("root".equals(System.getProperty("user.name"))) {
      LocalNodeDefaults.install(root, NodeEndpoint.SERVICE_CONFIG);
    }
    return CommandRunner.withOutput(output, root).execute(arguments);
  }

  private static void prepare() {
    DnsCacheTtl.shorten();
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
