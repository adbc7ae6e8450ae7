package bindery.cli.feed;

import bindery.base.ListenAddress;
import bindery.base.VisibleText;
import bindery.command.BaseCommand;
import bindery.command.InvalidOptionsException;
import bindery.command.Invocation;
import bindery.command.LogArguments;
import bindery.command.SystemdNotifier;
import bindery.feeder.FeederId;
import bindery.kea.check.HaPeerChecks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import bindery.kea.ha.HaStartupChecks;
import bindery.kea.ha.KeaHaFeeder;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.logging.LogFormat;
import bindery.model.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

  @Mixin private PagesArguments pages = new PagesArguments();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:8765",
      description =
          "Address on which to listen for lease updates from Kea. Default: ${DEFAULT-VALUE}.")
  private String listen = "";

  @Option(
      names = "--kea",
      paramLabel = "URL",
      split = ",",
      description =
          "URL of Kea's HA listener: the url of the server's own entry under peers in its"
              + " configuration. For an HA pair, give the URLs of both servers.")
  private List<String> keaUrls = new ArrayList<>();

  @Option(
      names = "--kea-config",
      paramLabel = "FILE",
      description =
          "Kea configuration file to check and to import links from, at startup and after"
              + " changes. If not set, config-get is used.")
  private @Nullable Path keaConfig;

  @Option(
      names = "--control-socket",
      paramLabel = "PATH",
      description =
          "Kea's control socket, for its configuration and grant count. Default: the socket"
              + " that --kea-config names, if it can be opened. Without both options, config-get is"
              + " sent to the URL in --kea, where Kea may refuse it.")
  private @Nullable Path controlSocket;

  @Option(
      names = "--accept",
      paramLabel = "CHECK",
      split = ",",
      description = "Checks of Kea that may fail without a warning, such as store-extended-info.")
  private List<String> acceptedNames = new ArrayList<>();

  @Option(
      names = "--wait-for-commit",
      paramLabel = "WHEN",
      defaultValue = "auto",
      description =
          "When the response to Kea waits until the cluster has committed the lease update:"
              + " always, never, or auto. Auto waits if Kea's configuration has wait-backup-ack or"
              + " cannot be read. Waiting limits the update rate. Default: ${DEFAULT-VALUE}.")
  private CommitWait commitWait = CommitWait.AUTO;

  @Option(
      names = "--ack-within",
      paramLabel = "DURATION",
      defaultValue = "2s",
      description =
          "Maximum time that a response to Kea waits for the commit (see --wait-for-commit)."
              + " Kea then gets success anyway, and reconciliation repairs any missed update."
              + " Default: ${DEFAULT-VALUE}.")
  private Duration ackWithin = Duration.ZERO;

  @Option(
      names = "--reconcile-every",
      paramLabel = "DURATION",
      defaultValue = "1h",
      description =
          "Time from the end of one reconciliation to the start of the next. A reconciliation"
              + " reads all leases from Kea, which finds expired leases and changes made by an"
              + " administrator. Default: ${DEFAULT-VALUE}.")
  private Duration reconcileEvery = Duration.ZERO;

  @Option(
      names = "--page",
      paramLabel = "LEASES",
      defaultValue = "1000",
      description =
          "Number of leases to request from Kea at a time during reconciliation. Kea serves no"
              + " clients while it reads a page. Default: ${DEFAULT-VALUE}.")
  private int pageLeases;

  @Mixin private KeaSecurityArguments security = new KeaSecurityArguments();

  public FeedKeaHaCommand(Invocation invocation) {
    this.invocation = invocation;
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
    if (keaUrls.isEmpty()) {
      throw usageError("Missing required option: '--kea=URL'");
    }
    HaOptions options = options();
    Optional<InetSocketAddress> httpAddress = pages.address(commandLine());
    if (!options.listen().getAddress().isLoopbackAddress()) {
      LOG.warn(
          "event=kea_listener_remote --listen is not a loopback address; {}",
          HaOptions.REMOTE_RISK);
    }
    return new LongRunningFeederRunner(
            arguments.api(), httpAddress, invocation.environment(), err())
        .run(
            (servers, adminServers) -> {
              KeaHaFeeder feeder = new KeaHaFeeder(options, servers, adminServers);
              feeder.onListening(address -> reportReady(address, options.source()));
              return feeder;
            });
  }

  private void reportReady(InetSocketAddress address, String source) {
    printMessage(
        "listening for Kea on %s port %s; feeding source %s"
            .formatted(address.getAddress().getHostAddress(), address.getPort(), source));
    SystemdNotifier.of(invocation.environment()).notifyReady();
  }

  private int runCheck() throws InterruptedException {
    List<String> problems = new ArrayList<>();
    InetSocketAddress address = listenAddress(problems);
    HaPeerChecks checks =
        new HaPeerChecks(address, parseKeaUrls(problems), security.settings().tlsFiles(), () -> 0);
    if (!problems.isEmpty()) {
      throw new InvalidOptionsException(commandLine(), problems);
    }
    HaStartupChecks.tryCredentials(checks, securityForCheck(address));
    Set<KeaRequirement> accepted = accepted();
    KeaConfigMonitor monitor =
        check.monitor(
            Optional.ofNullable(controlSocket),
            Optional.ofNullable(keaConfig),
            invocation.environment());
    HaStartupChecks.describeUnreadLeaseFile(monitor.poll(), invocation.environment())
        .ifPresent(text -> printMessage("Note: " + VisibleText.of(text)));
    return check.run(commandLine(), monitor, checks, accepted);
  }

  // The other checks do not need these files, so an unusable one does not stop --check.
  private HaSecurity securityForCheck(InetSocketAddress address) {
    List<String> problems = new ArrayList<>();
    HaSecurity loaded = security.settings().load(problems);
    Stream.concat(problems.stream(), findExposure(address).stream())
        .forEach(
            problem ->
                printMessage("Warning: the feeder cannot start with these options: " + problem));
    return problems.isEmpty() ? loaded : HaSecurity.INSECURE;
  }

  private HaOptions options() {
    FeederId id = arguments.feederId("kea", "kea-ha");
    List<String> problems = new ArrayList<>();
    HaSecurity access = security.settings().load(problems);
    InetSocketAddress address = listenAddress(problems);
    findExposure(address).ifPresent(problems::add);
    List<URI> urls = parseKeaUrls(problems);
    try {
      HaOptions options =
          new HaOptions(
              id.source(),
              id.feeder(),
              address,
              access,
              urls,
              commitWait,
              ackWithin,
              reconcileEvery,
              pageLeases,
              stateDirectory == null
                  ? invocation
                      .stateDirectory()
                      .resolve("kea-ha")
                      .resolve(id.source())
                      .resolve(id.feeder())
                  : stateDirectory,
              Optional.ofNullable(keaConfig),
              Optional.ofNullable(controlSocket),
              accepted());
      if (problems.isEmpty()) {
        return options;
      }
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    throw new InvalidOptionsException(commandLine(), problems);
  }

  private Set<KeaRequirement> accepted() {
    return CheckArguments.parseAccepted(commandLine(), acceptedNames);
  }

  private List<URI> parseKeaUrls(List<String> problems) {
    List<URI> urls = new ArrayList<>();
    for (String kea : keaUrls) {
      try {
        urls.add(HaOptions.parseUrl(kea));
      } catch (IllegalArgumentException e) {
        problems.add("--kea: " + e.getMessage());
      }
    }
    return urls;
  }

  private InetSocketAddress listenAddress(List<String> problems) {
    try {
      return ListenAddress.of(HostPort.parse(listen));
    } catch (IllegalArgumentException e) {
      problems.add("--listen: " + e.getMessage());
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
  }

  private Optional<String> findExposure(InetSocketAddress address) {
    if (isInsecure || address.getAddress().isLoopbackAddress()) {
      return Optional.empty();
    }
    return security
        .settings()
        .findMissingProtection()
        .map(
            missing ->
                String.format(
                    "--listen %s is not a loopback address, and %s; set them, use a loopback"
                        + " address, or specify --insecure on a closed network",
                    listen, missing));
  }
}
