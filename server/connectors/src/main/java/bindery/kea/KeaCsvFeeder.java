package bindery.kea;

import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.check.FindingReporter;
import bindery.kea.check.KeaChecker;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Assembles {@code bindery feed kea-csv --follow} from the tailer of Kea's lease file and the
 * checks of Kea. The command and the simulator both use it. Closing it stops the checks.
 */
public final class KeaCsvFeeder implements AutoCloseable {
  private final TailerOptions options;
  private final KeaConfigMonitor monitor;
  private final FeederEnvironment environment;
  private final Set<KeaRequirement> accepted;
  private final KeaChecker checker;
  private final FindingReporter findings;

  /**
   * Creates the checks without starting them.
   *
   * @param accepted the requirements whose findings are not reported
   * @param checkServers the nodes that receive the findings; the caller closes them
   */
  public KeaCsvFeeder(
      TailerOptions options,
      KeaConfigMonitor monitor,
      Set<KeaRequirement> accepted,
      ServerList checkServers,
      FeederEnvironment environment) {
    this.options = options;
    this.monitor = monitor;
    this.environment = environment;
    this.accepted = Set.copyOf(accepted);
    checker =
        new KeaChecker(
            monitor,
            new LeaseFileChecks(options.file(), environment.variables()),
            accepted,
            options.positionFile().map(position -> Path.of(position + ".checks")),
            environment.scheduler()::nanoTime);
    findings =
        new FindingReporter(
            checker, checkServers, options.source(), options.feeder(), environment.scheduler());
  }

  /**
   * Starts the checks, and returns the tailer for the caller to run. Call it once. See {@link
   * KeaTailerFactory#create} for the parameters.
   */
  public LeaseFileTailer start(
      boolean sendsHeartbeats,
      ServerList servers,
      ServerList adminServers,
      Consumer<String> reporter) {
    LeaseFileTailer tailer =
        KeaTailerFactory.create(
            options,
            monitor,
            sendsHeartbeats,
            servers,
            adminServers,
            reporter,
            links -> checker.reportLinkProblems(links::problems),
            environment);
    tailer.confirmFileWith(checker::isLeaseFileConfirmed);
    if (!accepted.contains(KeaRequirement.HA_PARTNER)) {
      tailer.limitConfirmationsTo(
          new PairUptime(monitor, options.file(), environment.scheduler())::find);
    }
    findings.include(tailer::findings);
    findings.guardWith(tailer.guard());
    findings.start();
    return tailer;
  }

  @Override
  public void close() {
    findings.close();
  }
}
