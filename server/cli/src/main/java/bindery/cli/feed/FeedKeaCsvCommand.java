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
      "Feeds the lease file of a Kea with the memfile back end, row by row, with what its clean-up"
          + " left beside it (FILE.completed, else FILE.2 and FILE.1).",
      "The files are taken for all that the source holds: what they do not name is let go of at the"
          + " end, unless a row is rejected or it were more than sweep-limit (bindery source list)."
          + " To feed a file again is safe. Import the links of its configuration first: bindery"
          + " link import-kea."
    },
    footer = {
      "",
      "Example: bindery feed kea-csv /var/lib/kea/kea-leases6.csv --source kea1 --server n1 --server"
          + " n2"
    },
    mixinStandardHelpOptions = true)
public final class FeedKeaCsvCommand implements Callable<Integer> {
  private final Invocation invocation;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private FeedArguments arguments = new FeedArguments();

  @Option(
      names = "--add",
      description = "Let go of nothing: the file is not all that the source holds.")
  private boolean isAdding;

  @Mixin private FollowArguments followArguments = new FollowArguments();

  @Option(
      names = "--control-socket",
      paramLabel = "PATH",
      description =
          "With --follow: Kea's control socket. While Kea answers there, signs of life are told in"
              + " a third of source-silent-after. Without it Kea's silence cannot be told from"
              + " quiet: an answer that is empty only because Kea is down is given as empty. Kea's"
              + " links are taken from there too (config-get), unless --kea-config names a file.")
  private @Nullable Path controlSocket;

  @Option(
      names = "--kea-config",
      paramLabel = "FILE",
      description =
          "With --follow: Kea's configuration, whose links are imported before the first row and"
              + " whenever it changes, as by bindery link import-kea.")
  private @Nullable Path keaConfig;

  @Parameters(index = "0", paramLabel = "FILE", description = "Such as kea-leases6.csv.")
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
          .run()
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
