package bindery.kea.ha;

import bindery.apiclient.ServerList;
import bindery.kea.check.FindingReporter;
import bindery.kea.check.HaPeerChecks;
import bindery.kea.check.KeaChecker;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.KeaConfigState;
import bindery.kea.csv.AppendedLeaseReader;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.reconcile.LeaseFileMonitor;
import bindery.kea.ha.server.KeaHaClient;
import bindery.kea.ha.state.HaMetrics;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Creates the checks of Kea for the HA feeder. */
public final class HaCheckFactory {
  private HaCheckFactory() {}

  /** Makes the checks of {@code --check} try the feeder's user and password. */
  public static void tryCredentials(HaPeerChecks checks, HaSecurity security) {
    checks.tryCredentialsWith(url -> new KeaHaClient(url, security).refusesCredentials());
  }

  /** Says what the feeder finds only late; empty if this process can read Kea's lease file. */
  public static Optional<String> describeUnreadLeaseFile(
      KeaConfigState state, Map<String, String> environment) {
    if (state.config().isEmpty()) {
      return Optional.empty(); // a check fails instead
    }
    try {
      AppendedLeaseReader.open(LeaseFileChecks.locate(state, environment)).close();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(LeaseFileMonitor.describeFailure(e));
    }
  }

  /** Returns a reporter that the caller starts and closes. */
  public static FindingReporter create(
      HaOptions options, HaConnector connector, ServerList servers) {
    KeaChecker checker =
        new KeaChecker(
            connector.links().monitor(),
            new HaPeerChecks(
                connector.address(),
                options.keaUrls(),
                options.security().tlsFiles(),
                () -> HaMetrics.leaseUpdates(connector.metrics())),
            options.accepted(),
            Optional.of(options.stateDirectory().resolve("checks")),
            connector.scheduler()::nanoTime);
    checker.includeProblems(connector::problems);
    FindingReporter reporter =
        new FindingReporter(
            checker, servers, options.source(), options.feeder(), connector.scheduler());
    reporter.onChange(connector::onFindings);
    reporter.guardWith(connector.guard());
    return reporter;
  }
}
