package bindery.kea.ha;

import bindery.kea.check.HaPeerChecks;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.KeaConfigState;
import bindery.kea.csv.AppendedLeaseReader;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.reconcile.LeaseFileMonitor;
import bindery.kea.ha.server.KeaHaClient;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Has the parts of {@code feed kea-ha --check} that need the feeder's own classes. */
public final class HaStartupChecks {
  private HaStartupChecks() {}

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
}
