package bindery.routes.command;

import bindery.argument.ArgumentConverters;
import bindery.command.CommandRunner;
import bindery.command.DnsCacheTtl;
import bindery.command.EnvDefaultProvider;
import bindery.command.Invocation;
import bindery.command.StandardOutput;
import bindery.logging.LogbackProvider;
import java.util.Set;
import picocli.CommandLine;

/**
 * Starts the {@code bindery-routes} program, which offers only {@code bindery routes}, for relays.
 * It must not use RocksDB, Ratis or gRPC, which its package omits.
 */
public final class RoutesMain {
  private RoutesMain() {}

  public static void main(String[] arguments) {
    LogbackProvider.install();
    StandardOutput output = new StandardOutput();
    Invocation invocation = Invocation.ofProcess(output);
    EnvDefaultProvider defaults = new EnvDefaultProvider(invocation.environment());
    CommandLine root = new CommandLine(new RoutesCommand(invocation));
    root.setCommandName("bindery-routes");
    root.getCommandSpec().versionProvider(new CommandRunner.VersionProvider());
    ArgumentConverters.register(root);
    defaults.install(root);
    CommandRunner.install(
        root, () -> defaults.unknownVariableWarnings(root, Set.of()), DnsCacheTtl::shorten, e -> e);
    System.exit(CommandRunner.withOutput(output, root).execute(arguments));
  }
}
