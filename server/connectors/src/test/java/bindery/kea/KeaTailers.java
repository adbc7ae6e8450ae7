package bindery.kea;

import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import java.util.EnumSet;
import java.util.function.Consumer;

/** Creates the tailer of {@code feed kea-csv} for a given file, with all checks of Kea accepted. */
public final class KeaTailers {
  private KeaTailers() {}

  public static LeaseFileTailer create(
      TailerOptions options,
      KeaConfigMonitor monitor,
      ServerList servers,
      ServerList adminServers,
      Consumer<String> reporter,
      FeederEnvironment environment) {
    return feeder(options, monitor, reporter, environment).newTailer(servers, adminServers);
  }

  public static KeaCsvFeeder feeder(
      TailerOptions options,
      KeaConfigMonitor monitor,
      Consumer<String> reporter,
      FeederEnvironment environment) {
    KeaCsvFeeder feeder =
        new KeaCsvFeeder(
            options, monitor, EnumSet.allOf(KeaRequirement.class), reporter, environment);
    feeder.keepFile();
    return feeder;
  }
}
