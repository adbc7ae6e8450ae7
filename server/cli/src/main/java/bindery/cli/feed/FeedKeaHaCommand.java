package bindery.cli.feed;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.ListenAddress;
import bindery.base.VisibleText;
import bindery.cli.api.ApiErrors;
import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.InvalidOptionsException;
import bindery.command.Invocation;
import bindery.command.LogArguments;
import bindery.command.LongRunningCommand;
import bindery.command.SystemdNotifier;
import bindery.command.SystemdWatchdog;
import bindery.feeder.FeederId;
import bindery.kea.check.FindingReporter;
import bindery.kea.check.HaPeerChecks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import bindery.kea.ha.HaCheckFactory;
import bindery.kea.ha.HaConnector;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.options.KeaHaOption;
import bindery.logging.LogFormat;
import bindery.model.HostPort;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Implements {@code bindery feed kea-ha}, which feeds updates as Kea's HA backup server. */
@Command(
    name = "kea-ha",
    description = {
      "Runs as a Kea HA backup server, and continuously feeds Kea's lease updates into the"
          + " cluster. Run it on Kea's host, and add it to Kea's configuration as a peer with"
          + " role backup (see docs/kea.md). Needs --kea, and runs until stopped.",
      "Each update is acknowledged to Kea once it is queued, or once it is committed (see"
          + " --wait-for-commit). Missed updates are repaired by reconciliation with Kea: at startup, after"
          + " each gap, periodically, and on SIGHUP (systemctl reload). GET /status on the"
          + " listener shows the last result. If it can read Kea's lease file, it also finds changes without an update within seconds."
    },
    footer = {
      "",
      "Example: bindery feed kea-ha --kea http://127.0.0.1:8005/ --source kea1 --server n1 --server"
          + " n2 --server n3"
    },
    mixinStandardHelpOptions = true)
public final class FeedKeaHaCommand extends BaseCommand {
  private static final Logger LOG = LoggerFactory.getLogger(FeedKeaHaCommand.class);

  /** The shutdown timeout; longer than the connector waits for in-flight updates. */
  private static final Duration STOP_TIMEOUT = HaConnector.CLOSE_TIMEOUT.plusSeconds(2);

  private final Invocation invocation;

  @Mixin private FeedArguments arguments = new FeedArguments();

  @Mixin private CheckArguments check = new CheckArguments();

