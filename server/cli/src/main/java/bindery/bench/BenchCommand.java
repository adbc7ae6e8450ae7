package bindery.bench;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Groups the {@code bindery bench} subcommands, which measure a cluster and print each result as a
 * JSON object.
 */
@Command(
    name = "bench",
    description = "Runs benchmarks and prints each result as a JSON object.",
    footer = {"", "Example: bindery bench feed --clients 10000 --server n1"},
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND")
public final class BenchCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  private BenchCommand() {}

  public static CommandLine create() {
    return new CommandLine(new BenchCommand())
        .addSubcommand(new FeedBench())
        .addSubcommand(new FollowBench())
        .addSubcommand(new HistoryBench())
        .addSubcommand(new LookupBench())
        .addSubcommand(new QueryBench())
        .addSubcommand(new ScanBench())
        .addSubcommand(new StoreBench());
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "no benchmark given (for example: bindery bench feed)");
  }
}
