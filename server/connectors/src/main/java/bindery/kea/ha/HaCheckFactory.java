package bindery.kea.ha;

import bindery.apiclient.ServerList;
import bindery.kea.FileConfigProvider;
import bindery.kea.FindingReporter;
import bindery.kea.HaPeerChecks;
import bindery.kea.KeaChecker;
import bindery.kea.KeaConfigProvider;
import bindery.kea.KeaSettingsReader;
import bindery.kea.ServerConfigProvider;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the checks of Kea that run beside an HA connector. */
public final class HaCheckFactory {
  private HaCheckFactory() {}

  /** Returns a reporter that the caller starts and closes. */
  public static FindingReporter create(
      HaOptions options,
      HaConnector connector,
      ServerList servers,
      Map<String, String> environment) {
    Optional<KeaConfigProvider> fallback = options.configuration().map(FileConfigProvider::new);
    if (fallback.isEmpty() && options.controlSocket().isEmpty()) {
      List<KeaHaClient> clients =
          options.keaUrls().stream().map(url -> new KeaHaClient(url, options.security())).toList();
      fallback =
          Optional.of(
              new ServerConfigProvider(
                  options.keaUrls().get(0).toString(),
                  new HaConfigFetcher(clients),
                  "(on its HA listener)",
                  System::nanoTime));
    }
    KeaChecker checker =
        new KeaChecker(
            new KeaSettingsReader(options.controlSocket(), fallback, environment),
            new HaPeerChecks(
                connector.address().getPort(),
                options.keaUrls(),
                () -> HaMetrics.leaseUpdates(connector.metrics())),
            options.accepted());
    checker.reportKeptLinks(connector::keptLinks);
    return new FindingReporter(checker, servers, options.source(), options.feeder());
  }
}
