package bindery.cli;

import bindery.api.ApiException;
import bindery.api.ServerList;
import bindery.argument.ProblemsException;
import bindery.feeder.FeederId;
import bindery.kea.ha.HaAccess;
import bindery.kea.ha.HaConnector;
import bindery.kea.ha.HaOptions;
import bindery.model.HostPort;
import bindery.model.ListenAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bindery feed kea-ha}: feeds what a Kea tells its backup server. */
@Command(
    name = "kea-ha",
    description = {
      "Feeds what Kea tells a backup server of its high availability, as which Kea takes this"
          + " command: add it to Kea's configuration as a peer of role backup (docs/kea.md)."
          + " Runs until it is told to stop, on the host of Kea.",
      "Kea is answered after the commit, and after --ack-within all the same: Kea holds the truth,"
          + " and what may be missing is repaired by comparing everything with Kea, at the start,"
          + " after each gap and from time to time."
    },
    footer = {
      "",
      "Example: bindery feed kea-ha --kea http://127.0.0.1:8005/ --source kea1 --server n1 --server"
          + " n2 --server n3"
    },
    mixinStandardHelpOptions = true)
final class FeedKeaHaCommand implements Callable<Integer> {
  /** What the connector may take to end; it gives what is in flight less than that. */
  private static final Duration STOP_MAX = HaConnector.CLOSE_MAX.plusSeconds(2);

  private final Invocation invocation;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private FeedArguments arguments = new FeedArguments();

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description =
          "The folder that keeps what must outlive this program. Default: kea-ha/SOURCE/FEEDER"
              + " below $XDG_STATE_HOME/bindery, or ~/.local/state/bindery.")
  private @Nullable Path state;

  @Option(
      names = "--insecure",
      description = "Listen beyond this host without HTTPS, where anybody may read and change all.")
  private boolean isInsecure;

  private FeedKeaHaCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  /** The command with a flag for every option that a node has too. */
  static CommandLine create(Invocation invocation) {
    CommandLine line = new CommandLine(new FeedKeaHaCommand(invocation));
    KeaHaOption.flags().values().forEach(line.getCommandSpec()::addOption);
    return line;
  }

  private <T> Optional<T> find(KeaHaOption option, Class<T> type) {
    Object value = spec.findOption(option.flag()).getValue();
    return Optional.ofNullable(type.cast(value));
  }

  private <T> T get(KeaHaOption option, Class<T> type) {
    return find(option, type).orElseThrow();
  }

  @Override
  public Integer call() throws Exception {
    HaOptions options = options();
    PrintWriter err = spec.commandLine().getErr();
    CompletableFuture<Optional<ApiException>> over = new CompletableFuture<>();
    return UntilStopped.run(
        () -> connect(options, over, err), () -> over.complete(Optional.empty()), STOP_MAX, err);
  }

  private Integer connect(
      HaOptions options, CompletableFuture<Optional<ApiException>> over, PrintWriter err)
      throws CommandException, IOException, InterruptedException, ExecutionException {
    Optional<ApiException> end;
    try (ServerList servers = arguments.api().servers();
        ServerList asides = arguments.api().servers();
        HaConnector connector =
            HaConnector.start(
                options, servers, asides, reason -> over.complete(Optional.of(reason)))) {
      err.println(
          "listening for Kea on "
              + connector.address().getAddress().getHostAddress()
              + " port "
              + connector.address().getPort()
              + "; feeding source "
              + options.source());
      err.flush();
      end = over.get();
    }
    if (end.isEmpty()) {
      return ExitCode.OK.number();
    }
    throw new CommandException(
        ApiErrors.of(end.get()).exitCode(),
        end.get().getMessage()
            + (end.get().kind() == ApiException.Kind.FENCED
                ? " (another connector feeds as source "
                    + options.source()
                    + ", feeder "
                    + options.feeder()
                    + ": end one of them, or name another --feeder)"
                : ""),
        end.get());
  }

  private HaOptions options() {
    FeederId id = arguments.feederId("kea", "kea-ha");
    List<String> problems = new ArrayList<>();
    HaAccess.Given given =
        new HaAccess.Given(
            find(KeaHaOption.USER, String.class),
            find(KeaHaOption.PASSWORD_FILE, Path.class),
            find(KeaHaOption.KEA_USER, String.class),
            find(KeaHaOption.KEA_PASSWORD_FILE, Path.class),
            find(KeaHaOption.CERTIFICATE, Path.class),
            find(KeaHaOption.KEY, Path.class),
            find(KeaHaOption.CLIENT_AUTHORITY, Path.class),
            find(KeaHaOption.KEA_AUTHORITY, Path.class));
    HaAccess access = given.read(FeedKeaHaCommand::place, problems);
    InetSocketAddress address = address(given.isHttps(), problems);
    List<URI> urls = new ArrayList<>();
    for (String kea : get(KeaHaOption.KEA, String[].class)) {
      try {
        urls.add(HaOptions.url(kea));
      } catch (IllegalArgumentException e) {
        problems.add("--kea: " + e.getMessage());
      }
    }
    try {
      HaOptions options =
          new HaOptions(
              id.source(),
              id.feeder(),
              address,
              access,
              urls,
              get(KeaHaOption.ACK_WITHIN, Duration.class),
              get(KeaHaOption.RECONCILE_EVERY, Duration.class),
              get(KeaHaOption.PAGE, Integer.class),
              state == null
                  ? invocation
                      .stateFolder()
                      .resolve("kea-ha")
                      .resolve(id.source())
                      .resolve(id.feeder())
                  : state,
              find(KeaHaOption.CONFIGURATION, Path.class),
              find(KeaHaOption.CONTROL_SOCKET, Path.class));
      if (problems.isEmpty()) {
        return options;
      }
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    throw new ProblemsException(spec.commandLine(), problems);
  }

  private static String place(String key) {
    return Arrays.stream(KeaHaOption.values())
        .filter(option -> option.key().equals(key))
        .findFirst()
        .orElseThrow()
        .flag();
  }

  private InetSocketAddress address(boolean isHttps, List<String> problems) {
    String listen = get(KeaHaOption.LISTEN, String.class);
    try {
      HostPort given = HostPort.parse(listen);
      InetSocketAddress address = ListenAddress.of(given);
      if (!isHttps && !isInsecure && !address.getAddress().isLoopbackAddress()) {
        problems.add(
            "--listen "
                + listen
                + " is open to others without HTTPS (name --kea-certificate and --kea-key, or"
                + " --insecure)");
      }
      return address;
    } catch (IllegalArgumentException e) {
      problems.add("--listen: " + e.getMessage());
      return new InetSocketAddress(0);
    }
  }
}