  @Mixin private LogArguments log = new LogArguments();

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description =
          "Directory for state that must survive a restart. Default: kea-ha/SOURCE/FEEDER under"
              + " $XDG_STATE_HOME/bindery or ~/.local/state/bindery.")
  private @Nullable Path stateDirectory;

  @Option(
      names = "--insecure",
      description =
          "Allows listening on a non-loopback address without HTTPS, or without a certificate or"
              + " password from Kea. Anyone on the network can then read and change leases.")
  private boolean isInsecure;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description =
          "Serves /metrics (for Prometheus), /status and /livez on this address, without"
              + " authentication. Default: disabled.")
  private @Nullable String http;

  // Null until it has started. It then reconciles anyway, so an earlier SIGHUP is not needed.
  private volatile @Nullable HaConnector runningConnector;

  private FeedKeaHaCommand(Invocation invocation) {
    this.invocation = invocation;
  }

  public static CommandLine create(Invocation invocation) {
    CommandLine command = new CommandLine(new FeedKeaHaCommand(invocation));
    for (KeaHaOption option : KeaHaOption.values()) {
      command.getCommandSpec().addOption(flag(option));
    }
    return command;
  }

  private static OptionSpec flag(KeaHaOption option) {
    OptionSpec.Builder flag =
        OptionSpec.builder(option.flag())
            .type(option.type())
            .paramLabel(option.label())
            .description(
                option.description(KeaHaOption::flag).replaceFirst("\\.?$", ".")
                    + (option.defaultValue().isEmpty() ? "" : " Default: ${DEFAULT-VALUE}."));
    if (option.type().isArray()) {
      flag.splitRegex(",");
    }
    option.defaultValue().ifPresent(flag::defaultValue);
    return flag.build();
  }

  private <T> Optional<T> find(KeaHaOption option, Class<T> type) {
    Object value = commandLine().getCommandSpec().findOption(option.flag()).getValue();
    return Optional.ofNullable(type.cast(value));
  }

  private <T> T get(KeaHaOption option, Class<T> type) {
    return find(option, type).orElseThrow();
  }

  @Override
  protected LogFormat logFormat() {
    return log.format(!check.isChecking());
  }

  @Override
  public Integer call() throws Exception {
    check.validate(commandLine());
    if (check.isChecking()) {
      return runCheck();
    }
    if (list(KeaHaOption.KEA).isEmpty()) {
      throw usageError("Missing required option: '--kea=URL'");
    }
    HaOptions options = options();
    Optional<InetSocketAddress> httpAddress = Optional.ofNullable(http).map(this::httpAddress);
    if (!options.listen().getAddress().isLoopbackAddress()) {
      LOG.warn(
          "event=kea_listener_remote --listen is not a loopback address; {}",
          HaOptions.REMOTE_RISK);
    }
    CompletableFuture<Optional<ApiException>> termination = new CompletableFuture<>();
    return LongRunningCommand.run(
        () -> runConnector(options, httpAddress, termination),
        () -> termination.complete(Optional.empty()),
        () -> Optional.ofNullable(runningConnector).ifPresent(HaConnector::requestReconciliation),
        STOP_TIMEOUT,
        err());
  }

  private int runCheck() throws InterruptedException {
    List<String> problems = new ArrayList<>();
    InetSocketAddress listen = listenAddress(problems);
    HaPeerChecks checks =
        new HaPeerChecks(listen, keaUrls(problems), securitySettings().tlsFiles(), () -> 0);
    if (!problems.isEmpty()) {
      throw new InvalidOptionsException(commandLine(), problems);
    }
    HaCheckFactory.tryCredentials(checks, securityForCheck(listen));
    Set<KeaRequirement> accepted = accepted();
    KeaConfigMonitor monitor =
        check.monitor(
            find(KeaHaOption.CONTROL_SOCKET, Path.class),
            find(KeaHaOption.CONFIGURATION, Path.class),
            invocation.environment());
    HaCheckFactory.describeUnreadLeaseFile(monitor.poll(), invocation.environment())
        .ifPresent(text -> printMessage("Note: " + VisibleText.of(text)));
    return check.run(commandLine(), monitor, checks, accepted);
  }

  // The other checks do not need these files, so an unusable one does not stop --check.
  private HaSecurity securityForCheck(InetSocketAddress listen) {
    List<String> problems = new ArrayList<>();
    HaSecurity security = securitySettings().load(FeedKeaHaCommand::flagForKey, problems);
    Stream.concat(problems.stream(), findExposure(listen).stream())
        .forEach(
            problem ->
                printMessage("Warning: the feeder cannot start with these options: " + problem));
    return problems.isEmpty() ? security : HaSecurity.INSECURE;
  }

  private Integer runConnector(
      HaOptions options,
      Optional<InetSocketAddress> httpAddress,
      CompletableFuture<Optional<ApiException>> termination)
      throws CommandException, IOException, InterruptedException, ExecutionException {
    Optional<ApiException> failure;
    try (ServerList servers = arguments.api().serversForService();
        ServerList auxiliaryServers = arguments.api().serversForService();
        HaConnector connector =
            HaConnector.start(
                options,
                servers,
                auxiliaryServers,
                reason -> termination.complete(Optional.of(reason)));
        FindingReporter findings = HaCheckFactory.create(options, connector, auxiliaryServers);
        SystemdWatchdog watchdog = new SystemdWatchdog(connector::isResponding)) {
      runningConnector = connector;
      findings.start();
      watchdog.start(invocation.environment());
      Closeable pages = httpAddress.isEmpty() ? () -> {} : servePages(connector, httpAddress.get());
      printMessage(
          "listening for Kea on "
              + connector.address().getAddress().getHostAddress()
              + " port "
              + connector.address().getPort()
              + "; feeding source "
              + options.source());

      try (pages) {
        SystemdNotifier.of(invocation.environment()).notifyReady();
        failure = termination.get();
      }
    }
    if (failure.isEmpty()) {
      return ExitCode.OK.number();
    }
    throw new CommandException(
        ApiErrors.of(failure.get()).exitCode(),
        failure.get().getMessage()
            + (failure.get().kind() == ApiException.Kind.FENCED
                ? " (another feeder is running as source "
                    + options.source()
                    + ", feeder "
                    + options.feeder()
                    + "; stop one of them, or use a different --feeder)"
                : ""),
        failure.get());
  }

  private InetSocketAddress httpAddress(String text) {
    try {
      return ListenAddress.of(HostPort.parse(text));
    } catch (IllegalArgumentException e) {
      throw new InvalidOptionsException(commandLine(), List.of("--http: " + e.getMessage()));
    }
  }

  private Closeable servePages(HaConnector connector, InetSocketAddress address)
      throws IOException {
    try {
      return connector.servePages(address);
    } catch (IOException e) {
      throw new IOException("--http: cannot listen on " + http + ": " + e.getMessage(), e);
    }
  }

  private HaSecurity.SecuritySettings securitySettings() {
    return new HaSecurity.SecuritySettings(
        find(KeaHaOption.USER, String.class),
        find(KeaHaOption.PASSWORD_FILE, Path.class),
        find(KeaHaOption.KEA_USER, String.class),
        find(KeaHaOption.KEA_PASSWORD_FILE, Path.class),
        find(KeaHaOption.CERTIFICATE, Path.class),
        find(KeaHaOption.KEY, Path.class),
        find(KeaHaOption.CLIENT_AUTHORITY, Path.class),
        find(KeaHaOption.KEA_AUTHORITY, Path.class));
  }

  private HaOptions options() {
    FeederId id = arguments.feederId("kea", "kea-ha");
    List<String> problems = new ArrayList<>();
    HaSecurity access = securitySettings().load(FeedKeaHaCommand::flagForKey, problems);
    InetSocketAddress address = listenAddress(problems);
    findExposure(address).ifPresent(problems::add);
    List<URI> urls = keaUrls(problems);
    try {
      HaOptions options =
          new HaOptions(
              id.source(),
              id.feeder(),
              address,
              access,
              urls,
              get(KeaHaOption.WAIT_FOR_COMMIT, CommitWait.class),
              get(KeaHaOption.ACK_WITHIN, Duration.class),
              get(KeaHaOption.RECONCILE_EVERY, Duration.class),
              get(KeaHaOption.PAGE, Integer.class),
              stateDirectory == null
                  ? invocation
                      .stateDirectory()
                      .resolve("kea-ha")
                      .resolve(id.source())
                      .resolve(id.feeder())
                  : stateDirectory,
              find(KeaHaOption.CONFIGURATION, Path.class),
              find(KeaHaOption.CONTROL_SOCKET, Path.class),
              accepted());
      if (problems.isEmpty()) {
        return options;
      }
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    throw new InvalidOptionsException(commandLine(), problems);
  }

  private List<String> list(KeaHaOption option) {
    return find(option, String[].class).map(Arrays::asList).orElse(List.of());
  }

  private Set<KeaRequirement> accepted() {
    return CheckArguments.parseAccepted(commandLine(), list(KeaHaOption.ACCEPT));
  }

  private List<URI> keaUrls(List<String> problems) {
    List<URI> urls = new ArrayList<>();
    for (String kea : list(KeaHaOption.KEA)) {
      try {
        urls.add(HaOptions.parseUrl(kea));
      } catch (IllegalArgumentException e) {
        problems.add("--kea: " + e.getMessage());
      }
    }
    return urls;
  }

  private static String flagForKey(String key) {
    return Arrays.stream(KeaHaOption.values())
        .filter(option -> option.key().equals(key))
        .findFirst()
        .orElseThrow()
        .flag();
  }

  private InetSocketAddress listenAddress(List<String> problems) {
    try {
      return ListenAddress.of(HostPort.parse(get(KeaHaOption.LISTEN, String.class)));
    } catch (IllegalArgumentException e) {
      problems.add("--listen: " + e.getMessage());
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
  }

  private Optional<String> findExposure(InetSocketAddress listen) {
    if (isInsecure || listen.getAddress().isLoopbackAddress()) {
      return Optional.empty();
    }
    return HaSecurity.findMissingProtection(
            option -> find(option, Object.class).isPresent(), KeaHaOption::flag)
        .map(
            missing ->
                String.format(
                    "--listen %s is not a loopback address, and %s; set them, use a loopback"
                        + " address, or specify --insecure on a closed network",
                    get(KeaHaOption.LISTEN, String.class), missing));
  }
}
