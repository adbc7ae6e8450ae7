package bindery.kea.check;

import bindery.kea.config.KeaRequirement;
import bindery.kea.config.KeaSettings;
import java.util.Map;

/** Checks the requirements of one kind of Kea feeder. Not thread-safe. */
public abstract sealed class FeederChecks permits LeaseFileChecks, HaPeerChecks {
  /** Adds a description of each violated requirement. */
  abstract void check(KeaSettings settings, Map<KeaRequirement, String> problems);

  /** Returns a value that changes with each update from Kea, even while the cluster is down. */
  abstract String activityToken();
}
