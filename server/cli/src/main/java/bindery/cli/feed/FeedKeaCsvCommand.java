package bindery.cli.feed;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.feeder.FeederId;
import bindery.kea.KeaFormatException;
import bindery.kea.KeaLeaseFileReader;
import bindery.kea.KeaTailerFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery feed kea-csv}, which feeds Kea's memfile lease file into the cluster.
 */
@Command(
    name = "kea-csv",
    description = {
      "Replaces a source's leases with those in Kea's memfile lease file, then exits unless"
          + " --follow is given. Also reads the files left by lease file cleanup (FILE.completed,"
          + " or else FILE.2 and FILE.1).",
      "This is a full resync and is safe to repeat. The source's leases that are not in the files"
          + " are removed, unless a row was rejected or sweep-limit would be exceeded (see bindery"
          + " source list). Run bindery link import-kea first."
    },
    footer = {
      "",
      "Example: bindery feed kea-csv /var/lib/kea/kea-leases6.csv --source kea1 --server n1"
          + " --server n2"
    },
    mixinStandardHelpOptions = true)
public final class FeedKeaCsvCommand implements Callable<Integer> {
  private final Invocation invocation;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private FeedArguments arguments = new FeedArguments();

  @Option(names = "--add", description = "Keeps the source's leases that are not in the file.")
  private boolean isAdding;

  @Mixin private FollowArguments followArguments = new FollowArguments();

  @Option(
      names = "--control-socket",
      paramLabel = "PATH",
      description =
          "With --follow: Kea's control socket. While Kea responds, the feeder sends a heartbeat"
              + " every third of source-silent-after. Without it, an outage of Kea is not detected"
              + " and empty answers are still trusted. Also used to import links (config-get),"
              + " unless --kea-config is given.")
  private @Nullable Path controlSocket;

  @Option(
      names = "--kea-config",
      paramLabel = "FILE",
      description =
          "With --follow: Kea's configuration file. Its links are imported at startup and whenever"
              + " it changes.")
  private @Nullable Path keaConfig;

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "Lease file, such as kea-leases6.csv.")
  private Path file = Path.of("");

  public FeedKeaCsvCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  @Override
  public Integer call() throws Exception {
    CommandLine command = spec.commandLine();
    boolean isFollowing = followArguments.isFollowing(command, "--control-socket", "--kea-config");
    FeederId feeder =
        arguments.feederId("kea", FollowArguments.defaultFeederName("kea-csv", isFollowing));
    if (isFollowing) {
      return new FileTailRunner(
              followArguments.options(command, feeder, file, !isAdding, arguments.api().timeout()),
              (options, servers, auxiliaryServers, reporter) ->
                  KeaTailerFactory.create(
                      options,
                      Optional.ofNullable(controlSocket),
                      Optional.ofNullable(keaConfig),
                      servers,
                      auxiliaryServers,
                      reporter),
              arguments.api(),
              command.getErr())
          .run(invocation.environment())
          .number();
    }
    try (KeaLeaseFileReader rows = KeaLeaseFileReader.open(file)) {
      return new FeedRunner(
              rows, feeder, arguments.api(), command.getErr(), invocation.terminal(), !isAdding)
          .run()
          .number();
    } catch (KeaFormatException e) {
      throw new CommandException(ExitCode.ERROR, String.valueOf(e.getMessage()), e);
    }
  }
}
