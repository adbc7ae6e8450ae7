package bindery.node;

import bindery.cli.Arguments;
import bindery.cli.CommandRunner;
import bindery.cli.EnvironmentTwins;
import bindery.cli.Invocation;
import bindery.cli.RoutesCommand;
import bindery.cli.StandardOutput;
import java.util.Set;
import picocli.CommandLine;

/**
 * The {@code bindery-routes} program: {@code bindery routes} alone, for relays. It needs neither
 * RocksDB nor Ratis nor gRPC, which its package does not have.
 */
public final class RoutesMain {
  private RoutesMain() {}

  /** Runs the command, and ends the process with its exit code. */
  public static void main(String[] arguments) {
    LogProvider.install();
    StandardOutput output = new StandardOutput();
    Invocation invocation = Invocation.ofProcess(output);
    EnvironmentTwins defaults = new EnvironmentTwins(invocation.environment());
    CommandLine root = new CommandLine(new RoutesCommand(invocation));
    root.setCommandName("bindery-routes");
    root.getCommandSpec().versionProvider(new CommandRunner.Version());
    Arguments.register(root);
    defaults.install(root);
    CommandRunner.install(
        root, () -> defaults.unknown(root, Set.of()), HostLookups::forgetSoon, e -> e);
    System.exit(CommandRunner.writingTo(output, root).execute(arguments));
  }
}
